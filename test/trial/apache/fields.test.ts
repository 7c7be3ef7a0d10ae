import { expect, it } from 'vitest';
import billing from '../../../examples/billing/billing.ts';
import { scenario, trial } from '../../../src/index.ts';
import { smallOf } from '../../../src/trial/generate/cover.ts';
import { expectedOn } from '../../../src/trial/scenario/apache-versions.ts';

const base = { name: 'fields', description: 'Fields for Apache Kafka.' };

it('expects a violation only on the versions of its range', () => {
  const versions = ['3.9.1', '4.0.0', '4.0.2', '4.0.10', '4.1.0', '4.4.0'];
  const on = (text) => versions.filter((one) => expectedOn(one, text) === 'lost-write');
  expect(on('lost-write')).toEqual(versions);
  expect(on('lost-write >=4.0 <4.0.2 || >=4.1 <4.1.1')).toEqual(['4.0.0', '4.1.0']);
  expect(() => scenario({ ...base, breaksOnApache: 'lost-write ^4.0' })).toThrow(
    /breaksOnApache.*>=/s,
  );
});

it.each([[[[1, 1, 2]]], [[[1, 2, 4]]], [[[1, 2]]]])('rejects the replicas %j', (replicas) => {
  expect(() =>
    scenario({ ...base, topics: [{ name: 'orders', partitions: 1, replicas }] }),
  ).toThrow('topics.0.replicas: list 3 different brokers from 1 to 3');
});

it.each([1, 2])('places replicas as the scenario says, with seed %i', async (seed) => {
  const targets = ['orders-0', 'payments-0', 'payments-1', 'payments-2'];
  const { result } = await trial(
    {
      ...base,
      cluster: {
        fixedPlacement: true,
        settings: { offsetsTopicNumPartitions: 3, transactionStateLogNumPartitions: 1 },
      },
      topics: [
        { name: 'orders', partitions: 1, replicas: [[3, 2, 1]] },
        { name: 'payments', partitions: 3 },
      ],
      phases: { warmUpMs: 500, chaosMs: 1_000, calmMs: 500 },
      faults: {
        script: targets.map((one, at) => ({
          kind: 'pause',
          target: `leader of ${one}`,
          atMs: at * 200,
          durationMs: 10,
        })),
      },
    },
    { seed },
  );
  expect(result.faults.map(({ affected }) => affected[0].machine)).toEqual([
    'b3',
    'b1',
    'b2',
    'b3',
  ]);
});

it("keeps the replicas of a service's topics in an upgrade", () => {
  const factorOf = (apache) => smallOf({ ...billing, apache }).topics[0].replicationFactor;
  expect([factorOf(undefined), factorOf({ upgrade: 'finalize' })]).toEqual([1, 3]);
});

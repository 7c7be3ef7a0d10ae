import { expect, it } from 'vitest';
import restarted from '../../../scenarios/restarted-coordinator.ts';
import { kafkaFindings } from '../../../src/kafka-suite/bugs/findings.ts';
import { runAnyTrial } from '../../../src/sweep/trial/any-trial.ts';
import { injectedRules } from '../../../src/sweep/trial/injected-bugs.ts';

const resultOf = async (scenario, seed, id) =>
  (await runAnyTrial(scenario, seed, injectedRules(id))).result;

it.each([null, 'uncommitted-decision', 'leads-unregistered'])(
  'tears nothing with %s alone',
  async (id) => {
    expect((await resultOf(restarted, '1', id)).verdict).toBe('pass');
  },
);

it.each(['restarted-coordinator', 'current-kafka'])('tears a transaction with %s', async (id) => {
  const { violations } = await resultOf(restarted, '1', id);
  const { evidence } = violations.find(({ property }) => property === 'torn-transaction');
  const markers = evidence.flatMap(({ observation: one }) =>
    one ? `${one.partition} ${one.outcome} ${one.coordinatorEpoch}` : [],
  );
  expect([...new Set(markers)].sort()).toEqual([
    'orders-0 abort 1',
    'orders-1 abort 1',
    'orders-1 commit 0',
    'orders-2 abort 1',
    'orders-2 commit 0',
  ]);
});

const finding = async (id) => (await import(`../../../scenarios/apache/${id}.ts`)).default;

const propertiesOf = ({ violations }) =>
  violations.flatMap(({ property, brokeWith }) => [property, ...brokeWith]);

// The torn transaction has a built-in scenario, and its tests are above.
const ids = kafkaFindings.map(({ id }) => id).filter((id) => id !== 'restarted-coordinator');

it.each(ids)('violates what Apache Kafka does only with the rule %s', async (id) => {
  const scenario = await finding(id);
  const [property] = scenario.breaksOnApache.split(' ');
  expect((await resultOf(scenario, '1', null)).verdict).toBe('pass');
  for (const bug of [id, 'current-kafka'])
    expect(propertiesOf(await resultOf(scenario, '1', bug)), bug).toContain(property);
});

/** The result of a finding's scenario with its rule, after `edit` has changed a copy of it. */
async function editedResult(id, edit) {
  const { machines, ...data } = await finding(id);
  const scenario = { ...structuredClone(data), machines };
  edit(scenario);
  return resultOf(scenario, '1', id);
}

const onBroker = ({ faults }) => {
  for (const fault of faults.script) fault.target = 'b1';
};

it('loses acknowledged records of a partition that is recovered on a full disk', async () => {
  const properties = propertiesOf(await editedResult('full-disk-recovery', onBroker));
  expect(properties).toEqual(expect.arrayContaining(['acked-not-lost', 'inconsistent-offsets']));
});

it('lets one of three controllers fetch the metadata that its recovery has deleted', async () => {
  const result = await editedResult('full-disk-recovery', ({ cluster }) => {
    cluster.controllers = 3;
  });
  expect(new Set(propertiesOf(result))).toEqual(new Set(['flushed-survives']));
});

it.each<[string, string, (scenario) => void]>([
  [
    'aborted-share-window',
    'the aborted records are fewer than the record locks',
    ({ workload }) => (workload.shareGroups[0].maxRecordLocks = 200),
  ],
  [
    'deleted-share-gap',
    'the log start passes all of the stored state',
    ({ activities }) => (activities.script[0].perMille = 1_000),
  ],
  [
    'deleted-share-gap',
    'the broker keeps its state in memory',
    ({ faults }) => faults.script.shift(),
  ],
  [
    'full-disk-recovery',
    'the disk has space again before the restart',
    (scenario) => {
      scenario.faults.script[1].durationMs = 400;
      scenario.acceptGaps = ['fault-without-effect:full-disk'];
    },
  ],
  [
    'full-disk-recovery',
    'the broker has shut down cleanly',
    (scenario) => {
      onBroker(scenario);
      scenario.faults.script[0].kind = 'restart';
    },
  ],
  [
    'inherited-topic-settings',
    'the broker restarts before the deletion',
    ({ activities, faults }) => {
      faults.script[0].atMs = 0;
      activities.script[0].atMs = 3_500;
    },
  ],
  [
    'inherited-topic-settings',
    'a snapshot contains the deletion',
    ({ cluster }) => (cluster.settings.metadataLogMaxRecordBytesBetweenSnapshots = 1),
  ],
  [
    'inherited-topic-settings',
    'the new topic has its own value',
    ({ activities }) => (activities.script[0].configs = { 'retention.ms': '604800000' }),
  ],
  [
    'late-share-initialization',
    'the request arrives before any record is accepted',
    ({ faults }) => (faults.script[0].durationMs = 10),
  ],
  [
    'late-duplicate-produce',
    'the duplicate arrives during the next transaction',
    ({ workload }) => {
      workload.transactions.records = 2;
      workload.script = [100, 200, 1_000, 3_000].map((atMs) => ({ ...workload.script[0], atMs }));
    },
  ],
  [
    'late-duplicate-produce',
    'each transaction has its own epoch',
    ({ workload }) => (workload.transactions.protocol = 2),
  ],
  [
    'late-duplicate-produce',
    'the duplicate has an older epoch than the open transaction',
    ({ workload }) => {
      Object.assign(workload.transactions, { protocol: 2, records: 2 });
      workload.script = [100, 200, 1_000, 3_000].map((atMs) => ({ ...workload.script[0], atMs }));
    },
  ],
  [
    'leads-unregistered',
    'the broker restarts after its session',
    ({ faults }) => (faults.script[0].durationMs = 12_000),
  ],
  [
    'offline-partition-marker',
    'another replica leads meanwhile',
    ({ topics }) => Object.assign(topics[0], { replicationFactor: 2, replicas: [[2, 1]] }),
  ],
  [
    'reverted-static-member',
    'no rebalance tells the member its new id before the write fails',
    ({ faults }) => faults.script.shift(),
  ],
  [
    'unread-transaction-log',
    'the read of another file fails',
    ({ faults }) => (faults.script[1].path = 'orders-0'),
  ],
  ['stale-offsets', 'all clients set require_stable', (scenario) => (scenario.machines = {})],
  [
    'stale-offsets',
    'the new coordinator knows the high watermark',
    ({ faults }) => faults.script.shift(),
  ],
  ['unsynced-metadata', 'the quorum has three voters', ({ cluster }) => (cluster.controllers = 3)],
])('passes with the rule %s if %s', async (id, _, edit) => {
  const result = await editedResult(id, edit);
  expect([result.verdict, propertiesOf(result)]).toEqual(['pass', []]);
});

it('does not report the early commits of a single controller that imitates Kafka', async () => {
  const result = await editedResult('unsynced-metadata', ({ faults }) => faults.script.pop());
  expect([result.verdict, propertiesOf(result)]).toEqual(['pass', []]);
});

it('rolls no fetched offset back', async () => {
  const uncommitted = await finding('uncommitted-offsets');
  expect((await resultOf(uncommitted, '1', null)).verdict).toBe('pass');
  const { violations } = await resultOf(uncommitted, '1', 'uncommitted-offsets');
  expect(violations.map(({ property }) => property)).toContain('committed-offset-durable');
});

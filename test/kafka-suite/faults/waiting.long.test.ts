import { describe, expect, it } from 'vitest';
import { partitionFailures } from '../../../src/kafka-suite/faults/partition-errors.ts';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import type { FaultInput } from '../../../src/trial/faults/registry.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

async function run(workload: object, ...script: FaultInput[]) {
  const given = scenario({
    name: 'waiting',
    description: 'Faults wait until they apply.',
    cluster: { settings: { transactionStateLogNumPartitions: 1, offsetsTopicNumPartitions: 1 } },
    topics: ['orders', 'results'].map((name) => ({
      ...{ name, partitions: 4 },
      configs: { 'min.insync.replicas': '2' },
    })),
    workload: { producers: 1, consumers: 1, recordsPerSecond: 20, ...workload },
    phases: { warmUpMs: 1_000, chaosMs: 8_000, calmMs: 500 },
    faults: { script },
  });
  const { result } = await runTrial(given, '1');
  return { ...result, faults: result.faults.toSorted((a, b) => a.id - b.id) };
}

describe('a fault with waitMs', () => {
  const crash = { kind: 'crash', target: 'b2', durationMs: 2_000 } as const;

  it('waits until its target runs again, and no longer than waitMs', async () => {
    const waiting = (waitMs: number) => ({ ...crash, atMs: 500, durationMs: 100, waitMs });
    const { faults } = await run({}, crash, waiting(5_000), waiting(300));
    expect(faults.map(({ at, tookEffect }) => [at - faults[0]!.at, tookEffect])).toEqual([
      [0, true],
      [2_000, true],
      [800, false],
    ]);
  });

  it('waits for the fault budget', async () => {
    const loss = { kind: 'power-loss', target: 'b3', durationMs: 100, needs: 'healthy' } as const;
    const restart = { ...crash, kind: 'restart', durationMs: 1_000 } as const;
    const { faults } = await run(
      {},
      restart,
      { ...loss, atMs: 1 },
      { ...loss, atMs: 2, waitMs: 8_000 },
    );
    expect(faults[1]!.skipped).toMatch(/fault budget/);
    expect(faults[2]).toMatchObject({ skipped: null, tookEffect: true });
  });

  it('is reported as skipped if its request never comes', async () => {
    const late = { kind: 'late-request', api: 'JoinGroup', waitMs: 60_000 } as const;
    const { faults } = await run({}, { ...late, target: 'all brokers', durationMs: 1 });
    expect(faults).toMatchObject([{ skipped: 'the chaos phase ended while it waited' }]);
  });
});

describe('partition-error', () => {
  it('fails partitions in each API, and the built-in clients lose nothing', async () => {
    const apis = Object.keys(partitionFailures);
    const script = apis.map((api) => ({
      ...{ kind: 'partition-error', target: 'all brokers', api, requests: 2 },
      ...{ durationMs: 2_000, waitMs: 8_000 },
    })) as FaultInput[];
    const group = { topics: ['orders'], members: 1, commitEveryMs: 200 };
    const groups = [
      { ...group, name: 'plain' },
      { ...group, name: 'pipeline', commits: 'with-results', results: 'results' },
    ];
    const result = await run({ transactions: { protocol: 1 }, groups }, ...script);
    expect(apis.filter((_, id) => !result.faults[id]!.tookEffect)).toEqual([]);
    expect(result.violations).toEqual([]);
    expect(result.verdict).toBe('pass');
  });

  it('hides one partition from the handler, and leaves the result of the other', () => {
    const body = { topics: [{ partitions: [{ partitionIndex: 0 }, { partitionIndex: 1 }] }] };
    const { partitions } = body.topics[0]!;
    const rewrite = partitionFailures.OffsetCommit.begin(body as never, 1);
    expect(partitions.map(({ partitionIndex }) => partitionIndex < 2)).toEqual([true, false]);
    const handled = partitions.map((partition) => ({ ...partition, errorCode: 0 }));
    expect(rewrite({ topics: [{ partitions: handled }] } as never)).toEqual({
      topics: [{ partitions: [0, 1].map((at) => ({ partitionIndex: at, errorCode: at * 3 })) }],
    });
    expect(partitions).toEqual([{ partitionIndex: 0 }, { partitionIndex: 1 }]);
  });
});

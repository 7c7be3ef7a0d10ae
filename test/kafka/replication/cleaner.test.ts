import { describe, expect, it } from 'vitest';
import { DiskError } from '../../../src/host/disk.ts';
import type { NodeSettings } from '../../../src/kafka/config.ts';
import { lostDirectory } from '../../../src/kafka/metadata/directories.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import { answerAssignment, Bench, firstSegment } from './bench.ts';

const topic = { cleanupPolicy: 'compact', segmentBytes: 100, minCleanableDirtyRatio: 0.6 } as const;

/** Records of one key, a segment each. */
function write(bench: Bench, count: number, index = 0): void {
  const records = [{ timestamp: 1, key: Uint8Array.of(1), value: Uint8Array.of(2), headers: [] }];
  for (let i = 0; i < count; i++) bench.produce(1, buildBatch({ records }), 0, { index });
}

function dirty(node: Partial<NodeSettings> = {}, replicas = [1]): Bench {
  const bench = new Bench({ topic, node }).start().create({ replicas }, { index: 1, replicas });
  write(bench, 2);
  return bench;
}

/** Which logs are compacted as this time passes. */
async function compacted(bench: Bench, ms = 15_000): Promise<string[]> {
  bench.observations.length = 0;
  await bench.run(ms);
  for (let turn = 0; turn < 5; turn++) await bench.run();
  const names = bench.observations.flatMap((one) =>
    one.kind === 'log-compacted' ? one.partition : [],
  );
  return [...new Set(names)];
}

describe('the cleaner', () => {
  it('compacts after each backoff all logs that are due, the dirtiest first', async () => {
    const bench = dirty();
    write(bench, 2, 1);
    expect(await compacted(bench, 14_999)).toEqual([]);
    expect(await compacted(bench, 1)).toEqual(['orders-0', 'orders-1']);
    for (const index of [0, 1]) write(bench, 1, index);
    expect(await compacted(bench)).toEqual([]);
    write(bench, 1);
    write(bench, 2, 1);
    expect(await compacted(bench)).toEqual(['orders-1', 'orders-0']);
  });

  it('is not faster than it may be, and does not go on after a shutdown', async () => {
    const bench = dirty({ logCleanerIoMaxBytesPerSecond: 70 });
    write(bench, 2, 1);
    expect([await compacted(bench), await compacted(bench, 500)]).toEqual([[], []]);
    const later: string[] = [];
    while (later.length === 0 && bench.world.nowUs < 25e6)
      later.push(...(await compacted(bench, 1000)));
    expect(later).toEqual(['orders-0']);
    await bench.manager.shutdown();
    expect([await compacted(bench, 5000), bench.world.timersPending]).toEqual([[], 0]);
  });

  it('touches nothing before the first metadata', async () => {
    const bench = dirty();
    await bench.manager.shutdown();
    const next = new Bench({ world: bench.world, topic }).start();
    expect(await compacted(next)).toEqual([]);
    expect(await compacted(next.create({ replicas: [1] }))).toEqual(['orders-0']);
  });

  it('has a damaged log healed, and goes on with the others', async () => {
    const bench = dirty({}, [1, 2]).damage();
    write(bench, 2, 1);
    for (const index of [0, 1])
      bench.fetch({ replicaId: 2, replicaEpoch: 102 }, { index, fetchOffset: 2 });
    expect(await compacted(bench)).toEqual(['orders-1']);
    expect(answerAssignment(bench, true)).toBe(lostDirectory);
    expect(bench.world.logged).toEqual([expect.stringContaining('is damaged')]);
  });

  it('tries again next time where a read failed once', async () => {
    const bench = dirty();
    let reads = 0;
    bench.world.disk.fails = (path, doing) =>
      path === firstSegment && doing === 'read' && ++reads === 1;
    for (const ms of [15_000, 1, 1]) expect(await compacted(bench, ms)).toEqual([]);
    expect([await compacted(bench), bench.world.logged]).toEqual([['orders-0'], []]);
  });

  it('says once of a sound log that it cannot be compacted', async () => {
    const bench = dirty({ logCleanerDedupeBufferSize: 1 });
    for (const ms of [15_000, 1, 1, 15_000, 1, 1]) expect(await compacted(bench, ms)).toEqual([]);
    expect(bench.world.logged).toEqual([expect.stringMatching(/^warn: orders-0 is not compacted/)]);
  });

  it.each([
    ['waits for the next time where the disk is full', 'ENOSPC', null, ['orders-0']],
    ['ends the process where the disk fails a write', 'EIO', 1, []],
  ] as const)('%s', async (_, code, exitCode, next) => {
    const bench = dirty();
    await bench.run();
    bench.world.disk.fails = (path, doing) => {
      if (path.startsWith('data/orders-0/') && doing === 'use')
        throw new DiskError(code, path, 'write');
      return false;
    };
    expect([await compacted(bench), bench.world.exitCode]).toEqual([[], exitCode]);
    bench.world.disk.fails = () => false;
    expect([await compacted(bench, 14_999), await compacted(bench, 1)]).toEqual([[], next]);
  });
});

import { describe, expect, it } from 'vitest';
import { DiskError } from '../../../src/host/disk.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { Bench, fetchPart, firstSegment, topicId } from './bench.ts';

const bug = new Error('bug');
const lookUp = { topicId, topic: '', index: 0, replicaId: -1, readCommitted: false };

function deleteAll({ manager }: Bench): number | undefined {
  let code: number | undefined;
  manager.deleteRecords([{ topic: 'orders', index: 0, offset: -1 }], 0, ([result]) => {
    code = result?.code;
  });
  return code;
}

/** A leader of one committed record; `failures` are those of which somebody was told. */
async function leading(isTold = true) {
  const failures: unknown[] = [];
  const onFailure = (doing: string, error: unknown) => void failures.push([doing, error]);
  const bench = new Bench({ directories: ['data', 'disk2'], ...(isTold ? { onFailure } : {}) });
  bench
    .start()
    .create({ replicas: [1] })
    .produce(1);
  await bench.run();
  return { bench, failures };
}

describe('a part of a request that throws', () => {
  const requests: [string, (bench: Bench) => number | undefined][] = [
    ['appending to orders-0', (bench) => bench.produce(1)[0]?.errorCode],
    ['reading orders-0', (bench) => bench.fetch()[0]?.errorCode],
    [
      'reading orders-0',
      ({ manager }) =>
        manager.listOffset({ ...lookUp, currentLeaderEpoch: 0, timestamp: 1000 }).errorCode,
    ],
    ['deleting records', deleteAll],
    ['moving orders-0', ({ manager }) => manager.moveToDirectory('orders', 0, '/disk2')],
  ];

  it.each(requests)(
    'for a bug is UNKNOWN_SERVER_ERROR, and reported: %s (%#)',
    async (doing, ask) => {
      const { bench, failures } = await leading();
      bench.world.disk.throws(bug);
      expect(ask(bench)).toBe(errorCode.unknownServerError);
      expect([failures, bench.world.exitCode]).toEqual([[[doing, bug]], null]);
    },
  );

  it.each(requests)('throws the bug where nobody is told: %s (%#)', async (_, ask) => {
    const { bench } = await leading(false);
    bench.world.disk.throws(bug);
    expect(() => ask(bench)).toThrow(bug);
  });

  it.each([
    ['EIO', 'open'],
    ['EBADF', 'read'],
  ] as const)('for %s at %s is KAFKA_STORAGE_ERROR, and ends the process', async (code, doing) => {
    for (const [, ask] of requests) {
      const { bench, failures } = await leading();
      bench.world.disk.throws(new DiskError(code, firstSegment, doing));
      expect([ask(bench), failures, bench.world.exitCode]).toEqual([
        errorCode.kafkaStorageError,
        [],
        1,
      ]);
    }
  });

  it('as a fetch arrives has it answered at once, and spares its other partitions', () => {
    const told: string[] = [];
    const epochError = (asked: number): number => {
      if (asked === 7) throw bug;
      return errorCode.none;
    };
    const bench = new Bench({ rules: { epochError }, onFailure: (doing) => void told.push(doing) });
    const partitions = [fetchPart({ currentLeaderEpoch: 7 }), fetchPart({ index: 1 })];
    const results = bench.start().create({}, { index: 1 }).fetch({ maxWaitMs: 500, partitions });
    expect(results).toMatchObject([{ errorCode: errorCode.unknownServerError }, { errorCode: 0 }]);
    expect(told).toEqual([`taking note of a fetch of ${topicId}-0`, 'reading orders-0']);
  });
});

it('a bug that metadata meet is thrown, and taken for no failure of the disk', async () => {
  const { bench } = await leading();
  bench.world.disk.throws(bug);
  expect(() => bench.create({ index: 1 })).toThrow(bug);
  expect([bench.world.exitCode, bench.failedDirectories]).toEqual([null, []]);
});

describe('a broker', () => {
  it('takes no metadata before it has loaded its replicas, which it does once', () => {
    const bench = new Bench().create({});
    bench.manager.beginShutdown();
    expect([bench.manager.partitions.size, bench.fetch()]).toEqual([0, []]);
    expect(() => bench.start().start()).toThrow('replicas are loaded once');
  });

  it('sends all elsewhere until its first metadata, without naming a leader', async () => {
    const next = new Bench({ world: (await leading()).bench.world }).start(false);
    const refused = [{ errorCode: errorCode.notLeaderOrFollower, currentLeader: null }];
    expect(next.produce(1)).toMatchObject(refused);
    for (const index of [0, 1])
      expect(next.fetch({ fromAnyReplica: true }, { index })).toMatchObject(refused);
    expect(next.fetch({}, { currentLeaderEpoch: 0 })).toMatchObject([
      { errorCode: errorCode.unknownLeaderEpoch },
    ]);
  });

  it('serves on while its leaderships are handed over', async () => {
    const { bench } = await leading();
    bench.manager.beginShutdown();
    expect([bench.produce(1)[0]?.errorCode, deleteAll(bench)]).toEqual([0, 0]);
  });

  it.each<[string, (bench: Bench) => unknown, unknown[]]>([
    ['has shut down', ({ manager }) => manager.shutdown(), []],
    [
      'has lost its disk',
      (bench) => {
        bench.world.disk.broken = true;
        bench.produce(1);
        return bench.run(5000);
      },
      [`error: log directory failed: EIO: cannot use ${firstSegment}`],
    ],
  ])('that %s serves nothing, and leaves the disk alone', async (_, end, logged) => {
    const { bench } = await leading();
    await end(bench);
    bench.world.disk.throws(bug);
    bench.manager.beginShutdown();
    bench.create({ index: 1 });
    expect([bench.produce(1), bench.fetch(), deleteAll(bench)]).toEqual([[], [], undefined]);
    expect([bench.manager.led('orders', 0, 0), bench.world.logged]).toEqual([null, logged]);
    await bench.manager.shutdown();
  });

  it('that shuts down leaves no timer for what it had to tell the controller', async () => {
    const bench = new Bench({ directories: ['data'] }).start().create({ recovering: true });
    await bench.manager.shutdown();
    expect(bench.world.timersPending).toBe(0);
  });
});

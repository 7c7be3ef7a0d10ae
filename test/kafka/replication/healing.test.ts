import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../src/base/ids.ts';
import { secondsToMicros } from '../../../src/base/time.ts';
import { lostDirectory } from '../../../src/kafka/metadata/directories.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import {
  answerAssignment,
  Bench,
  batchOf,
  directoryIds,
  fetchAnswer,
  firstSegment,
  topicRemoval,
} from './bench.ts';
import { settle } from './manual-host.ts';

/** Broker 1 follows, reads its records again each second, and has fetched one batch. */
function damaged(): Bench {
  const bench = new Bench({ node: { logScrubIntervalMs: 1000 } }).start().create({ leader: 2 });
  return fetchAndDamage(bench);
}

function fetchAndDamage(bench: Bench): Bench {
  bench.sent.at(-1)!.answer(fetchAnswer({ records: batchOf('a', 'b'), highWatermark: 2 }));
  expect(bench.partition.log.logEndOffset).toBe(2);
  return bench.damage();
}

/** Until the records were read again, and the controller has been asked. */
async function pass(bench: Bench, seconds: number): Promise<void> {
  for (let tenth = 0; tenth < seconds * 10; tenth++) {
    bench.world.advance(secondsToMicros(0.1));
    await settle();
  }
}

const lost = (bench: Bench) => bench.change({ isr: [2, 3], leader: 2, directory: lostDirectory });

it('a damaged replica is fetched anew as soon as the controller counts it as lost', async () => {
  const bench = damaged();
  await pass(bench, 1.5);
  expect(answerAssignment(bench, true)).toBe(lostDirectory);
  expect(bench.partition.log.logEndOffset).toBe(2);
  bench.tell(lost(bench));
  expect(bench.partition.log.logEndOffset).toBe(0);
});

it('what came in its place and is damaged too goes in an epoch in which it has not fetched', async () => {
  const bench = damaged();
  await pass(bench, 1.5);
  answerAssignment(bench, true);
  bench.tell(lost(bench));
  // What the former replica asked for.
  bench.sent.at(-1)!.answer(fetchAnswer({ highWatermark: 2 }));
  fetchAndDamage(bench);
  await pass(bench, 1.5);
  expect(answerAssignment(bench, false)).toBe(zeroUuid);
  await pass(bench, 1);
  expect(answerAssignment(bench, true)).toBe(lostDirectory);
  // Metadata that still has it lost may be behind a controller that has heard of its recovery.
  expect(bench.tell(bench.change({ isr: [2] })).partition.log.logEndOffset).toBe(2);
  expect(bench.tell(lost(bench)).partition.log.logEndOffset).toBe(0);
});

describe('a leader that reads its records again', () => {
  function leading(replicas = [1, 2, 3]): Bench {
    const bench = new Bench({ node: { logScrubIntervalMs: 1000 }, directories: ['data'] }).start();
    bench.create({ replicas, directory: directoryIds[0] }).produce(1);
    return bench;
  }
  const said = (remedy: string) => [expect.stringMatching(`^error: ${firstSegment} .*; ${remedy}`)];

  it('says so each time that all is sound, but not before it has metadata', async () => {
    const bench = leading();
    await pass(bench, 2.5);
    expect(bench.seen('records-verified')).toEqual(
      Array(2).fill({ kind: 'records-verified', node: 1 }),
    );
    await bench.manager.shutdown();
    const next = new Bench({ world: bench.world, node: { logScrubIntervalMs: 1000 } }).start();
    await pass(next, 1.5);
    expect([next.seen('records-verified'), bench.assignments]).toEqual([[], []]);
  });

  it('keeps a damaged replica that nobody else has, and says so once', async () => {
    const bench = leading([1]).damage();
    await pass(bench, 2.5);
    expect(bench.world.logged).toEqual(said('no other replica is in sync'));
    expect([bench.assignments, bench.seen('records-verified')]).toEqual([[], []]);
  });

  it('replaces a damaged one only when another leads; it is lost until caught up', async () => {
    const bench = leading().damage();
    await pass(bench, 1.5);
    answerAssignment(bench, true);
    await pass(bench, 1);
    expect([bench.world.logged, bench.assignments]).toEqual([
      said('the replica is fetched anew'),
      [],
    ]);
    for (const change of [{ leader: 2 }, { leader: -1, directory: lostDirectory }, { leader: 1 }]) {
      expect(bench.tell(bench.change(change)).partition.log.logEndOffset).toBe(1);
    }
    expect(bench.tell(lost(bench)).partition.log.logEndOffset).toBe(0);
    const move = () => bench.manager.moveToDirectory('orders', 0, '/data');
    bench.sent.at(-1)!.answer(fetchAnswer({ highWatermark: 1 }));
    await bench.run();
    expect([bench.assignments, move()]).toEqual([[], errorCode.kafkaStorageError]);
    bench.sent.at(-1)!.answer(fetchAnswer({ records: batchOf('x'), highWatermark: 1 }));
    await bench.run();
    expect([answerAssignment(bench, true), move()]).toEqual([directoryIds[0], errorCode.none]);
  });

  it('asks a controller that refused again only when the partition has changed', async () => {
    const bench = leading().damage();
    await pass(bench, 1.5);
    answerAssignment(bench, true, errorCode.invalidRequest);
    await pass(bench, 1);
    expect(bench.assignments).toEqual([]);
    bench.tell(bench.change({ isr: [1, 2] }));
    await pass(bench, 1);
    expect(answerAssignment(bench, true)).toBe(lostDirectory);
  });

  it.each([
    ['leaves a replica be that could not be read once', 1, []],
    ['gives one up that stays unreadable', 99, [lostDirectory]],
  ])('after a failed read %s', async (_, failures, told) => {
    const bench = leading();
    let reads = 0;
    bench.world.disk.fails = (_path, doing) => doing === 'read' && ++reads <= failures;
    expect(bench.follow(2, 0)).toMatchObject([{ errorCode: errorCode.kafkaStorageError }]);
    await pass(bench, 0.2);
    expect(bench.assignments.map(({ request }) => request.directories[0]?.id)).toEqual(told);
    expect(bench.world.exitCode).toBeNull();
  });

  it('looks only once at a replica of which several reads fail', async () => {
    const readsAfter = async (fetches: number): Promise<number> => {
      const bench = leading();
      let reads = 0;
      bench.world.disk.fails = (_path, doing) => doing === 'read' && ++reads > 0;
      for (let i = 0; i < fetches; i++) bench.follow(2, 0);
      await pass(bench, 0.2);
      return reads;
    };
    expect(await readsAfter(3)).toBe((await readsAfter(1)) + 2);
  });

  it('ends the process where not even the directory of a damaged one can be listed', async () => {
    const bench = leading().damage();
    bench.world.disk.fails = (_path, doing) => doing === 'list';
    await pass(bench, 1.2);
    expect([bench.world.exitCode, bench.assignments]).toEqual([1, []]);
  });

  it('reads 50 MB a second, and passes over a replica that goes meanwhile', async () => {
    const bench = leading().create({ index: 1, directory: directoryIds[0] });
    bench.produce(1, batchOf('x'.repeat(125_000)));
    bench.produce(1, batchOf('x'), 0, { index: 1 });
    await bench.run(1000);
    await bench.run(2);
    expect(bench.seen('records-verified')).toEqual([]);
    bench.world.disk.fails = (_path, doing) => doing === 'read';
    await bench.tell(topicRemoval).run(1);
    expect([bench.seen('records-verified').length, bench.world.logged]).toEqual([1, []]);
  });

  it('vouches for nothing, and sets no timer, where it shuts down meanwhile', async () => {
    const bench = leading();
    await bench.run(1000);
    await bench.manager.shutdown();
    await pass(bench, 0.2);
    expect([bench.seen('records-verified'), bench.world.timersPending]).toEqual([[], 0]);
  });
});

it('a replica with records of an epoch that never was is given up', async () => {
  const bench = new Bench().start().create({});
  bench.tell(bench.change({ leader: 1 })).produce(1);
  const next = new Bench({ world: bench.world }).start(false).create({ leader: 2 });
  await next.run();
  expect(answerAssignment(next, true)).toBe(lostDirectory);
});

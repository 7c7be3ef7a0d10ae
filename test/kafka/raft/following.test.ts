import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { divergence, truncationOffset } from '../../../src/kafka/raft/fetch-position.ts';
import { MemoryLog } from './memory-log.ts';
import { type Answer, key, Replica } from './replica.ts';

const entryAt = (offset: number) =>
  new TextEncoder().encode(JSON.stringify([{ offset, epoch: 3, text: 'x' }]));
const cutTo = (end: number) => ({ diverging: { leaderEpoch: end, endOffset: end } });

describe('a follower', () => {
  const following = () => new Replica({ leaderId: 2 }).pass(100).forget();

  it('raises its high watermark as far as it has flushed, and fetches on from there', () => {
    const replica = following().answer(2, { records: entryAt(2), highWatermark: 9 });
    expect([replica.dueInUs, replica.sentTo()]).toEqual([2_000_000, []]);
    const position = { fetchOffset: 3, lastFetchedEpoch: 3, highWatermark: 3 };
    const limits = { maxWaitUs: 500_000, maxBytes: 1_000_000 };
    expect(replica.flush().take('send')).toMatchObject([
      { to: 2, request: { kind: 'fetch', epoch: 3, replica: key(1), ...position, ...limits } },
    ]);
    replica.answer(2, { highWatermark: 3 }).answer(2, { highWatermark: 1 });
    expect(replica.take('committed')).toEqual(
      [2, 3].map((highWatermark) => ({
        kind: 'committed',
        highWatermark,
        epoch: 3,
        isLeader: false,
      })),
    );
    expect(replica.take('flush')).toHaveLength(1);
  });

  it.each<[string, Answer]>([
    ['an error', { errorCode: errorCode.invalidRequest, records: entryAt(2) }],
    ['word that its leader leads no more', { errorCode: errorCode.notLeaderOrFollower }],
    ['records that leave a gap', { records: entryAt(3) }],
  ])('takes %s for no sign of life, and backs off', (_, answer) => {
    const replica = following().answer(2, { ...answer, highWatermark: 2 });
    expect([replica.log.endOffset, replica.machine.highWatermark]).toEqual([2, -1]);
    expect([replica.sentTo(), replica.dueInUs]).toEqual([[], 20_000]);
    expect([replica.pass().sentTo(), replica.dueInUs]).toEqual([[2], 1_979_900]);
  });

  it('cuts down to its high watermark, learns none from that answer, and halts below it', () => {
    const replica = following().answer(2, { ...cutTo(1), highWatermark: 9 });
    expect(replica.flush().machine.highWatermark).toBe(-1);
    replica.answer(2, { highWatermark: 1 }).answer(2, cutTo(1)).flush();
    expect([replica.forget().answer(2, cutTo(0)).log.endOffset, replica.sentTo()]).toEqual([1, []]);
    expect(replica.take('halt').map(({ reason }) => reason)).toEqual([
      'leader 2 of epoch 3 asks to truncate the metadata log to 0, below the high watermark 1',
    ]);
  });

  it('sends those who fetch from it to its leader', () => {
    const answer = { errorCode: errorCode.notLeaderOrFollower, leaderId: 2 };
    expect(following().fetch(9, 2)).toMatchObject([answer]);
  });
});

describe('an observer', () => {
  const voters = [2, 3, 4];

  it('asks one voter at a time, waits when all have failed, and follows at once when told', () => {
    const replica = new Replica({ voters }).pass(5);
    expect(replica.answer(4, null).pass(5).answer(3, null).answer(2, null).dueInUs).toBe(19_995);
    expect(replica.sentTo()).toEqual([4, 3, 2]);
    replica.pass().answer(4, { errorCode: errorCode.fencedLeaderEpoch, epoch: 4, leaderId: 4 });
    expect([replica.sentTo(), replica.state]).toEqual([
      [4, 4],
      ['follower', 4, 4],
    ]);
  });

  it('stays with its leader, without flushing, unless that fails or is long silent', () => {
    const replica = new Replica({ voters, leaderId: 2 }).forget();
    replica.answer(2, { records: entryAt(2), highWatermark: 3 });
    expect([replica.machine.highWatermark, replica.take('flush')]).toEqual([3, []]);
    const elsewhere = { errorCode: errorCode.notLeaderOrFollower, leaderId: 2 };
    replica.answer(2, null).pass(20_000).answer(4, elsewhere);
    expect(replica.sentTo()).toEqual([2, 4, 2]);
    replica.answer(2, null).pass(1_980_000).answer(3, elsewhere);
    expect(replica.sentTo()).toEqual([3, 4]);
  });
});

describe('in a log of the epochs 2, 2, 4, 4', () => {
  const log = new MemoryLog([1, 2, 3]);
  for (const epoch of [2, 2, 4, 4]) log.append(epoch, 'x');

  it.each([
    [0, 0, null, 0],
    [1, 0, { leaderEpoch: 0, endOffset: 0 }, 0],
    [1, 1, { leaderEpoch: 1, endOffset: 0 }, 0],
    [1, 2, null, 1],
    [2, 2, null, 2],
    [3, 2, { leaderEpoch: 2, endOffset: 2 }, 2],
    [0, 3, { leaderEpoch: 2, endOffset: 2 }, 2],
    [4, 4, null, 4],
    [1, 5, { leaderEpoch: 4, endOffset: 4 }, 4],
  ])(
    'an end at %i of epoch %i diverges by %j, or cuts at %i',
    (endOffset, leaderEpoch, by, cut) => {
      expect(divergence(log, endOffset, leaderEpoch)).toEqual(by);
      expect(truncationOffset(log, { leaderEpoch, endOffset })).toBe(cut);
    },
  );
});

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../src/base/ids.ts';
import { FetchSessions } from '../../../src/kafka/broker/fetch/fetch-sessions.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import {
  FetchSession,
  type SessionPart,
  type WantedPartition,
  type WantedTopic,
} from '../../../src/kafka/rpc/fetch-session.ts';

interface Wanted {
  readonly topic: string;
  readonly topicId: string;
  readonly partitions: { partition: number; currentLeaderEpoch: number; fetchOffset: number }[];
}

const orders = (...offsets: (number | null)[]): Wanted => ({
  topic: 'orders',
  topicId: 'orders-id',
  partitions: offsets.flatMap((fetchOffset, partition) =>
    fetchOffset === null ? [] : [{ partition, currentLeaderEpoch: 1, fetchOffset }],
  ),
});

const named = ({ topics }: SessionPart<WantedTopic<WantedPartition>>): number[] =>
  topics.flatMap(({ partitions }) => partitions.map(({ partition }) => partition));

describe('the session in which a reader fetches', () => {
  it('begins with all, and goes on with what has changed and what is not wanted any more', () => {
    const session = new FetchSession();
    const first = session.next([orders(0, 0, 0)]);
    expect([first.sessionId, first.sessionEpoch, named(first)]).toEqual([0, 0, [0, 1, 2]]);
    expect(session.answered(errorCode.none, 7)).toBe(true);
    const second = session.next([orders(0, 5, null)]);
    expect([second.sessionId, second.sessionEpoch, named(second)]).toEqual([7, 1, [1]]);
    expect(second.forgottenTopicsData).toEqual([
      { topic: 'orders', topicId: 'orders-id', partitions: [2] },
    ]);
    session.answered(errorCode.none, 7);
    expect(named(session.next([orders(0, 5, null)]))).toEqual([]);
  });

  it('begins anew at once where the broker knows nothing of it', () => {
    const session = new FetchSession();
    session.next([orders(0)]);
    session.answered(errorCode.none, 7);
    session.next([orders(0)]);
    expect(session.answered(errorCode.fetchSessionIdNotFound, 0)).toBe(false);
    const again = session.next([orders(0)]);
    expect([again.sessionId, again.sessionEpoch, named(again)]).toEqual([0, 0, [0]]);
  });

  it('ends the old one where an answer was lost', () => {
    const session = new FetchSession();
    session.next([orders(0)]);
    session.answered(errorCode.none, 7);
    session.next([orders(1)]);
    session.failed();
    const again = session.next([orders(1)]);
    expect([again.sessionId, again.sessionEpoch, named(again)]).toEqual([7, 0, [0]]);
  });

  it('names all each time where the broker has no room for it', () => {
    const session = new FetchSession();
    session.next([orders(0, 0)]);
    session.answered(errorCode.none, 0);
    expect(named(session.next([orders(0, 0)]))).toEqual([0, 1]);
  });

  it('has the broker read what is wanted, whatever was lost', async () => {
    const wants = fc.array(fc.option(fc.nat(3)), { minLength: 4, maxLength: 4 });
    const step = fc.record({ wants, isLost: fc.boolean(), isEvicted: fc.boolean() });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
        let ids = 0;
        const options = { slots: 10, nowUs: () => 0, generate: () => ids++ };
        let broker = new FetchSessions(options);
        const reader = new FetchSession();
        for (const { wants: offsets, isLost, isEvicted } of steps) {
          if (isEvicted) broker = new FetchSessions(options);
          const wanted = orders(...offsets);
          if (wanted.partitions.length === 0) continue;
          for (let isAnswered = false; !isAnswered;) {
            const turn = broker.begin(requestOf(reader.next([wanted])));
            const { errorCode: code, sessionId } = turn.conclude(turn.partitions.map(() => quiet));
            isAnswered = reader.answered(code, sessionId);
            if (!isAnswered) continue;
            const read = turn.partitions.map(({ fetchOffset, index }) => [index, fetchOffset]);
            expect(read.sort()).toEqual(
              wanted.partitions.map(({ fetchOffset, partition }) => [partition, fetchOffset]),
            );
          }
          if (isLost) reader.failed();
        }
      }),
    );
  });
});

const quiet = {
  topic: 'orders',
  topicId: 'orders-id',
  index: 0,
  errorCode: 0,
  highWatermark: 0,
  lastStableOffset: 0,
  logStartOffset: 0,
  records: new Uint8Array(0),
  abortedTransactions: null,
  divergingEpoch: null,
  preferredReadReplica: -1,
  currentLeader: null,
};

function requestOf({
  sessionId,
  sessionEpoch,
  topics,
  forgottenTopicsData,
}: SessionPart<WantedTopic<WantedPartition>>) {
  return {
    sessionId,
    sessionEpoch,
    isFollower: false,
    usesTopicIds: true,
    partitions: topics.flatMap(({ topicId, partitions }) =>
      partitions.map(({ partition, fetchOffset }) => {
        const others = { lastFetchedEpoch: -1, logStartOffset: -1, maxBytes: 1, topic: '' };
        return { ...others, topicId, index: partition, currentLeaderEpoch: 1, fetchOffset };
      }),
    ),
    forgotten: forgottenTopicsData.flatMap(({ topicId, partitions }) =>
      partitions.map((index) => ({ topic: '', topicId: topicId ?? zeroUuid, index })),
    ),
  };
}

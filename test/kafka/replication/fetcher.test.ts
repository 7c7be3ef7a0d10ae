import { expect, it } from 'vitest';
import { Fetcher } from '../../../src/kafka/replication/follower/fetcher.ts';
import { kafkaReplicationRules } from '../../../src/kafka/replication/rules.ts';
import { nodeSettings } from '../../../src/kafka-suite/config/settings.ts';

/** A follower at offset 0 is out of range, and the leader reports a log from 16 to 16. */
function movesAfterLookup(endMeanwhile: number): string[] {
  const moves: string[] = [];
  const responders: ((response: object) => void)[] = [];
  const log = { logEndOffset: 0, logStartOffset: 0, latestEpoch: -1 };
  const partition = {
    ...{ topicId: 'id', topic: 'orders', index: 0, leaderEpoch: 1, log },
    flusher: { pending: null },
    follower: { leaderEpoch: 1, lastFetchedEpoch: () => -1 },
    onFetchAnswer: () => ({ kind: 'out-of-range' }),
    truncateTo: (to: number) => moves.push(`truncate to ${to}`),
    truncateFullyAndStartAt: (at: number) => moves.push(`start at ${at}`),
  };
  const fetcher = new Fetcher({
    host: {
      points: { pass: (_, then) => then() },
      clock: { monotonicUs: () => 1 },
      timers: { after: () => ({ cancel() {} }) },
    },
    ...{ node: 2, settings: nodeSettings({}), rules: kafkaReplicationRules },
    channel: { send: (...given) => responders.push(given.at(-1)) },
    brokerEpoch: () => 1,
    throttle: { isSet: false, isExceeded: false },
    guard: (apply: () => void) => apply() ?? true,
  } as never);
  fetcher.add(partition as never);
  fetcher.send();
  const responses = [{ topicId: 'id', partitions: [{ partitionIndex: 0, records: null }] }];
  responders.shift()!({ errorCode: 0, sessionId: 0, responses });
  log.logEndOffset = endMeanwhile;
  for (const offset of [16, 16])
    responders.shift()!({ topics: [{ partitions: [{ errorCode: 0, offset }] }] });
  return moves;
}

it("ignores the leader's offsets if the log has grown since the follower asked for them", () => {
  expect(movesAfterLookup(0)).toEqual(['start at 16']);
  expect(movesAfterLookup(35)).toEqual([]);
});

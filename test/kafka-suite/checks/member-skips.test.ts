/** The checks of a member's protocol count the cases that they cannot decide. */
import { expect, it } from 'vitest';
import { countRisksIn } from '../../../src/base/mark.ts';
import { Ledger } from '../../../src/harness/check/ledger.ts';
import { encodeSubscription } from '../../../src/kafka/client/group/consumer-protocol.ts';
import { ClassicConduct } from '../../../src/kafka-suite/checks/groups/protocol/classic.ts';
import { ConsumerConduct } from '../../../src/kafka-suite/checks/groups/protocol/consumer.ts';

function skipsOf(conduct, steps) {
  const ledger = new Ledger();
  countRisksIn(ledger);
  try {
    for (const step of steps) conduct.take(step);
  } finally {
    countRisksIn(null);
  }
  return [
    ...new Set(Object.values(ledger.exercised).flatMap((one) => Object.keys(one.skipped ?? {}))),
  ];
}

const state = (topic = 'a') => ({
  atUs: 0,
  owned: [],
  subscription: { topics: [topic], pattern: null },
});
const request = (api, body, topic?) => ({ is: 'request', api, body, ...state(topic) });
const response = (to, body) => ({
  is: 'response',
  request: to,
  body: { errorCode: 0, ...body },
  ...state(),
});

it('a leader whose subscription changed during its join', () => {
  const skips = (topicAtSync) => {
    const metadata = encodeSubscription({
      topics: ['a'],
      userData: null,
      ownedPartitions: [],
      generation: -1,
      rack: null,
    });
    const join = request('JoinGroup', { protocols: [{ metadata }] });
    const sync = request('SyncGroup', { assignments: [{}] }, topicAtSync);
    const synced = response(sync, { assignment: new Uint8Array() });
    return skipsOf(new ClassicConduct({}, () => {}), [join, sync, synced]);
  };
  expect([skips('b'), skips('a')]).toEqual([['subscription-changed-in-join'], []]);
});

it('a KIP-848 member that does not know the name of an assigned topic', () => {
  const skips = (names) => {
    const first = request('ConsumerGroupHeartbeat', { memberEpoch: 0 });
    const assignment = { topicPartitions: [{ topicId: 'id', partitions: [0] }] };
    const assigned = response(first, { memberEpoch: 1, assignment });
    const next = request('ConsumerGroupHeartbeat', { memberEpoch: 1 });
    const conduct = new ConsumerConduct({ stay: {}, topicNames: new Map(names) }, () => {});
    return skipsOf(conduct, [first, assigned, next]);
  };
  expect([skips([]), skips([['id', 'a']])]).toEqual([['topic-name-unknown'], []]);
});

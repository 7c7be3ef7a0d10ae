/** Properties of what producers and consumers see: no loss, no duplicates, and order. */
import { diagnostic, fromLoss, guarantee } from '../property.ts';

export const inconsistentOffsets = guarantee({
  name: 'inconsistent-offsets',
  headline: 'An acknowledgement has the wrong offset',
  sentence: 'a send was acknowledged with an offset that holds a different value',
  risk: 'an acknowledged value is read from a partition that had several leaders',
  appliesWhen: 'acknowledged-stays',
  follows: [...fromLoss, 'duplicate'],
  say: (c: { value: number; partition: string; offset: number; standing: number }) =>
    `value ${c.value} was acknowledged at offset ${c.offset} of ${c.partition}, but that ` +
    `offset holds value ${c.standing}`,
});

export const duplicate = guarantee({
  name: 'duplicate',
  headline: 'A record is duplicated',
  sentence: 'one value was stored at two offsets',
  risk: 'a producer retries a batch that the leader may already have',
  riskMark: 'batch-sent-again',
  appliesWhen: 'idempotence',
  follows: fromLoss,
  say: (c: { value: number; first: string; firstOffset: number; second: string; offset: number }) =>
    `value ${c.value} is at offset ${c.firstOffset} of ${c.first} and at offset ` +
    `${c.offset} of ${c.second}`,
});

type Unread = { value: number; partition: string; offset: number; acks: string; highest: number };

const unread = (c: Unread): string =>
  `offset ${c.offset} of ${c.partition} was acknowledged (acks=${c.acks}) for value ` +
  `${c.value}, which was never read`;

export const lostWrite = guarantee({
  name: 'lost-write',
  headline: 'An acknowledged write is lost',
  sentence: 'an acknowledged value was never read, although later offsets were',
  risk: 'a fault affects a replica of a partition with acknowledged records',
  appliesWhen: 'acknowledged-stays',
  follows: ['acked-not-lost'],
  say: unread,
});

export const unseen = guarantee({
  name: 'unseen',
  dependsOn: 'time',
  headline: 'An acknowledged write is never read',
  sentence: 'an acknowledged value was still unread at the end, after all faults had healed',
  risk: 'a fault affects a replica of a partition with acknowledged records',
  appliesWhen: 'acknowledged-stays',
  follows: fromLoss,
  say: unread,
});

export const failedRead = guarantee({
  name: 'failed-read',
  headline: 'A failed write is read',
  sentence: 'a consumer read a value whose send had definitely failed, or that was never sent',
  risk: 'a send definitely fails',
  appliesWhen: 'always',
  say: (c: { value: number; partition: string; offset: number; sent: boolean }) =>
    `value ${c.value} was read at offset ${c.offset} of ${c.partition}, although ` +
    `${c.sent ? 'its send failed' : 'it was never sent'}`,
});

export const pollSkip = guarantee({
  name: 'poll-skip',
  headline: 'A consumer skips a record',
  sentence: 'consecutive polls of one consumer skipped a record that exists',
  risk: 'a consumer keeps reading a partition after a leader change',
  appliesWhen: 'committed-stays',
  follows: [...fromLoss, 'aborted-read', 'precommitted-read'],
  say: (c: {
    consumer: number;
    partition: string;
    before: number;
    next: number;
    skipped: number;
  }) =>
    `consumer ${c.consumer} read offset ${c.before} of ${c.partition}, then offset ` +
    `${c.next}, and skipped offset ${c.skipped}`,
});

export const nonmonotonicPoll = guarantee({
  name: 'nonmonotonic-poll',
  headline: "A consumer's position moves backward",
  sentence: 'consecutive polls of one consumer returned decreasing offsets',
  risk: 'a consumer keeps reading a partition after a leader change',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: { consumer: number; partition: string; before: number; next: number }) =>
    `consumer ${c.consumer} read offset ${c.before} of ${c.partition}, then offset ${c.next}`,
});

export const nonmonotonicSend = guarantee({
  name: 'nonmonotonic-send',
  headline: "A producer's offsets move backward",
  sentence: "one producer's sends to a partition were acknowledged at decreasing offsets",
  risk: 'a producer has two sends to one partition in flight',
  appliesWhen: 'send-order',
  follows: [...fromLoss, 'record-order'],
  say: (c: {
    producer: number;
    partition: string;
    first: number;
    second: number;
    firstOffset: number;
    secondOffset: number;
  }) =>
    `p${c.producer} sent value ${c.first}, then value ${c.second} to ${c.partition}; they were ` +
    `acknowledged at offsets ${c.firstOffset} and ${c.secondOffset}`,
});

export const recordOrder = guarantee({
  name: 'record-order',
  headline: 'Records are out of order',
  sentence: 'records with the same producer and key were not stored in the order they were sent',
  risk: 'a producer has two sends with the same key in flight',
  appliesWhen: 'idempotence',
  follows: fromLoss,
  say: (c: {
    producer: number;
    partition: string;
    first: number;
    second: number;
    key: string | null;
    offset: number;
  }) =>
    `p${c.producer} sent value ${c.first} before value ${c.second} with key ${c.key}, but ` +
    `${c.partition} has it later, at offset ${c.offset}`,
});

export const consistentRead = guarantee({
  name: 'consistent-read',
  headline: 'A record changed after it was read',
  sentence: 'two reads of the same offset returned different records',
  risk: 'an offset is read a second time',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; offset: number; first: number; later: number }) =>
    `offset ${c.offset} of ${c.partition} held value ${c.first}, later value ${c.later}`,
});

export const readAsSent = guarantee({
  name: 'read-as-sent',
  headline: 'A record differs from what was sent',
  sentence: 'a record was read with a different key, value or headers than it was sent with',
  risk: 'a record is read',
  appliesWhen: 'always',
  say: (c: { value: number; partition: string; offset: number; part: string }) =>
    `value ${c.value} was read at offset ${c.offset} of ${c.partition}, and its ${c.part} ` +
    'differs from what was sent',
});

export const sequenceNumbersInOrder = diagnostic({
  name: 'sequence-numbers-in-order',
  sentence:
    'an idempotent producer skipped sequence numbers, or did not restart at 0 in a new epoch',
  risk: 'a producer sends to a partition with a new epoch',
  appliesWhen: 'always',
  say: (c: {
    machine: string;
    partition: string;
    epoch: number;
    sequence: number;
    expected: number;
  }) =>
    `${c.machine} sent sequence ${c.sequence} to ${c.partition} in epoch ${c.epoch}, but ` +
    `the next sequence is ${c.expected}`,
});

export const deletedDataReturned = guarantee({
  name: 'deleted-data-returned',
  headline: 'A deleted record reappears',
  sentence: 'a record acknowledged in a deleted topic appeared in a new topic of the same name',
  risk: 'a topic with acknowledged records is deleted, recreated and read',
  appliesWhen: 'always',
  say: (c: { value: number; acknowledged: string; found: string; offset: number }) =>
    `value ${c.value} was acknowledged in ${c.acknowledged} and read at offset ${c.offset} of ` +
    `${c.found}, a later topic of that name`,
});

export const ackedNotLost = diagnostic({
  name: 'acked-not-lost',
  headline: 'An acknowledged write is lost',
  sentence: 'at the end, no live replica had an acknowledged record',
  risk: 'a fault affects a replica of a partition with acknowledged records',
  appliesWhen: 'acknowledged-stays',
  say: (c: { partition: string; offset: number; acks: string }) =>
    `offset ${c.offset} of ${c.partition} was acknowledged (acks=${c.acks}) but is on no live replica`,
});

export const batchJudgedBySequence = diagnostic({
  name: 'batch-judged-by-sequence',
  headline: "A leader misreads a producer's batch",
  sentence:
    "a leader appended, acknowledged or rejected a batch against its producer's epoch, sequence or transaction",
  risk: 'a leader responds to a batch of an idempotent producer',
  follows: ['duplicate', 'record-order'],
  say: (
    c: Record<
      'node' | 'producerId' | 'epoch' | 'sequence' | 'knownEpoch' | 'lastSequence',
      number
    > &
      Record<'partition' | 'did', string>,
  ) =>
    `node ${c.node} got sequence ${c.sequence} in epoch ${c.epoch} of producer ${c.producerId} for ` +
    `${c.partition}, and ${c.did}. The producer was ` +
    (c.knownEpoch < 0
      ? 'unknown or expired'
      : `at sequence ${c.lastSequence} in epoch ${c.knownEpoch}`),
});

export const producerExpiresOnTime = diagnostic({
  name: 'producer-expires-on-time',
  dependsOn: 'time',
  sentence: 'a broker did not expire idle producers as producer.id.expiration.ms says',
  risk: 'a broker looks for idle producers',
  say: (c: { node: number; expirationMs: number; did: string }) =>
    `node ${c.node} ${c.did}, and producer.id.expiration.ms is ${c.expirationMs}`,
});

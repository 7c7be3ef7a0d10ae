/** Properties of transactions and their coordinator. */

import { fromLostLog } from '../groups/properties.ts';
import { fromLoss, property } from '../property.ts';

type OfValue = { value: number; partition: string; offset: number; transaction: string };

export const abortedRead = property({
  name: 'aborted-read',
  sentence: 'a consumer read a value from an aborted transaction (G1a)',
  risk: 'a transaction with records is aborted',
  pledge: 'committed-records-only',
  say: (c: OfValue) =>
    `value ${c.value} was read at offset ${c.offset} of ${c.partition}, although its ` +
    `transaction (${c.transaction}) was aborted`,
});

export const precommittedRead = property({
  name: 'precommitted-read',
  // Transactions that read from one another in a circle cannot all have ended before that.
  sentence:
    'a consumer read a value before the commit of its transaction was requested (includes ' +
    'G1c cycles)',
  risk: 'a record of an open transaction is replicated',
  pledge: 'committed-records-only',
  say: (c: OfValue) =>
    `value ${c.value} was read at offset ${c.offset} of ${c.partition}, while its transaction ` +
    `(${c.transaction}) was open`,
});

export const tornTransaction = property({
  name: 'torn-transaction',
  sentence: "only some of a transaction's records were read",
  risk: 'a transaction with records in several partitions ends',
  pledge: 'committed-records-only',
  follows: fromLoss,
  say: (c: { transaction: string; read: number; missing: number }) =>
    `in transaction ${c.transaction}, value ${c.read} was read but value ${c.missing} never was`,
});

export const writeCycle = property({
  name: 'write-cycle',
  sentence:
    "a transaction's records precede those of a transaction that ended before it began (G0)",
  risk: 'two transactions write to one partition, one after the other',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; first: number; second: number; offset: number; later: number }) =>
    `value ${c.second} is at offset ${c.offset} of ${c.partition}, before value ${c.first} ` +
    `at offset ${c.later}, whose transaction ended before the other began`,
});

export const exactlyOnce = property({
  name: 'exactly-once',
  sentence: 'an input record of a transactional pipeline has several results, or none',
  risk: 'a transaction with results fails, or a partition changes owner',
  pledge: 'results-once',
  follows: fromLoss,
  say: (c: { group: string; partition: string; offset: number; results: number }) =>
    `offset ${c.offset} of ${c.partition} has ${c.results} results from group ${c.group}`,
});

export const lastStableOffsetProgresses = property({
  name: 'last-stable-offset-progresses',
  sentence: 'after healing, a hanging transaction blocked read_committed consumers',
  risk: 'a transaction is not ended by its producer',
  pledge: 'committed-stays',
  say: (c: { partition: string; stable: number; end: number }) =>
    `read_committed consumers cannot read past offset ${c.stable} of ${c.partition}, which ` +
    `ends at ${c.end}`,
});

export const stableOffsets = property({
  name: 'stable-offsets',
  sentence: 'an offset was returned as stable while a pending transaction was about to change it',
  risk: 'stable offsets are requested for a partition with a transactional commit',
  say: (c: { group: string; partition: string; told: number; offset: number }) =>
    `group ${c.group} received offset ${c.told} of ${c.partition} as stable while a ` +
    `transaction was committing ${c.offset}`,
});

export const transactionGoesOn = property({
  name: 'transaction-goes-on',
  headline: 'A transaction makes an illegal state transition',
  sentence:
    'a transactional id made an illegal state transition, lost a partition before its ' +
    'markers were written, or had its epoch decrease',
  risk: 'a coordinator loads a transactional id',
  pledge: 'committed-stays',
  follows: fromLostLog,
  say: (c: { transactionalId: string; before: string; now: string }) =>
    `${c.transactionalId} went from ${c.before} to ${c.now}`,
});

export const completeWhenMarked = property({
  name: 'complete-when-marked',
  headline: 'A transaction ends without its marker',
  sentence: 'a coordinator completed a transaction before every partition had a replicated marker',
  risk: 'a transaction with partitions is completed',
  pledge: 'committed-stays',
  follows: fromLostLog,
  say: (c: { transactionalId: string; partition: string; producer: string }) =>
    `${c.transactionalId} is complete, but ${c.partition} has no marker for producer ` +
    `${c.producer}`,
});

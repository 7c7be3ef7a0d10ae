/**
 * What stands in the log of transactions, in Kafka's own formats: the newest record of each
 * transactional id counts, a value of null takes the id away. Written is version 1 of the value.
 */
import { appendTo } from '../../base/collections.ts';
import { readVersioned, versionOf } from '../coordinator/versioned.ts';
import { MalformedError } from '../protocol/malformed.ts';
import { encodeVersioned } from '../protocol/message.ts';
import { transactionLogKey, transactionLogValue } from './schemas.ts';
import {
  statuses,
  type Transaction,
  type TransactionPartition,
  type TransactionStatus,
} from './transaction.ts';

export interface TransactionRecord {
  readonly transactionalId: string;
  readonly value: Transaction | null;
}

export function encodeTransactionRecord({ transactionalId, value }: TransactionRecord) {
  return {
    key: encodeVersioned(transactionLogKey, 0, { transactionalId }),
    value: value === null ? null : encodeVersioned(transactionLogValue, 1, stored(value)),
  };
}

/** Null where it is of a kind that is none of ours. Throws a MalformedError where it is damaged. */
export function decodeTransactionRecord(
  key: Uint8Array,
  value: Uint8Array | null,
): TransactionRecord | null {
  if (versionOf(key) !== 0) return null;
  const { transactionalId } = readVersioned(transactionLogKey, key);
  return { transactionalId, value: value === null ? null : readTransaction(value) };
}

const stored = (transaction: Transaction) => ({
  ...transaction,
  status: statuses.indexOf(transaction.status),
  partitions: byTopic(transaction.partitions),
});

function readTransaction(bytes: Uint8Array): Transaction {
  const value = readVersioned(transactionLogValue, bytes);
  const status: TransactionStatus | undefined = statuses[value.status];
  if (status === undefined) throw new MalformedError(`no status of transactions: ${value.status}`);
  const partitions = (value.partitions ?? []).flatMap(({ topic, partitionIds }) =>
    partitionIds.map((index) => ({ topic, index })),
  );
  return { ...value, status, partitions };
}

/** Topics in the order in which they come first. */
export function byTopic(partitions: readonly TransactionPartition[]) {
  const topics = new Map<string, number[]>();
  for (const { topic, index } of partitions) {
    appendTo(topics, topic, index);
  }
  return Array.from(topics, ([topic, partitionIds]) => ({ topic, partitionIds }));
}

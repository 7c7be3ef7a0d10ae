/** Keys and values of `__transaction_state`, as Kafka's tables for them have it. */
import {
  arrayOf,
  arrayOfStructs,
  defineMessage,
  int8,
  int16,
  int32,
  int64,
  noVersion,
  string,
} from '../protocol/schema.ts';

export const transactionLogKey = defineMessage({
  name: 'TransactionLogKey',
  versions: [0, 0],
  flexibleFrom: noVersion,
  fields: { transactionalId: string() },
});

export const transactionLogValue = defineMessage({
  name: 'TransactionLogValue',
  versions: [0, 1],
  flexibleFrom: 1,
  fields: {
    producerId: int64(),
    previousProducerId: int64({ since: 1, tag: 0, default: -1 }),
    nextProducerId: int64({ since: 1, tag: 1, default: -1 }),
    producerEpoch: int16(),
    timeoutMs: int32(),
    status: int8(),
    partitions: arrayOfStructs(
      { topic: string(), partitionIds: arrayOf(int32()) },
      { nullable: true },
    ),
    lastUpdateMs: int64(),
    startMs: int64(),
    clientVersion: int16({ since: 1, tag: 2, default: 0 }),
    // Ours, far from Kafka's tags; its tools pass over one that they do not know.
    lastProducerEpoch: int16({ since: 1, tag: 100, default: -1 }),
  },
});

/**
 * AddPartitionsToTxn, versions 0–5.
 * - The first partition opens the transaction; one that is in it already is no mistake.
 * - A partition that nobody knows is UNKNOWN_TOPIC_OR_PARTITION, and the others are
 *   OPERATION_NOT_ATTEMPTED then.
 * - A producer id that is not that of the transactional id is INVALID_PRODUCER_ID_MAPPING, an older
 *   epoch PRODUCER_FENCED, before version 2 INVALID_PRODUCER_EPOCH.
 * 4: from brokers, many transactions at once; one may be verified only, and a partition that is not
 * in it is TRANSACTION_ABORTABLE (KIP-890).
 */
import {
  type AddPartitionsToTxnRequest,
  addPartitionsToTxnApi,
} from '../../protocol/apis/24-add-partitions-to-txn.ts';
import { errorCode } from '../../protocol/errors.ts';
import { serve } from '../../rpc/served-api.ts';
import { addPartitions, verifyPartition } from '../../transaction/beginning.ts';
import type { OnAnswer } from '../../transaction/decision.ts';
import type { TransactionPartition } from '../../transaction/transaction.ts';
import type { BrokerContext, BrokerHandler } from '../context.ts';
import { fencedCode } from '../coordination/fenced-code.ts';

type Topics = AddPartitionsToTxnRequest['topics'];
type CodeOf = (partition: TransactionPartition) => number;

const firstFromBrokers = 4;
const firstWithProducerFenced = 2;

const handleAddPartitionsToTxn: BrokerHandler<typeof addPartitionsToTxnApi> = (
  context,
  request,
) => {
  const { body, version } = request;
  if (version < firstFromBrokers) {
    add(context, body, 'producer', (codeOf) => {
      const isKnown = version >= firstWithProducerFenced;
      const resultsByTopic = resultsOf(body.topics, (one) => fencedCode(codeOf(one), isKnown));
      request.respond({ resultsByTopic });
    });
    return;
  }
  const codes: CodeOf[] = [];
  let left = body.transactions.length;
  const answer = (): void => {
    const resultsByTransaction = body.transactions.map(({ topics, transactionalId }, at) => ({
      transactionalId,
      topicResults: resultsOf(topics, codes[at] as CodeOf),
    }));
    request.respond({ resultsByTransaction });
  };
  if (left === 0) answer();
  const told = request.guard((at: number, codeOf: CodeOf) => {
    codes[at] = codeOf;
    left -= 1;
    if (left === 0) answer();
  });
  for (const [at, transaction] of body.transactions.entries()) {
    if (transaction.verifyOnly) told(at, verify(context, transaction));
    else add(context, transaction, 'leader', (codeOf) => told(at, codeOf));
  }
};

type Asked = Pick<
  AddPartitionsToTxnRequest,
  'transactionalId' | 'producerId' | 'producerEpoch' | 'topics'
>;

function add(
  context: BrokerContext,
  asked: Asked,
  by: 'producer' | 'leader',
  done: (codeOf: CodeOf) => void,
): void {
  const { topics, transactionalId } = asked;
  const partitions = partitionsOf(topics);
  const unknown = partitions.filter(({ topic, index }) => {
    return context.image.topicsByName.get(topic)?.partitions[index] === undefined;
  });
  if (transactionalId === '') done(() => errorCode.invalidRequest);
  else if (unknown.length > 0) {
    done(({ topic, index }) =>
      unknown.some((one) => one.topic === topic && one.index === index)
        ? errorCode.unknownTopicOrPartition
        : errorCode.operationNotAttempted,
    );
  } else {
    const shard = context.transactions.shardOf(transactionalId);
    const told: OnAnswer = ({ errorCode: code }) => done(() => code);
    if (typeof shard === 'number') done(() => shard);
    else if (by === 'leader') shard.add(transactionalId, { claim: asked, partitions, done: told });
    else shard.step(transactionalId, addPartitions(asked, partitions, 0), told);
  }
}

/** By what is committed: a change that is under way is answered to whoever asked for it. */
function verify({ transactions }: BrokerContext, asked: Asked): CodeOf {
  const shard = transactions.shardOf(asked.transactionalId);
  if (typeof shard === 'number') return () => shard;
  const current = shard.transaction(asked.transactionalId);
  return (partition) => verifyPartition(asked, partition, current);
}

const partitionsOf = (topics: Topics): TransactionPartition[] =>
  topics.flatMap(({ name: topic, partitions }) => partitions.map((index) => ({ topic, index })));

const resultsOf = (topics: Topics, codeOf: CodeOf) =>
  topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((index) => ({
      partitionIndex: index,
      partitionErrorCode: codeOf({ topic: name, index }),
    })),
  }));

export const servedAddPartitionsToTxn = serve(
  addPartitionsToTxnApi,
  [0, 5],
  handleAddPartitionsToTxn,
);

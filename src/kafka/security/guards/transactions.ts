/** The rights to get a producer id and to run and inspect transactions. */

import { isInternalTopic } from '../../metadata/internal-topics.ts';
import { initProducerIdApi } from '../../protocol/apis/22-init-producer-id.ts';
import { addPartitionsToTxnApi } from '../../protocol/apis/24-add-partitions-to-txn.ts';
import { addOffsetsToTxnApi } from '../../protocol/apis/25-add-offsets-to-txn.ts';
import { endTxnApi } from '../../protocol/apis/26-end-txn.ts';
import { writeTxnMarkersApi } from '../../protocol/apis/27-write-txn-markers.ts';
import { txnOffsetCommitApi } from '../../protocol/apis/28-txn-offset-commit.ts';
import { describeTransactionsApi } from '../../protocol/apis/65-describe-transactions.ts';
import { listTransactionsApi } from '../../protocol/apis/66-list-transactions.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { Api } from '../../protocol/schema.ts';
import { clusterName } from '../acl/model.ts';
import { onGroup } from './groups.ts';
import {
  denial,
  each,
  filtering,
  type Guard,
  type GuardRow,
  guarded,
  onCluster,
  topicDenial,
  whole,
} from './guard.ts';

const onTransaction = <A extends Api<{ readonly transactionalId: string }>>(): Guard<A> =>
  whole<A>(({ transactionalId }, context) =>
    denial(context, 'write', 'transactionalId', transactionalId),
  );

/** From version 4 on, only brokers send it. Below, one denied topic stops all partitions. */
const addPartitions: Guard<typeof addPartitionsToTxnApi> = (request, context) => {
  type Add = typeof addPartitionsToTxnApi;
  if (request.version >= 4) return onCluster<Add>('clusterAction')(request, context);
  if (onTransaction<Add>()(request, context) === null) return null;
  const { topics } = request.body;
  const isAllowed = topics.map(
    ({ name }) => !isInternalTopic(name) && context.access.demand('write', 'topic', name),
  );
  if (!isAllowed.includes(false)) return request;
  const resultsByTopic = topics.map(({ name, partitions }, i) => ({
    name,
    resultsByPartition: partitions.map((partitionIndex) => ({
      partitionIndex,
      partitionErrorCode: isAllowed[i]
        ? errorCode.operationNotAttempted
        : errorCode.topicAuthorizationFailed,
    })),
  }));
  request.respond({ resultsByTopic });
  return null;
};

export const transactionGuards: readonly GuardRow[] = [
  guarded(
    initProducerIdApi,
    whole(({ transactionalId }, context) => {
      if (transactionalId !== null)
        return denial(context, 'write', 'transactionalId', transactionalId);
      return context.access.allowsAny('write', 'topic')
        ? errorCode.none
        : denial(context, 'idempotentWrite', 'cluster');
    }),
  ),
  guarded(addPartitionsToTxnApi, addPartitions),
  guarded(addOffsetsToTxnApi, onTransaction(), onGroup('read')),
  guarded(endTxnApi, onTransaction()),
  guarded(
    txnOffsetCommitApi,
    onTransaction(),
    onGroup('read'),
    each('topics', 'topics', ({ name, topicId }, context, { version }) =>
      topicDenial(context, 'read', name, version >= 6 ? topicId : null),
    ),
  ),
  guarded(
    writeTxnMarkersApi,
    whole((_, context) =>
      context.access.allows('alter', 'cluster', clusterName)
        ? errorCode.none
        : denial(context, 'clusterAction', 'cluster'),
    ),
  ),
  guarded(
    describeTransactionsApi,
    each('transactionalIds', 'transactionStates', (id, context) =>
      denial(context, 'describe', 'transactionalId', id),
    ),
    filtering((response, { access }) => ({
      ...response,
      transactionStates: response.transactionStates.map((state) => ({
        ...state,
        topics: state.topics.filter(({ topic }) => access.allows('describe', 'topic', topic)),
      })),
    })),
  ),
  guarded(
    listTransactionsApi,
    filtering((response, { access }) => ({
      ...response,
      transactionStates: response.transactionStates.filter(({ transactionalId }) =>
        access.allows('describe', 'transactionalId', transactionalId),
      ),
    })),
  ),
];

import { produceApi } from '../../../../src/kafka/protocol/apis/00-produce.ts';
import { offsetCommitApi } from '../../../../src/kafka/protocol/apis/08-offset-commit.ts';
import { offsetFetchApi } from '../../../../src/kafka/protocol/apis/09-offset-fetch.ts';
import { findCoordinatorApi } from '../../../../src/kafka/protocol/apis/10-find-coordinator.ts';
import { addPartitionsToTxnApi } from '../../../../src/kafka/protocol/apis/24-add-partitions-to-txn.ts';
import { txnOffsetCommitApi } from '../../../../src/kafka/protocol/apis/28-txn-offset-commit.ts';
import type { Request } from '../../../../src/kafka/rpc/contract.ts';
import { isRequestOf } from '../../../../src/kafka/rpc/request.ts';
import type { FakeCluster } from '../fake-cluster.ts';

/** Answers with this code, in the place that the request's API has for it. */
export function answerWith(cluster: FakeCluster, request: Request, errorCode: number): void {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, errorCode }] }];
  if (isRequestOf(request, produceApi)) cluster.refuse(request, errorCode);
  else if (isRequestOf(request, offsetCommitApi)) request.respond({ topics });
  else if (isRequestOf(request, txnOffsetCommitApi)) request.respond({ topics });
  else if (isRequestOf(request, offsetFetchApi)) {
    request.respond({ groups: [{ groupId: 'g', topics: [], errorCode }] });
  } else if (isRequestOf(request, findCoordinatorApi)) {
    const where = { nodeId: 0, host: 'b0', port: 9092, errorCode, errorMessage: null };
    request.respond({ ...where, coordinators: [{ key: 'g', ...where }] });
  } else if (isRequestOf(request, addPartitionsToTxnApi)) {
    const resultsByPartition = [{ partitionIndex: 0, partitionErrorCode: errorCode }];
    request.respond({ resultsByTopic: [{ name: 't', resultsByPartition }] });
  } else request.respond({ errorCode, producerEpoch: -1 });
}

/**
 * DescribeCluster, versions 0–2.
 * - Lists live brokers; the controller named is any of them (see Metadata).
 * - Authorized operations, where asked for, are all there are; the API's guard narrows them.
 * - The controller listener lists the voters and the leader of the quorum instead.
 * - The endpoint type of the other listener is MISMATCHED_ENDPOINT_TYPE, and an unknown one is
 *   UNSUPPORTED_ENDPOINT_TYPE. Version 0 has neither code, and gets INVALID_REQUEST.
 * 1: endpoint type (KIP-919); 2: fenced brokers on demand (KIP-1073).
 */
import { describeClusterApi } from '../../protocol/apis/60-describe-cluster.ts';
import { errorCode, errorName } from '../../protocol/errors.ts';
import type { QuorumDoor } from '../../raft/requests-in.ts';
import type { Request } from '../../rpc/contract.ts';
import { serve } from '../../rpc/served-api.ts';
import type { BrokerHandler } from '../context.ts';
import {
  anyLiveBroker,
  clusterOperations,
  endpointOf,
  liveBrokers,
  operationsUntold,
} from '../topic-view.ts';

const brokersEndpoint = 1;
const controllersEndpoint = 2;

function rejectsOtherThan(served: number, request: Request<typeof describeClusterApi>): boolean {
  const { endpointType } = request.body;
  if (endpointType === served) return false;
  const isKnown = endpointType === brokersEndpoint || endpointType === controllersEndpoint;
  const ofType = isKnown ? errorCode.mismatchedEndpointType : errorCode.unsupportedEndpointType;
  const code = request.version === 0 ? errorCode.invalidRequest : ofType;
  request.respond({ errorCode: code, errorMessage: errorName(code), clusterId: '', brokers: [] });
  return true;
}

const handleDescribeCluster: BrokerHandler<typeof describeClusterApi> = (context, request) => {
  const { includeFencedBrokers, includeClusterAuthorizedOperations } = request.body;
  const { image, config } = context;
  if (rejectsOtherThan(brokersEndpoint, request)) return;
  const brokers = includeFencedBrokers ? [...image.brokers.values()] : liveBrokers(image);
  request.respond({
    throttleTimeMs: 0,
    errorCode: errorCode.none,
    clusterId: config.clusterId,
    controllerId: anyLiveBroker(context),
    brokers: brokers.flatMap((broker) => {
      const endpoint = endpointOf(broker, request.session);
      return endpoint ? { ...endpoint, brokerId: broker.id, isFenced: broker.fenced } : [];
    }),
    clusterAuthorizedOperations: includeClusterAuthorizedOperations
      ? clusterOperations
      : operationsUntold,
  });
};

export const servedDescribeCluster = serve(describeClusterApi, [0, 2], handleDescribeCluster);

export const servedDescribeControllers = serve(
  describeClusterApi,
  [0, 2],
  ({ config, controllers, leaderId }: QuorumDoor, request) => {
    if (rejectsOtherThan(controllersEndpoint, request)) return;
    request.respond({
      errorCode: errorCode.none,
      endpointType: controllersEndpoint,
      clusterId: config.clusterId,
      controllerId: controllers.some(({ nodeId }) => nodeId === leaderId) ? leaderId : -1,
      brokers: controllers.map(({ nodeId, host, port }) => ({ brokerId: nodeId, host, port })),
      clusterAuthorizedOperations: request.body.includeClusterAuthorizedOperations
        ? clusterOperations
        : operationsUntold,
    });
  },
);

/** The rights to manage topics, settings and the cluster. */

import { zeroUuid } from '../../../base/ids.ts';
import { configResource } from '../../metadata/config-def.ts';
import { createTopicsApi } from '../../protocol/apis/19-create-topics.ts';
import { deleteTopicsApi } from '../../protocol/apis/20-delete-topics.ts';
import { describeAclsApi } from '../../protocol/apis/29-describe-acls.ts';
import { createAclsApi } from '../../protocol/apis/30-create-acls.ts';
import { deleteAclsApi } from '../../protocol/apis/31-delete-acls.ts';
import { describeConfigsApi } from '../../protocol/apis/32-describe-configs.ts';
import { alterConfigsApi } from '../../protocol/apis/33-alter-configs.ts';
import { alterReplicaLogDirsApi } from '../../protocol/apis/34-alter-replica-log-dirs.ts';
import { describeLogDirsApi } from '../../protocol/apis/35-describe-log-dirs.ts';
import { createPartitionsApi } from '../../protocol/apis/37-create-partitions.ts';
import { electLeadersApi } from '../../protocol/apis/43-elect-leaders.ts';
import { incrementalAlterConfigsApi } from '../../protocol/apis/44-incremental-alter-configs.ts';
import { alterPartitionReassignmentsApi } from '../../protocol/apis/45-alter-partition-reassignments.ts';
import { listPartitionReassignmentsApi } from '../../protocol/apis/46-list-partition-reassignments.ts';
import { describeClientQuotasApi } from '../../protocol/apis/48-describe-client-quotas.ts';
import { alterClientQuotasApi } from '../../protocol/apis/49-alter-client-quotas.ts';
import { describeUserScramCredentialsApi } from '../../protocol/apis/50-describe-user-scram-credentials.ts';
import { alterUserScramCredentialsApi } from '../../protocol/apis/51-alter-user-scram-credentials.ts';
import { describeQuorumApi } from '../../protocol/apis/55-describe-quorum.ts';
import { updateFeaturesApi } from '../../protocol/apis/57-update-features.ts';
import { describeClusterApi } from '../../protocol/apis/60-describe-cluster.ts';
import { unregisterBrokerApi } from '../../protocol/apis/64-unregister-broker.ts';
import { listConfigResourcesApi } from '../../protocol/apis/74-list-config-resources.ts';
import { addRaftVoterApi } from '../../protocol/apis/80-add-raft-voter.ts';
import { removeRaftVoterApi } from '../../protocol/apis/81-remove-raft-voter.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { Api } from '../../protocol/schema.ts';
import { clusterName, type Operation } from '../acl/model.ts';
import {
  authorizedOperations,
  denial,
  each,
  filtering,
  type GuardContext,
  type GuardRow,
  guarded,
  onCluster,
  topicDenial,
} from './guard.ts';
import { mayCreate } from './records.ts';

interface ConfigResource {
  readonly resourceType: number;
  readonly resourceName: string;
}

const onConfigs =
  (operation: Operation) =>
  ({ resourceType, resourceName }: ConfigResource, context: GuardContext): number => {
    if (resourceType === configResource.topic)
      return denial(context, operation, 'topic', resourceName);
    if (resourceType === configResource.group)
      return denial(context, operation, 'group', resourceName);
    return denial(context, operation, 'cluster');
  };

/** Who may create a topic does not learn its settings by that. */
const createdTopics = filtering<typeof createTopicsApi>((response, { access }) => ({
  ...response,
  topics: response.topics.map((topic) => {
    const { name, topicId, errorCode: code } = topic;
    if (code !== errorCode.none || access.allows('describeConfigs', 'topic', name)) return topic;
    const topicConfigErrorCode = errorCode.topicAuthorizationFailed;
    return { name, topicId, errorCode: code, topicConfigErrorCode, configs: [] };
  }),
}));

function deletion(name: string | null, id: string, context: GuardContext): number {
  if (context.access.allows('delete', 'cluster', clusterName)) return errorCode.none;
  if (name === null)
    return id === zeroUuid ? errorCode.none : topicDenial(context, 'delete', '', id);
  const code = denial(context, 'describe', 'topic', name);
  if (code !== errorCode.none || context.access.allows('delete', 'topic', name)) return code;
  return context.image.topicsByName.has(name)
    ? denial(context, 'delete', 'topic', name)
    : errorCode.unknownTopicOrPartition;
}

/** A denied id is shown with its name to those who may describe the topic. */
const deletedNames = filtering<typeof deleteTopicsApi>((response, { access, image }) => ({
  ...response,
  responses: response.responses.map((result) => {
    const name = result.name ?? image.topicsById.get(result.topicId ?? zeroUuid)?.name;
    return name && access.allows('describe', 'topic', name) ? { ...result, name } : result;
  }),
}));

const needing = (operation: Operation, apis: readonly Api[]): GuardRow[] =>
  apis.map((api) => guarded(api, onCluster(operation)));

export const adminGuards: readonly GuardRow[] = [
  guarded(
    createTopicsApi,
    each('topics', 'topics', ({ name }, context) =>
      mayCreate(context, name) ? errorCode.none : errorCode.topicAuthorizationFailed,
    ),
    createdTopics,
  ),
  guarded(
    deleteTopicsApi,
    deletedNames,
    each('topics', 'responses', ({ name, topicId }, context) => deletion(name, topicId, context)),
    each('topicNames', 'responses', (name, context) => deletion(name, zeroUuid, context)),
  ),
  guarded(
    createPartitionsApi,
    each('topics', 'results', ({ name }, context) => denial(context, 'alter', 'topic', name)),
  ),
  guarded(describeConfigsApi, each('resources', 'results', onConfigs('describeConfigs'))),
  guarded(alterConfigsApi, each('resources', 'responses', onConfigs('alterConfigs'))),
  guarded(incrementalAlterConfigsApi, each('resources', 'responses', onConfigs('alterConfigs'))),
  guarded(
    describeClusterApi,
    (request, context) =>
      request.session.listener === 'controller'
        ? onCluster<typeof describeClusterApi>('alter')(request, context)
        : request,
    filtering((response, context) => ({
      ...response,
      clusterAuthorizedOperations: authorizedOperations(
        context,
        response.clusterAuthorizedOperations,
        'cluster',
      ),
    })),
  ),
  ...needing('describe', [
    describeAclsApi,
    describeLogDirsApi,
    listPartitionReassignmentsApi,
    describeUserScramCredentialsApi,
    describeQuorumApi,
  ]),
  ...needing('describeConfigs', [describeClientQuotasApi, listConfigResourcesApi]),
  ...needing('alterConfigs', [alterClientQuotasApi]),
  ...needing('alter', [
    createAclsApi,
    deleteAclsApi,
    alterReplicaLogDirsApi,
    electLeadersApi,
    alterPartitionReassignmentsApi,
    alterUserScramCredentialsApi,
    updateFeaturesApi,
    unregisterBrokerApi,
    addRaftVoterApi,
    removeRaftVoterApi,
  ]),
];

/** The rights to write, read and delete records, and to learn where they are. */

import { zeroUuid } from '../../../base/ids.ts';
import { produceApi } from '../../protocol/apis/00-produce.ts';
import { fetchApi } from '../../protocol/apis/01-fetch.ts';
import { listOffsetsApi } from '../../protocol/apis/02-list-offsets.ts';
import { metadataApi } from '../../protocol/apis/03-metadata.ts';
import { deleteRecordsApi } from '../../protocol/apis/21-delete-records.ts';
import { offsetForLeaderEpochApi } from '../../protocol/apis/23-offset-for-leader-epoch.ts';
import { describeProducersApi } from '../../protocol/apis/61-describe-producers.ts';
import { describeTopicPartitionsApi } from '../../protocol/apis/75-describe-topic-partitions.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { RequestOf, ResponseInput } from '../../protocol/schema.ts';
import { isTransactional } from '../../records/batch.ts';
import { clusterName } from '../acl/model.ts';
import {
  amended,
  authorizedOperations,
  denial,
  each,
  type Guard,
  type GuardContext,
  type GuardRow,
  guarded,
  onCluster,
  topicDenial,
  whole,
} from './guard.ts';

type Produce = RequestOf<typeof produceApi>;

const hasTransactionalBatch = ({ topicData }: Produce): boolean =>
  topicData.some(({ partitionData }) =>
    partitionData.some(({ records }) => records !== null && isTransactional(records)),
  );

/** A topic that may not be described is hidden, whether it exists or not. */
const metadata: Guard<typeof metadataApi> = (request, context) => {
  const { access, image } = context;
  const { body, version } = request;
  const isAll = body.topics === null || (version === 0 && body.topics.length === 0);
  const creates = body.allowAutoTopicCreation && context.autoCreatesTopics;
  const hidden: ResponseInput<typeof metadataApi>['topics'][number][] = [];
  const topics = body.topics?.filter(({ name, topicId }) => {
    const known = topicId === zeroUuid ? name : image.topicsById.get(topicId)?.name;
    if (known === undefined || known === null) return true;
    const isAllowed =
      access.demand('describe', 'topic', known) &&
      (!creates || image.topicsByName.has(known) || mayCreate(context, known));
    const shown = topicId === zeroUuid ? known : version >= 12 ? null : '';
    const code = errorCode.topicAuthorizationFailed;
    if (!isAllowed) hidden.push({ errorCode: code, name: shown, topicId, partitions: [] });
    return isAllowed;
  });
  // In version 0 an empty list means all topics.
  const isEmptied = !isAll && topics?.length === 0;
  return amended(
    request,
    (response) => ({
      ...response,
      clusterAuthorizedOperations: authorizedOperations(
        context,
        response.clusterAuthorizedOperations,
        'cluster',
      ),
      topics: (isEmptied ? [] : response.topics)
        .filter(({ name }) => !isAll || access.allows('describe', 'topic', name ?? ''))
        .map((topic) => withOperations(topic, context))
        .concat(hidden),
    }),
    { ...body, topics: topics ?? null },
  );
};

export const mayCreate = ({ access }: GuardContext, topic: string): boolean =>
  access.allows('create', 'cluster', clusterName) || access.demand('create', 'topic', topic);

interface Described {
  readonly name: string | null;
  readonly topicAuthorizedOperations?: number | undefined;
}

const withOperations = <T extends Described>(topic: T, context: GuardContext): T => ({
  ...topic,
  topicAuthorizedOperations: authorizedOperations(
    context,
    topic.topicAuthorizedOperations,
    'topic',
    topic.name ?? '',
  ),
});

/** Names the visible topics in place of all, so that the cursor reveals no other. */
const topicPartitions: Guard<typeof describeTopicPartitionsApi> = (request, context) => {
  const { access, image } = context;
  const { cursor, topics: named } = request.body;
  const all = [...image.topicsByName.keys()].filter((name) =>
    access.allows('describe', 'topic', name),
  );
  const asked = named.length === 0 ? all : [...new Set(named.map(({ name }) => name))];
  const names = asked.filter((name) => name >= (cursor?.topicName ?? '')).sort();
  const denied = new Set(names.filter((name) => !access.demand('describe', 'topic', name)));
  const topics = names.filter((name) => !denied.has(name)).map((name) => ({ name }));
  const errors = [...denied].map((name) => ({
    errorCode: errorCode.topicAuthorizationFailed,
    name,
    topicId: zeroUuid,
    partitions: [],
  }));
  if (topics.length === 0) {
    request.respond({ topics: errors });
    return null;
  }
  const from = cursor?.topicName === topics[0]?.name ? cursor : null;
  return amended(
    request,
    (response) => ({
      ...response,
      topics: [...response.topics.map((topic) => withOperations(topic, context)), ...errors],
    }),
    { ...request.body, topics, cursor: from },
  );
};

export const recordGuards: readonly GuardRow[] = [
  guarded(
    produceApi,
    whole((body, context) =>
      body.transactionalId !== null && hasTransactionalBatch(body)
        ? denial(context, 'write', 'transactionalId', body.transactionalId)
        : errorCode.none,
    ),
    each('topicData', 'responses', ({ name, topicId }, context, { version }) =>
      topicDenial(context, 'write', name, version >= 13 ? topicId : null),
    ),
  ),
  // The handler authorizes each partition, because a fetch session adds some to the request.
  guarded(fetchApi, (request, context) =>
    request.session.listener === 'controller'
      ? onCluster<typeof fetchApi>('clusterAction')(request, context)
      : request,
  ),
  guarded(
    listOffsetsApi,
    each('topics', 'topics', ({ name }, context) => denial(context, 'describe', 'topic', name)),
  ),
  guarded(metadataApi, metadata),
  guarded(describeTopicPartitionsApi, topicPartitions),
  guarded(
    deleteRecordsApi,
    each('topics', 'topics', ({ name }, context) => denial(context, 'delete', 'topic', name)),
  ),
  guarded(
    offsetForLeaderEpochApi,
    each('topics', 'topics', ({ topic }, context) =>
      context.access.allows('clusterAction', 'cluster', clusterName)
        ? errorCode.none
        : denial(context, 'describe', 'topic', topic),
    ),
  ),
  guarded(
    describeProducersApi,
    each('topics', 'topics', ({ name }, context) => denial(context, 'read', 'topic', name)),
  ),
];

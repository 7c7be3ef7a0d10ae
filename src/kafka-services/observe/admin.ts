/**
 * Records the changes to topics and settings that services request. The checks of the cluster must
 * know them, or they would blame the brokers for a topic or a deletion that nobody asked for.
 */
import { zeroUuid } from '../../base/ids.ts';
import type { MetadataRequest } from '../../kafka/protocol/apis/03-metadata.ts';
import type { CreateTopicsRequest } from '../../kafka/protocol/apis/19-create-topics.ts';
import type { DeleteTopicsRequest } from '../../kafka/protocol/apis/20-delete-topics.ts';
import type { DeleteRecordsRequest } from '../../kafka/protocol/apis/21-delete-records.ts';
import type { AlterConfigsRequest } from '../../kafka/protocol/apis/33-alter-configs.ts';
import type { CreatePartitionsRequest } from '../../kafka/protocol/apis/37-create-partitions.ts';
import type { AlterPartitionReassignmentsRequest } from '../../kafka/protocol/apis/45-alter-partition-reassignments.ts';
import type { Guarantees, TopicGuarantees } from '../../kafka-suite/config/guarantees.ts';
import type { Change } from '../../kafka-suite/history/operations.ts';
import type { ClusterView } from '../../kafka-suite/model/cluster-view.ts';
import { loadMachine } from '../load/load.ts';
import type { ClientRequest, Recorder, RequestHandlers } from './recorder.ts';

export interface AdminOptions {
  readonly view: ClusterView;
  /** Weakened when a service changes a setting that they rest on. */
  readonly guarantees: Guarantees;
  /** The brokers' `num.partitions` and `auto.create.topics.enable`. */
  readonly numPartitions: number;
  readonly autoCreateTopicsEnable: boolean;
}

type Configs = readonly { readonly name: string; readonly value: string | null }[];
const configsOf = (configs: Configs): Record<string, string | null> =>
  Object.fromEntries(configs.map(({ name, value }) => [name, value]));

const topicResource = 2;

/** `replaced`: the topics that lose every setting that the request does not list. */
function configChanges(
  { resources }: AlterConfigsRequest,
  replaced: Guarantees['initial'],
): Change[] {
  return resources.map(({ resourceType, resourceName: name, configs }) => {
    const resource = resourceType === topicResource ? 'topic' : 'broker';
    const before = replaced.find((topic) => topic.name === name)?.configs ?? {};
    const removed = Object.keys(before).map((one) => ({ name: one, value: null }));
    return { does: 'configure', resource, name, configs: configsOf([...removed, ...configs]) };
  });
}

/** The topics that services have asked to create. A default replication factor counts as 1. */
export type RequestedTopics = Map<string, { partitions: number; replicationFactor: number }>;

export function observeAdmin(
  recorder: Recorder,
  options: AdminOptions,
  requested: RequestedTopics,
): RequestHandlers {
  const { view, guarantees, numPartitions } = options;
  const idOf = (topic: string): string | undefined => view.partitions.get(`${topic}-0`)?.topicId;
  const recording =
    <Body>(changesOf: (body: Body) => Change[]) =>
    ({ body, origin, service }: ClientRequest<Body>): void => {
      const isOwn = service !== undefined || origin.machine === loadMachine;
      if (!isOwn || (body as { validateOnly?: boolean }).validateOnly) return;
      for (const change of changesOf(body)) {
        recorder.add({ is: 'admin', ...origin, change });
        weaken(guarantees, change);
      }
    };
  const onRequest = {
    Metadata: recording(({ topics, allowAutoTopicCreation }: MetadataRequest) =>
      (options.autoCreateTopicsEnable && allowAutoTopicCreation ? (topics ?? []) : [])
        .filter(({ name }) => name && idOf(name) === undefined)
        .map(({ name }) => ({
          does: 'create',
          topic: name!,
          partitions: numPartitions,
          configs: {},
        })),
    ),
    CreateTopics: recording(({ topics }: CreateTopicsRequest) =>
      topics.map(
        ({ name: topic, numPartitions: count, replicationFactor, assignments, configs }) => {
          const partitions = count > 0 ? count : assignments.length || numPartitions;
          requested.set(topic, { partitions, replicationFactor: Math.max(1, replicationFactor) });
          const set = configsOf(configs.filter(({ value }) => value !== null));
          return { does: 'create', topic, partitions, configs: set as Record<string, string> };
        },
      ),
    ),
    DeleteTopics: recording(({ topics, topicNames }: DeleteTopicsRequest) =>
      [
        ...(topics ?? []).map(({ name, topicId }) => name ?? recorder.topicOf({ topicId })),
        ...(topicNames ?? []),
      ].map((topic) => ({ does: 'delete', topic, topicId: idOf(topic) ?? zeroUuid })),
    ),
    CreatePartitions: recording(({ topics }: CreatePartitionsRequest) =>
      topics.map(({ name: topic, count: partitions }) => ({ does: 'grow', topic, partitions })),
    ),
    DeleteRecords: recording(({ topics }: DeleteRecordsRequest) =>
      topics.flatMap(({ name: topic, partitions }) =>
        partitions.map(({ partitionIndex: partition, offset }): Change => {
          return { does: 'delete-records', topic, partition, below: offset < 0 ? null : offset };
        }),
      ),
    ),
    AlterPartitionReassignments: recording(({ topics }: AlterPartitionReassignmentsRequest) =>
      topics.flatMap(({ name: topic, partitions }) =>
        partitions.map(({ partitionIndex: partition, replicas }): Change => {
          return { does: 'reassign', topic, partition, replicas };
        }),
      ),
    ),
    AlterConfigs: recording((body: AlterConfigsRequest) => configChanges(body, guarantees.initial)),
    IncrementalAlterConfigs: recording((body: AlterConfigsRequest) => configChanges(body, [])),
  };
  return { onRequest };
}

/** From now on, a topic is guaranteed only what it has under both the old and the new settings. */
function weaken({ topics }: Guarantees, change: Change): void {
  if (change.does !== 'configure' && change.does !== 'create') return;
  const changes = (pattern: RegExp): boolean =>
    Object.keys(change.configs).some((name) => pattern.test(name));
  const isUnclean = change.configs['unclean.leader.election.enable'] === 'true';
  const mutable = topics as Map<string, TopicGuarantees>;
  if (change.does === 'create') {
    // Creating a topic of the scenario again changes nothing.
    const unknown = { topic: change.topic, copies: 1, spares: 0, flushed: false, keepsAll: false };
    if (isUnclean && !topics.has(change.topic))
      mutable.set(change.topic, { ...unknown, cleanElections: false });
    return;
  }
  for (const [name, before] of topics) {
    if (change.resource === 'topic' && change.name !== name) continue;
    mutable.set(name, {
      ...before,
      keepsAll: before.keepsAll && !changes(/retention\./),
      isCompacted: before.isCompacted === true || changes(/cleanup\.policy/),
      flushed: before.flushed && !changes(/flush\./),
      cleanElections: before.cleanElections && !isUnclean,
    });
  }
}

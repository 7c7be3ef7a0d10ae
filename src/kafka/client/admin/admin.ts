/**
 * Topics and cluster, as promises. Each call repeats what may be repeated until its time is up. A
 * call rejects with a ClientError for the first thing that did not work; its `outcome` says whether
 * it may have happened.
 */
import type { LeaderEpoch, NodeId, Offset, Uuid, WallMs } from '../../../base/ids.ts';
import { zeroUuid } from '../../../base/ids.ts';
import type { Address } from '../../../host/network.ts';
import { type MetadataResponse, metadataApi } from '../../protocol/apis/03-metadata.ts';
import { createTopicsApi } from '../../protocol/apis/19-create-topics.ts';
import { deleteTopicsApi } from '../../protocol/apis/20-delete-topics.ts';
import { deleteRecordsApi } from '../../protocol/apis/21-delete-records.ts';
import { describeConfigsApi } from '../../protocol/apis/32-describe-configs.ts';
import { createPartitionsApi } from '../../protocol/apis/37-create-partitions.ts';
import { electLeadersApi } from '../../protocol/apis/43-elect-leaders.ts';
import { incrementalAlterConfigsApi } from '../../protocol/apis/44-incremental-alter-configs.ts';
import { describeClusterApi } from '../../protocol/apis/60-describe-cluster.ts';
import { describeTopicPartitionsApi } from '../../protocol/apis/75-describe-topic-partitions.ts';
import { errorCode, isRetriable } from '../../protocol/errors.ts';
import type { ClientParts } from '../client-parts.ts';
import { type Endpoint, endpointOf } from '../connect/connection-pool.ts';
import { timestampOf } from '../consume/consumer-position.ts';
import type { LogTarget } from '../consume/consumer-types.ts';
import { listOffsets, type OffsetAnswer, type OffsetQuery } from '../consume/offset-queries.ts';
import { ClientError } from '../errors.ts';
import type { PartitionInfo } from '../metadata/metadata-cache.ts';
import { AdminCall } from './admin-call.ts';
import { listConfigResources } from './config-resources.ts';
import { eachNamed } from './each-named.ts';
import { describeFeatures, type Feature, type FeatureChange, updateFeature } from './features.ts';
import {
  describeLogDirectories,
  type LogDirectoryDescription,
  moveReplica,
} from './log-directories.ts';
import {
  addVoter,
  describeQuorum,
  type NewVoter,
  type QuorumDescription,
  removeVoter,
  type VoterKey,
} from './quorum.ts';
import {
  alterReassignments,
  listReassignments,
  type Reassignment,
  type WantedReplicas,
} from './reassignments.ts';
import { unregisterBroker } from './unregister-broker.ts';

export interface NewTopic {
  readonly name: string;
  /** −1, the default, takes the cluster's default; likewise for the factor. */
  readonly partitions?: number;
  readonly replicationFactor?: number;
  /** Partition to brokers, the preferred leader first; in place of the two above. */
  readonly assignments?: readonly (readonly NodeId[])[];
  readonly configs?: Readonly<Record<string, string>>;
}

export interface AdminOptions {
  readonly timeoutMs?: number;
  /**
   * An attempt got no answer: it may have been carried out, or may yet be, also after the call has
   * ended well.
   */
  readonly onDoubt?: () => void;
  /** Asks this broker and no other, where any will do otherwise. */
  readonly from?: Address;
}

/** A topic's settings by its name, a broker's by its id; those of all brokers by an empty name. */
export interface ConfigResource {
  readonly type: 'topic' | 'broker' | 'group';
  readonly name: string;
}

export interface TopicDescription {
  readonly name: string;
  readonly id: Uuid;
  readonly isInternal: boolean;
  readonly partitions: readonly PartitionInfo[];
}

export interface ClusterDescription {
  readonly clusterId: string;
  readonly controllerId: NodeId;
  readonly brokers: readonly {
    readonly nodeId: NodeId;
    readonly host: string;
    readonly port: number;
    readonly rack: string | null;
  }[];
}

export interface OffsetOf {
  readonly topic: string;
  readonly partition: number;
  /** −1: no record is so young. */
  readonly offset: Offset;
  readonly timestamp: WallMs;
  readonly leaderEpoch: LeaderEpoch;
}

export interface ConfigEntry {
  readonly name: string;
  readonly value: string | null;
  readonly isDefault: boolean;
  /** It was set for this very resource: this topic, this broker, all brokers. */
  readonly isOwn: boolean;
  readonly readOnly: boolean;
}

const defaultTimeoutMs = 60_000;
/** A replica that is away for longer is waited for by the next attempt. */
const deletionMs = 5_000;
const defaultConfigSource = 5;
const resourceTypes = { topic: 2, broker: 4, group: 32 } as const;

export class Admin {
  readonly #client: ClientParts;

  constructor(client: ClientParts) {
    this.#client = client;
  }

  createTopics(topics: readonly NewTopic[], options: AdminOptions = {}): Promise<void> {
    const call = this.#call('creating topics', options);
    const doneBefore = errorCode.topicAlreadyExists;
    return eachNamed(call, topics, 'topic', doneBefore, async (remaining) => {
      const body = { topics: remaining.map(creatable), timeoutMs: call.leftMs };
      return (await call.ask(createTopicsApi, body)).response?.topics ?? null;
    });
  }

  deleteTopics(names: readonly string[], options: AdminOptions = {}): Promise<void> {
    const call = this.#call('deleting topics', options);
    const doneBefore = errorCode.unknownTopicOrPartition;
    const topics = names.map((name) => ({ name, topicId: zeroUuid }));
    return eachNamed(call, topics, 'topic', doneBefore, async (remaining) => {
      const topicNames = remaining.map(({ name }) => name);
      const body = { topics: remaining, topicNames, timeoutMs: call.leftMs };
      return (await call.ask(deleteTopicsApi, body)).response?.responses ?? null;
    });
  }

  /** Deletes a topic by id, so that a newer topic of the same name is not affected. */
  deleteTopicById(id: Uuid, options: AdminOptions = {}): Promise<void> {
    const call = this.#call('deleting a topic', options);
    const topics = [{ name: null, topicId: id }];
    return eachNamed(call, [{ name: id }], 'topic', errorCode.unknownTopicId, async () => {
      const body = { topics, topicNames: [], timeoutMs: call.leftMs };
      const { response } = await call.ask(deleteTopicsApi, body);
      return response?.responses.map((each) => ({ ...each, name: each.topicId })) ?? null;
    });
  }

  /** Raises a topic's number of partitions to `count`. */
  createPartitions(topic: string, count: number, options: AdminOptions = {}): Promise<void> {
    const call = this.#call('creating partitions', options);
    const topics = [{ name: topic, count, assignments: null }];
    return eachNamed(call, topics, 'topic', errorCode.invalidPartitions, async (remaining) => {
      const body = { topics: remaining, timeoutMs: call.leftMs, validateOnly: false };
      return (await call.ask(createPartitionsApi, body)).response?.results ?? null;
    });
  }

  async describeTopics(
    names: readonly string[],
    options: AdminOptions = {},
  ): Promise<TopicDescription[]> {
    const call = this.#call('describing topics', options);
    for (;;) {
      const { response } = await this.#metadata(call, names, endpointFrom(options));
      if (response !== null) {
        const failed = response.topics.find((topic) => topic.errorCode !== errorCode.none);
        if (failed === undefined) return response.topics.map(described);
        const { errorCode: code, name } = failed;
        const final = !isRetriable(code) || code === errorCode.unknownTopicOrPartition;
        if (final) throw new ClientError('broker', `topic ${name}`, 'failed', code);
        call.lastCode = code;
      }
      await call.pause();
    }
  }

  /** Lists all topics. */
  async listTopics(options: AdminOptions = {}): Promise<TopicDescription[]> {
    const call = this.#call('listing topics', options);
    for (;;) {
      const { response } = await this.#metadata(call, null, endpointFrom(options));
      if (response !== null) return response.topics.map(described);
      await call.pause();
    }
  }

  /** Returns the partition count of each topic, using paginated DescribeTopicPartitions. */
  async countPartitions(
    names: readonly string[],
    options: AdminOptions = {},
  ): Promise<{ readonly name: string; readonly id: Uuid; readonly partitions: number }[]> {
    const call = this.#call('counting partitions', options);
    for (;;) {
      const body = { topics: names.map((name) => ({ name })) };
      const { response } = await call.ask(describeTopicPartitionsApi, body, endpointFrom(options));
      if (response !== null && response.nextCursor === null) {
        return response.topics
          .filter((topic) => topic.errorCode === errorCode.none)
          .map(({ name, topicId, partitions }) => {
            return { name: name ?? '', id: topicId, partitions: partitions.length };
          });
      }
      if (response !== null) throw new ClientError('invalid-argument', 'more than one page');
      await call.pause();
    }
  }

  describeQuorum(options: AdminOptions = {}): Promise<QuorumDescription> {
    return describeQuorum(this.#call('describing the quorum', options));
  }

  /** Makes a controller that has caught up as an observer a voter. */
  addVoter(voter: NewVoter, options: AdminOptions = {}): Promise<void> {
    return addVoter(this.#call('adding a voter', options), voter);
  }

  removeVoter(voter: VoterKey, options: AdminOptions = {}): Promise<void> {
    return removeVoter(this.#call('removing a voter', options), voter);
  }

  /** The names of all topics, of the live brokers, or of the groups that have settings. */
  listConfigResources(type: ConfigResource['type'], options: AdminOptions = {}): Promise<string[]> {
    return listConfigResources(this.#call('listing resources', options), resourceTypes[type]);
  }

  async describeCluster(options: AdminOptions = {}): Promise<ClusterDescription> {
    const call = this.#call('describing the cluster', options);
    for (;;) {
      const body = { includeClusterAuthorizedOperations: false };
      const { response } = await call.ask(describeClusterApi, body, endpointFrom(options));
      if (response !== null && response.errorCode === errorCode.none) {
        const { clusterId, controllerId } = response;
        const brokers = response.brokers.map(({ brokerId, host, port, rack }) => {
          return { nodeId: brokerId, host, port, rack };
        });
        return { clusterId, controllerId, brokers };
      }
      if (response !== null) refuse(call, 'the cluster', response.errorCode, response.errorMessage);
      await call.pause();
    }
  }

  /**
   * Gets offsets from the partition leaders. `latest` is the high watermark, or the last stable
   * offset.
   */
  async listOffsets(
    queries: readonly { topic: string; partition: number; at: LogTarget }[],
    options: AdminOptions & { readonly isolation?: 'read_committed' } = {},
  ): Promise<OffsetOf[]> {
    const call = this.#call('listing offsets', options);
    const found: (OffsetOf | null)[] = queries.map(() => null);
    for (;;) {
      const names = new Set(queries.filter((_, at) => found[at] === null).map((q) => q.topic));
      const { response } = await this.#metadata(call, [...names]);
      if (response !== null) {
        await Promise.all(
          queries.map(async ({ topic, partition, at }, index) => {
            if (found[index] !== null) return;
            const readCommitted = options.isolation === 'read_committed';
            const query = { topic, partition, timestamp: timestampOf(at) };
            const answer = await this.#offset(call, response, query, readCommitted);
            if (answer === null) return;
            const { offset, timestamp, leaderEpoch, errorCode: code } = answer;
            if (code !== errorCode.none) refuse(call, `${topic}-${partition}`, code, null);
            else found[index] = { topic, partition, offset, timestamp, leaderEpoch };
          }),
        );
      }
      const complete = found.filter((each) => each !== null);
      if (complete.length === queries.length) return complete;
      await call.pause();
    }
  }

  /**
   * Deletes a partition's records below an offset, or all committed records if it is null. Returns
   * the lowest offset that any replica still has.
   */
  async deleteRecords(
    { topic, partition, below }: { topic: string; partition: number; below: Offset | null },
    options: AdminOptions = {},
  ): Promise<Offset> {
    const call = this.#call('deleting records', options);
    const partitions = [{ partitionIndex: partition, offset: below ?? -1 }];
    for (;;) {
      const { response: metadata } = await this.#metadata(call, [topic]);
      const leader = metadata === null ? null : leaderIn(metadata, topic, partition);
      if (leader !== null) {
        const timeoutMs = Math.min(call.leftMs, deletionMs);
        const body = { topics: [{ name: topic, partitions }], timeoutMs };
        const { response } = await call.ask(deleteRecordsApi, body, endpointOf(leader.broker));
        const answer = response?.topics[0]?.partitions[0];
        if (answer?.errorCode === errorCode.none) return answer.lowWatermark;
        if (answer !== undefined) refuse(call, `${topic}-${partition}`, answer.errorCode, null);
      }
      await call.pause();
    }
  }

  /** Describes settings. A broker's settings are requested from that broker. */
  async describeConfigs(
    resource: ConfigResource,
    options: AdminOptions = {},
  ): Promise<ConfigEntry[]> {
    const call = this.#call('describing settings', options);
    const { type, name } = resource;
    const resources = [
      { resourceType: resourceTypes[type], resourceName: name, configurationKeys: null },
    ];
    for (;;) {
      const isOfOne = type === 'broker' && name !== '' && options.from === undefined;
      const endpoint = isOfOne ? await this.#broker(name, options) : endpointFrom(options);
      const { response } = await call.ask(describeConfigsApi, { resources }, endpoint);
      const result = response?.results[0];
      if (result !== undefined && result.errorCode === errorCode.none) {
        return result.configs.map(({ name: key, value, readOnly, configSource }) => {
          const isDefault = configSource === defaultConfigSource;
          const isOwn = configSource === ownSource(type, name);
          return { name: key, value, readOnly, isDefault, isOwn };
        });
      }
      if (result !== undefined) refuse(call, name, result.errorCode, result.errorMessage);
      await call.pause();
    }
  }

  /** Changes individual settings; null restores the default (KIP-339). */
  alterConfigs(
    resource: ConfigResource,
    configs: Readonly<Record<string, string | null>>,
    options: AdminOptions = {},
  ): Promise<void> {
    const call = this.#call('altering settings', options);
    const { type, name } = resource;
    const changes = Object.entries(configs).map(([key, value]) => {
      return { name: key, configOperation: value === null ? 1 : 0, value };
    });
    const wanted = { resourceType: resourceTypes[type], resourceName: name, configs: changes };
    return eachNamed(call, [{ name }], type, errorCode.none, async () => {
      const body = { resources: [wanted], validateOnly: false };
      const { response } = await call.ask(incrementalAlterConfigsApi, body);
      return response?.responses.map((each) => ({ ...each, name: each.resourceName })) ?? null;
    });
  }

  /** Sets the level of a cluster feature. Rejected if `change` names the opposite direction. */
  updateFeature(
    feature: string,
    level: number,
    change: FeatureChange = 'upgrade',
    options: AdminOptions = {},
  ): Promise<void> {
    return updateFeature(this.#call('updating a feature', options), feature, level, change);
  }

  describeFeatures(options: AdminOptions = {}): Promise<Feature[]> {
    return describeFeatures(this.#call('describing the features', options));
  }

  /** Elects the preferred replicas of a topic's partitions where possible (KIP-460). */
  electPreferredLeaders(
    topic: string,
    partitions: readonly number[],
    options: AdminOptions = {},
  ): Promise<void> {
    const call = this.#call('electing leaders', options);
    const wanted = partitions.map((partition) => ({ name: String(partition) }));
    return eachNamed(call, wanted, `${topic}, partition`, errorCode.none, async (remaining) => {
      const indexes = remaining.map(({ name }) => Number(name));
      const topicPartitions = [{ topic, partitions: indexes }];
      const body = { topicPartitions, timeoutMs: call.leftMs };
      const { response } = await call.ask(electLeadersApi, body);
      if (response === null) return null;
      const { errorCode: code, replicaElectionResults: results } = response;
      if (code !== errorCode.none)
        return wanted.map(({ name }) => ({ name, errorCode: code, errorMessage: null }));
      return results.flatMap(({ partitionResult }) =>
        partitionResult.map(({ partitionId, errorCode: own, errorMessage }) => {
          // It leads already: that is what was wanted.
          const code = own === errorCode.electionNotNeeded ? errorCode.none : own;
          return { name: String(partitionId), errorCode: code, errorMessage };
        }),
      );
    });
  }

  /**
   * Reassigns partitions, preferred leader first; null cancels a reassignment. Resolves when the
   * controller accepts the request, before the replicas have moved.
   */
  alterReassignments(
    topic: string,
    wanted: readonly WantedReplicas[],
    options: AdminOptions = {},
  ): Promise<void> {
    return alterReassignments(this.#call('changing replicas', options), topic, wanted);
  }

  /** Lists the reassignments in progress. */
  listReassignments(options: AdminOptions = {}): Promise<Reassignment[]> {
    const call = this.#call('listing changes of replicas', options);
    return listReassignments(call, endpointFrom(options));
  }

  /** Removes a broker's registration. Move its replicas away and stop it first. */
  unregisterBroker(brokerId: NodeId, options: AdminOptions = {}): Promise<void> {
    return unregisterBroker(this.#call('unregistering a broker', options), brokerId);
  }

  /** Describes the log directories of the broker `from`, or of any broker. */
  describeLogDirectories(options: AdminOptions = {}): Promise<LogDirectoryDescription[]> {
    const call = this.#call('describing log directories', options);
    return describeLogDirectories(call, endpointFrom(options));
  }

  /**
   * Moves a replica to another log directory of the broker `from`. Resolves when the move starts;
   * `describeLogDirectories` shows its progress.
   */
  moveReplica(
    place: { readonly topic: string; readonly partition: number; readonly directory: string },
    options: AdminOptions & { readonly from: Address },
  ): Promise<void> {
    return moveReplica(this.#call('moving a replica', options), endpointFrom(options), place);
  }

  #call(what: string, options: AdminOptions): AdminCall {
    const { timeoutMs = defaultTimeoutMs, onDoubt } = options;
    return new AdminCall(this.#client, what, timeoutMs, onDoubt);
  }

  #metadata(call: AdminCall, names: readonly string[] | null, from?: Endpoint) {
    const topics = names?.map((name) => ({ name })) ?? null;
    return call.ask(metadataApi, { topics, allowAutoTopicCreation: false }, from);
  }

  async #broker(id: string, options: AdminOptions): Promise<Endpoint> {
    const { brokers } = await this.describeCluster(options);
    const broker = brokers.find(({ nodeId }) => String(nodeId) === id);
    if (broker !== undefined) return endpointOf(broker);
    throw new ClientError('invalid-argument', `there is no broker ${id}`);
  }

  #offset(
    call: AdminCall,
    metadata: MetadataResponse,
    asked: Omit<OffsetQuery, 'currentLeaderEpoch'>,
    readCommitted: boolean,
  ): Promise<OffsetAnswer | null> {
    const leader = leaderIn(metadata, asked.topic, asked.partition);
    if (leader === null) return Promise.resolve(null);
    const { control, settings } = this.#client;
    const parts = { control, settings: { ...settings, requestTimeoutUs: call.timeoutUs } };
    const query = { ...asked, currentLeaderEpoch: leader.epoch };
    return new Promise((resolve) => {
      listOffsets(parts, endpointOf(leader.broker), [query], readCommitted, (answers) =>
        resolve(answers?.[0] ?? null),
      );
    });
  }
}

/** Null where none is known. */
function leaderIn({ brokers, topics }: MetadataResponse, topic: string, partition: number) {
  const info = topics
    .find(({ name }) => name === topic)
    ?.partitions.find(({ partitionIndex }) => partitionIndex === partition);
  const broker = brokers.find(({ nodeId }) => nodeId === info?.leaderId);
  return info === undefined || broker === undefined ? null : { broker, epoch: info.leaderEpoch };
}

const endpointFrom = ({ from }: AdminOptions): Endpoint | undefined =>
  from === undefined ? undefined : endpointOf(from);

/** What DescribeConfigs calls a value that was set for the resource itself. */
function ownSource(type: ConfigResource['type'], name: string): number {
  if (type === 'topic') return 1;
  if (type === 'group') return 8;
  return name === '' ? 3 : 2;
}

function creatable({ name, partitions, replicationFactor, assignments, configs }: NewTopic) {
  const manual = assignments !== undefined;
  return {
    name,
    numPartitions: manual ? -1 : (partitions ?? -1),
    replicationFactor: manual ? -1 : (replicationFactor ?? -1),
    assignments: (assignments ?? []).map((brokerIds, partitionIndex) => ({
      partitionIndex,
      brokerIds,
    })),
    configs: Object.entries(configs ?? {}).map(([key, value]) => ({ name: key, value })),
  };
}

function described(topic: MetadataResponse['topics'][number]): TopicDescription {
  const partitions = topic.partitions
    .map((partition) => ({
      index: partition.partitionIndex,
      leader: partition.leaderId,
      leaderEpoch: partition.leaderEpoch,
      replicas: partition.replicaNodes,
      isr: partition.isrNodes,
    }))
    .sort((a, b) => a.index - b.index);
  return { name: topic.name ?? '', id: topic.topicId, isInternal: topic.isInternal, partitions };
}

/** Throws unless the error may pass. */
function refuse(call: AdminCall, what: string, code: number, detail: string | null): void {
  call.lastCode = code;
  if (isRetriable(code)) return;
  const text = detail === null ? what : `${what}: ${detail}`;
  throw new ClientError('broker', text, call.outcome, code);
}

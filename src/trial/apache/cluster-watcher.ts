/** Derives a cluster's events from the log files, the requests and the responses of real nodes. */

import { getOrCreate } from '../../base/collections.ts';
import { type NodeId, type Uuid, zeroUuid } from '../../base/ids.ts';
import {
  offsetsTopic,
  shareStateTopic,
  transactionsTopic,
} from '../../kafka/metadata/internal-topics.ts';
import type { Observation } from '../../kafka/observation.ts';
import type { ProduceRequest, ProduceResponse } from '../../kafka/protocol/apis/00-produce.ts';
import type { FetchRequest, FetchResponse } from '../../kafka/protocol/apis/01-fetch.ts';
import type { listOffsetsApi } from '../../kafka/protocol/apis/02-list-offsets.ts';
import type { offsetCommitApi } from '../../kafka/protocol/apis/08-offset-commit.ts';
import type { writeTxnMarkersApi } from '../../kafka/protocol/apis/27-write-txn-markers.ts';
import type { voteApi } from '../../kafka/protocol/apis/52-vote.ts';
import type { shareFetchApi } from '../../kafka/protocol/apis/78-share-fetch.ts';
import type { RequestOf, ResponseOf } from '../../kafka/protocol/schema.ts';
import type { Request } from '../../kafka/rpc/contract.ts';
import { errorsIn } from '../../kafka/rpc/tap.ts';
import { isOfMetadata, replicaOf } from '../../kafka-suite/checks/replication/responses.ts';
import { fetchedOffsets } from '../../kafka-suite/model/groups/fetched.ts';
import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import { metadataPartition } from '../../kafka-suite/model/partition-logs.ts';
import type { RealNodeFacts } from '../run/node-facts.ts';
import { CoordinatorLogs } from './coordinator-logs.ts';
import { LogTail } from './log-tail.ts';
import { MetadataLog } from './metadata-log.ts';
import { stepIn } from './node-output.ts';
import { type PartitionParts, WatchedPartition } from './watched-partition.ts';

export interface WatcherParts extends PartitionParts {
  readonly voters: readonly NodeId[];
  /** The default assignor of a consumer group. */
  readonly assignor: string;
  /** The watcher records features and loaded decisions here. */
  readonly realNodes?: RealNodeFacts;
  /** Whether `onWrite` reports each change of a log. Otherwise it looks at each response. */
  readonly seesWrites?: boolean;
}

const ofTransactions = /^(InitProducerId|Add\w+ToTxn|EndTxn|\w+Transactions)$/;
const ofGroups = /Group|^(Heartbeat|(Txn)?Offset(Commit|Fetch|Delete))$/;
/** A coordinator accepts these only when its writes are committed. */
const ofWrites = new Set([
  ...['WriteShareGroupState', 'InitializeShareGroupState', 'DeleteShareGroupState'],
  ...['OffsetCommit', 'TxnOffsetCommit', 'OffsetDelete', 'DeleteGroups'],
  ...['SyncGroup', 'ConsumerGroupHeartbeat', 'ShareGroupHeartbeat'],
  ...['InitProducerId', 'AddOffsetsToTxn', 'AddPartitionsToTxn', 'EndTxn'],
]);

export class ClusterWatcher {
  readonly #parts: WatcherParts;
  readonly #voters: ReadonlyMap<NodeId, LogTail>;
  readonly #metadata: MetadataLog;
  readonly #coordinators: CoordinatorLogs;
  readonly #partitions = new Map<string, WatchedPartition>();
  readonly #incarnations = new Set<Uuid>();
  /** The nodes that have printed a line of level INFO. */
  readonly #logging = new Set<NodeId>();

  constructor(parts: WatcherParts) {
    const { files, directories, voters, observe } = parts;
    this.#parts = { ...parts, isSilent: (node) => !this.#logging.has(node) };
    const tailOf = (node: NodeId): LogTail => {
      const folder = `${directories.get(node)![0]}/${metadataPartition}`;
      return new LogTail(
        { node, topicId: zeroUuid, partition: metadataPartition },
        folder,
        files,
        observe,
      );
    };
    this.#voters = new Map(voters.map((node) => [node, tailOf(node)]));
    this.#metadata = new MetadataLog(
      [...this.#voters.values()],
      [...directories.keys()],
      (one) => {
        this.#committed(one);
        // Each voter may have to decide on that state later.
        for (const node of one.kind.endsWith('-committed') ? voters : [])
          if (node !== one.node) observe({ ...one, node });
      },
      parts.realNodes?.features,
    );
    for (const node of voters) observe({ kind: 'metadata-image', node, describe: () => [] });
    const topicName = (id: string): string => this.#metadata.image.topicsById.get(id)?.name ?? id;
    this.#coordinators = new CoordinatorLogs(
      { topicName, assignor: parts.assignor },
      observe,
      parts.realNodes?.loadedDecisions,
    );
  }

  poll(): void {
    this.#metadata.poll();
    for (const partition of this.#partitions.values()) partition.poll();
  }

  /** The node has changed a segment of this partition. */
  onWrite(node: NodeId, partition: string): void {
    if (partition !== metadataPartition) this.#partitions.get(partition)?.pollOn(node);
    else if (this.#voters.has(node)) this.#metadata.poll();
  }

  folderOf(node: NodeId, partition: string): string | undefined {
    return this.#partitions.get(partition)?.tails.get(node)?.folder;
  }

  /** Call it when a node's disk has lost unsynced writes. */
  afterLoss(node: NodeId): void {
    this.#voters.get(node)?.dropDamaged();
    for (const { tails } of this.#partitions.values()) tails.get(node)?.dropDamaged();
  }

  onStart(node: NodeId): void {
    this.#voters.get(node)?.reopen();
    for (const partition of this.#partitions.values()) partition.restarted(node);
  }

  onOutput(node: NodeId, line: string): void {
    if (line.includes('INFO')) this.#logging.add(node);
    const step = stepIn(line);
    if (step?.is === 'loaded') this.#partitions.get(step.partition)?.loaded(node);
    if (step?.is === 'start-moved')
      this.#partitions.get(step.partition)?.tails.get(node)?.moveStart(step.start);
    if (step?.is !== 'given-up') return;
    for (const [name, known] of this.#partitions)
      if (topicOf(name) === transactionsTopic)
        this.#coordinators.gaveUp(step.transactionalId, known.uncommittedOn(node));
  }

  /** A request of the node `sender` has arrived. A fault may still hold it. */
  onSent(sender: NodeId, { api, body }: Request): void {
    if (api.name === 'WriteTxnMarkers') this.#shownBy(sender, transactionsTopic, true);
    if (api.name !== 'BrokerRegistration') return;
    const { incarnationId } = body as { incarnationId: Uuid };
    if (this.#incarnations.has(incarnationId)) return;
    this.#incarnations.add(incarnationId);
    this.#parts.observe({ kind: 'broker-begun', node: sender, incarnationId });
  }

  /** The node gets the request now. */
  onRequest(node: NodeId, { api, body }: Request): void {
    if (api.name === 'OffsetCommit') this.#onCommit(body as never, null);
    const request = body as FetchRequest;
    if (api.name !== 'Fetch' || replicaOf(request) < 0) return;
    for (const { topic, topicId, partitions } of request.topics)
      for (const { partition, currentLeaderEpoch, fetchOffset } of partitions)
        this.#find(topic, topicId, partition)?.fetched(
          node,
          replicaOf(request),
          currentLeaderEpoch,
          fetchOffset,
        );
  }

  /** Call it before the response is passed on, so that the model knows what the client will. */
  onResponse(node: NodeId, { api: { name }, body }: Request, response: unknown): void {
    if (!this.#parts.seesWrites && !/^(Fetch|(Broker)?Heartbeat|ApiVersions)$/.test(name))
      this.#metadata.poll();
    const isWrite = ofWrites.has(name) && errorsIn(response).length === 0;
    if (ofTransactions.test(name)) this.#shownBy(node, transactionsTopic, isWrite);
    if (name.includes('ShareGroupState')) this.#shownBy(node, shareStateTopic, isWrite);
    else if (ofGroups.test(name)) this.#shownBy(node, offsetsTopic, isWrite);
    if (name === 'Produce') this.#onProduce(node, body as never, response as never);
    if (name === 'Fetch') this.#onFetch(node, body as never, response as never);
    if (name === 'ShareFetch') this.#onShareFetch(node, response as never);
    if (name === 'ListOffsets') this.#onList(node, body as never, response as never);
    if (name === 'WriteTxnMarkers') this.#onMarkers(node, response as never);
    if (name === 'Vote') this.#onVote(node, body as never, response as never);
    if (name === 'OffsetCommit') this.#onCommit(body as never, response as never);
    if (name === 'DeleteGroups' || name === 'OffsetDelete') this.#coordinators.deleted();
    if (name === 'OffsetFetch')
      for (const one of fetchedOffsets({ request: body, answer: response }))
        this.#coordinators.returned(one);
  }

  /** A coordinator does not name the offset on which its message rests. */
  #shownBy(node: NodeId, topic: string, isWrite: boolean): void {
    for (const known of this.#partitions.values()) {
      if (topicOf(known.state.partition) !== topic) continue;
      if (known.mayCoordinate(node)) this.#current(known)!.shown(node, Infinity, isWrite);
      else if (topic === transactionsTopic) this.#current(known)!.shownByDeposed(node);
    }
  }

  /** `response` is null when the request arrives. */
  #onCommit(
    request: RequestOf<typeof offsetCommitApi>,
    response: ResponseOf<typeof offsetCommitApi> | null,
  ): void {
    const { groupId: group, memberId, generationIdOrMemberEpoch: generation } = request;
    for (const { name, topicId, partitions } of request.topics) {
      const results = response?.topics.find((one) =>
        name ? one.name === name : one.topicId === topicId,
      );
      const topic = name || this.#metadata.image.topicsById.get(topicId)?.name;
      for (const { partitionIndex: index, committedOffset: offset } of partitions) {
        const commit = { group, partition: `${topic}-${index}`, offset };
        if (response === null && memberId === '') this.#coordinators.requestedReset(commit);
        if (results?.partitions.some((one) => one.partitionIndex === index && one.errorCode === 0))
          this.#coordinators.acknowledged(commit, memberId, generation);
      }
    }
  }

  #onProduce(node: NodeId, { acks }: ProduceRequest, { responses }: ProduceResponse): void {
    for (const { name, topicId, partitionResponses } of responses)
      for (const { index, errorCode, baseOffset } of partitionResponses) {
        const known = this.#current(this.#find(name, topicId, index));
        if (acks === -1 && errorCode === 0) known?.shown(node, baseOffset + 1);
      }
  }

  #onFetch(node: NodeId, request: FetchRequest, { responses }: FetchResponse): void {
    const follower = replicaOf(request);
    for (const { topic, topicId, partitions } of responses)
      for (const {
        partitionIndex,
        logStartOffset,
        highWatermark,
        errorCode,
        records,
      } of partitions) {
        if (isOfMetadata(request)) this.#voters.get(follower)?.offered(records, highWatermark);
        const known = this.#current(this.#find(topic, topicId, partitionIndex));
        if (known === undefined) continue;
        // The start of a log can move without a segment being deleted.
        known.tails.get(known.state.leader)?.moveStart(logStartOffset);
        if (errorCode !== 0) continue;
        known.shown(node, highWatermark);
        known.tails.get(follower)?.offered(records, highWatermark);
        const asked = request.topics.find((one) => one.topicId === topicId)?.partitions;
        const epoch = asked?.find((one) => one.partition === partitionIndex)?.currentLeaderEpoch;
        if (follower >= 0 && epoch !== undefined) known.served(node, epoch);
      }
  }

  #onShareFetch(node: NodeId, { responses }: ResponseOf<typeof shareFetchApi>): void {
    for (const { topicId, partitions } of responses)
      for (const { partitionIndex, acquiredRecords } of partitions)
        for (const { lastOffset } of acquiredRecords)
          this.#current(this.#find('', topicId, partitionIndex))?.shown(node, lastOffset + 1);
  }

  #onList(
    node: NodeId,
    { isolationLevel }: RequestOf<typeof listOffsetsApi>,
    { topics }: ResponseOf<typeof listOffsetsApi>,
  ): void {
    for (const { name, partitions } of topics)
      for (const { partitionIndex, errorCode, offset } of partitions) {
        const known = errorCode === 0 ? this.#find(name, zeroUuid, partitionIndex) : undefined;
        known?.shown(node, offset);
        // A last stable offset rests on markers that lie beyond it.
        if (isolationLevel === 1) known?.shown(node, Infinity);
      }
  }

  #onMarkers(node: NodeId, { markers }: ResponseOf<typeof writeTxnMarkersApi>): void {
    for (const { producerId, topics } of markers)
      for (const { name, partitions } of topics)
        for (const { partitionIndex, errorCode } of partitions) {
          const known = this.#current(this.#find(name, zeroUuid, partitionIndex));
          if (errorCode === 0)
            known?.shown(node, known.tails.get(node)?.markedEnds.get(producerId) ?? 0);
        }
  }

  #onVote(
    node: NodeId,
    request: RequestOf<typeof voteApi>,
    response: ResponseOf<typeof voteApi>,
  ): void {
    const asked = request.topics[0]?.partitions[0];
    if (!asked || asked.preVote || !response.topics[0]?.partitions[0]?.voteGranted) return;
    this.#parts.observe({
      kind: 'vote-granted',
      node,
      epoch: asked.replicaEpoch,
      candidate: asked.replicaId,
    });
  }

  #find(topic: string, topicId: Uuid, index: number): WatchedPartition | undefined {
    const name = topic || this.#metadata.image.topicsById.get(topicId)?.name;
    return this.#partitions.get(`${name}-${index}`);
  }

  #current(known: WatchedPartition | undefined): WatchedPartition | undefined {
    if (!this.#parts.seesWrites) known?.poll();
    return known;
  }

  #committed(observation: Observation): void {
    if (observation.kind === 'topic-committed' && observation.deleted)
      for (const [name, { state }] of this.#partitions)
        if (state.topicId === observation.topicId) this.#partitions.delete(name);
    if (observation.kind !== 'partition-committed') return void this.#parts.observe(observation);
    const create = (): WatchedPartition =>
      new WatchedPartition(observation, this.#parts, this.#coordinators);
    getOrCreate(this.#partitions, observation.partition, create).committed(observation);
  }
}

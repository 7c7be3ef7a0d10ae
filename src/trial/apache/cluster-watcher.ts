/**
 * Derives a cluster's events from the log files and the responses of real nodes. A batch counts
 * as committed once every in-sync replica has stored it, and the ISR is large enough. A leader also
 * waits for a replica that it has proposed to add, which no file shows. So unless all replicas have
 * the batch, a response of the leader must show it too.
 */

import { type NodeId, noNode, type Offset, type Uuid, zeroUuid } from '../../base/ids.ts';
import { offsetsTopic } from '../../kafka/metadata/internal-topics.ts';
import type { Observation, Observe } from '../../kafka/observation.ts';
import type { ProduceRequest, ProduceResponse } from '../../kafka/protocol/apis/00-produce.ts';
import type { FetchResponse } from '../../kafka/protocol/apis/01-fetch.ts';
import type { offsetCommitApi } from '../../kafka/protocol/apis/08-offset-commit.ts';
import type { RequestOf, ResponseOf } from '../../kafka/protocol/schema.ts';
import type { Request } from '../../kafka/rpc/contract.ts';
import type { ClusterModel } from '../../kafka-suite/model/cluster-model.ts';
import type { CommittedPartition } from '../../kafka-suite/model/cluster-view.ts';
import { fetchedOffsets } from '../../kafka-suite/model/groups/fetched.ts';
import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import { metadataPartition } from '../../kafka-suite/model/partition-logs.ts';
import { CoordinatorLogs } from './coordinator-logs.ts';
import type { LogFiles } from './distribution.ts';
import { LogTail } from './log-tail.ts';
import { MetadataLog } from './metadata-log.ts';

export interface WatcherParts {
  readonly files: LogFiles;
  /** The log directories of each node. */
  readonly directories: ReadonlyMap<NodeId, readonly string[]>;
  readonly voters: readonly NodeId[];
  readonly model: Pick<ClusterModel, 'logs' | 'settings'>;
  readonly observe: Observe;
}

interface Partition {
  state: CommittedPartition;
  readonly tails: Map<NodeId, LogTail>;
  /** The high watermark under the present leader. */
  end: Offset;
  /** The present leader's responses have shown that the batches which begin below are committed. */
  shown: Offset;
}

/** Their responses do not depend on what was just stored. */
const frequent = /^(Fetch|Heartbeat|BrokerHeartbeat|ApiVersions)$/;

export class ClusterWatcher {
  readonly #parts: WatcherParts;
  readonly #voters: ReadonlyMap<NodeId, LogTail>;
  readonly #metadata: MetadataLog;
  readonly #coordinators: CoordinatorLogs;
  readonly #partitions = new Map<string, Partition>();

  constructor(parts: WatcherParts) {
    const { files, directories, voters, observe } = parts;
    this.#parts = parts;
    const tails = voters.map((node) => {
      const folder = `${directories.get(node)![0]}/${metadataPartition}`;
      return new LogTail(
        { node, topicId: zeroUuid, partition: metadataPartition },
        folder,
        files,
        () => {},
      );
    });
    this.#voters = new Map(tails.map((tail, at) => [voters[at]!, tail]));
    this.#metadata = new MetadataLog(tails, [...directories.keys()], (one) => this.#committed(one));
    const topicName = (id: string): string => this.#metadata.image.topicsById.get(id)?.name ?? id;
    this.#coordinators = new CoordinatorLogs({ topicName, assignor: 'uniform' }, observe);
  }

  poll(): void {
    this.#metadata.poll();
    for (const partition of this.#partitions.values()) this.#pollPartition(partition);
  }

  /** Call it when a node's disk has lost unsynced writes. */
  afterLoss(node: NodeId): void {
    this.#voters.get(node)?.reopen();
    for (const { tails } of this.#partitions.values()) tails.get(node)?.reopen();
  }

  /** Call it before the response is passed on, so that the model knows what the client will. */
  onResponse(node: NodeId, { api, body }: Request, response: unknown): void {
    if (api.name === 'Produce')
      this.#onProduce(node, body as ProduceRequest, response as ProduceResponse);
    else if (!frequent.test(api.name)) {
      this.#metadata.poll();
      // The response of a coordinator does not name the offset on which it rests.
      for (const known of this.#partitions.values())
        if (known.state.partition.startsWith('__'))
          this.#pollPartition(known, known.state.leader === node);
    }
    if (api.name === 'OffsetCommit') this.#onCommit(body as never, response as never);
    if (api.name === 'Fetch') this.#onFetch(node, response as FetchResponse);
    if (api.name === 'OffsetFetch')
      for (const one of fetchedOffsets({ request: body, answer: response }))
        this.#coordinators.returned(one);
  }

  #onCommit(
    request: RequestOf<typeof offsetCommitApi>,
    response: ResponseOf<typeof offsetCommitApi>,
  ): void {
    const { groupId: group, memberId, generationIdOrMemberEpoch: generation } = request;
    for (const { name, topicId, partitions } of request.topics) {
      const results = response.topics.find((one) =>
        name ? one.name === name : one.topicId === topicId,
      );
      const topic = name || this.#metadata.image.topicsById.get(topicId)?.name;
      for (const { partitionIndex: index, committedOffset: offset } of partitions)
        if (results?.partitions.some((one) => one.partitionIndex === index && one.errorCode === 0))
          this.#coordinators.acknowledged(
            { group, partition: `${topic}-${index}`, offset },
            memberId,
            generation,
          );
    }
  }

  #onProduce(node: NodeId, { acks }: ProduceRequest, { responses }: ProduceResponse): void {
    this.#metadata.poll();
    for (const { name, topicId, partitionResponses } of responses)
      for (const { index, errorCode, baseOffset } of partitionResponses) {
        const known = this.#find(name, topicId, index);
        if (known === undefined) continue;
        if (acks === -1 && errorCode === 0 && known.state.leader === node)
          known.shown = Math.max(known.shown, baseOffset + 1);
        this.#pollPartition(known);
      }
  }

  #onFetch(node: NodeId, { responses }: FetchResponse): void {
    for (const { topic, topicId, partitions } of responses)
      for (const { partitionIndex, logStartOffset, highWatermark, errorCode } of partitions) {
        const known = this.#find(topic, topicId, partitionIndex);
        if (known === undefined) continue;
        if (errorCode !== 0) this.#pollPartition(known);
        else if (known.state.leader === node) known.shown = Math.max(known.shown, highWatermark);
        // A story then has a marker before the read that it allows.
        if (highWatermark > known.end) known.tails.get(node)?.poll();
        // The start of a log can move without a segment being deleted.
        known.tails.get(known.state.leader)?.moveStart(logStartOffset);
      }
  }

  #find(topic: string, topicId: Uuid, index: number): Partition | undefined {
    const name = topic || this.#metadata.image.topicsById.get(topicId)?.name;
    return this.#partitions.get(`${name}-${index}`);
  }

  #committed(observation: Observation): void {
    const { observe } = this.#parts;
    if (observation.kind === 'topic-committed' && observation.deleted)
      for (const [name, { state }] of this.#partitions)
        if (state.topicId === observation.topicId) this.#partitions.delete(name);
    if (observation.kind !== 'partition-committed') return void observe(observation);
    const { partition, topicId, leader, leaderEpoch, isr, replicas } = observation;
    const known = this.#partitions.get(partition) ?? {
      state: observation,
      tails: new Map(),
      end: 0,
      shown: 0,
    };
    const before = known.state;
    // What the previous leader has committed comes first.
    if (before !== observation) this.#pollPartition(known);
    this.#partitions.set(partition, Object.assign(known, { state: observation }));
    observe(observation);
    if (leader === noNode || (before !== observation && before.leaderEpoch === leaderEpoch)) return;
    const epochStart = known.tails.get(leader)?.end ?? 0;
    known.end = Math.min(known.end, epochStart);
    known.shown = 0;
    const replica = { partition, topicId, leaderEpoch };
    observe({
      kind: 'leader-started',
      ...replica,
      node: leader,
      epochStart,
      highWatermark: known.end,
      isr,
    });
    for (const node of replicas.filter((one) => one !== leader))
      observe({ kind: 'follower-started', ...replica, node, leader });
    if (topicOf(partition) !== offsetsTopic) return;
    const coordinator = { node: leader, coordinator: partition, leaderEpoch };
    observe({
      kind: 'groups-loaded',
      ...coordinator,
      end: epochStart,
      groups: Math.sign(epochStart),
    });
  }

  #pollPartition(known: Partition, isAllShown = false): void {
    const { model, observe } = this.#parts;
    const { partition, topicId, leader, leaderEpoch, isr, replicas } = known.state;
    // The leader comes first, because its batches are matched with the requests that wrote them.
    for (const node of new Set([leader, ...replicas].filter((one) => one !== noNode)))
      this.#tailOf(known, node)?.poll();
    const own = known.tails.get(leader);
    const least = Math.min(model.settings.minInsyncReplicas(topicOf(partition)), replicas.length);
    if (own === undefined) return;
    const storedBy = (nodes: readonly NodeId[]): Offset =>
      Math.min(...nodes.map((node) => known.tails.get(node)?.commonEnd(own) ?? 0));
    const lastShown = own.batches.findLast(
      ({ baseOffset }) => isAllShown || baseOffset < known.shown,
    );
    const certain = Math.max(storedBy(replicas), (lastShown?.lastOffset ?? -1) + 1);
    const stored = isr.length < least ? 0 : Math.min(storedBy(isr), certain);
    const [from, highWatermark] = [known.end, Math.max(known.end, stored)];
    const logs = model.logs.partition(partition, topicId);
    logs.replica(leader).highWatermark = highWatermark;
    if (highWatermark === from) return;
    known.end = highWatermark;
    logs.commit(logs.replica(leader), highWatermark, leaderEpoch);
    observe({
      kind: 'high-watermark',
      node: leader,
      partition,
      topicId,
      role: 'leader',
      leaderEpoch,
      highWatermark,
    });
    for (const one of partition.startsWith('__') ? own.batches : [])
      if (one.baseOffset >= from && one.lastOffset < highWatermark)
        this.#coordinators.replicated(one, { node: leader, coordinator: partition, leaderEpoch });
  }

  /**
   * Undefined until the node has made the replica's folder. An earlier topic may still have one.
   */
  #tailOf({ state: { partition, topicId }, tails }: Partition, node: NodeId): LogTail | undefined {
    if (tails.has(node)) return tails.get(node);
    const { files, directories, observe } = this.#parts;
    const folder = directories
      .get(node)!
      .map((one) => `${one}/${partition}`)
      .find((one) =>
        String.fromCharCode(...files.read(`${one}/partition.metadata`, 0)).includes(topicId),
      );
    if (folder !== undefined)
      tails.set(node, new LogTail({ node, topicId, partition }, folder, files, observe));
    return tails.get(node);
  }
}

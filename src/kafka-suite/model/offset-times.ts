/** When the log end and the high watermark of each replica passed recent offsets. */
import { type Micros, type NodeId, type Offset, type Uuid, zeroUuid } from '../../base/ids.ts';
import type { Moment, MomentOf } from './node-time.ts';
import type { ClusterLogs, PartitionLogs } from './partition-logs.ts';
import type { Handlers, SeenOf } from './seen.ts';

/** Older steps are dropped. An offset before them counts as passed at the oldest one kept. */
const mostSteps = 64;

/** One rising offset. */
export class Timeline {
  #steps: { readonly offset: Offset; readonly at: Moment }[] = [];

  set(offset: Offset, at: Moment): void {
    const steps = this.#steps;
    while (steps.length > 0 && steps.at(-1)!.offset >= offset) steps.pop();
    steps.push({ offset, at });
    if (steps.length > 2 * mostSteps) this.#steps = steps.slice(mostSteps);
  }

  /** A moment by which it was above `offset`; undefined if it is not. */
  passed(offset: Offset): Moment | undefined {
    const steps = this.#steps;
    let first = steps.length;
    while (first > 0 && steps[first - 1]!.offset > offset) first--;
    return steps[first]?.at;
  }
}

export interface ReplicaTimes {
  readonly logs: PartitionLogs;
  readonly end: Timeline;
  readonly highWatermark: Timeline;
  /** The last change of the high watermark, the log start or the files. */
  changed: Moment;
  /** Whether that change was a compaction, which changes sizes but wakes no request. */
  wasCompacted: boolean;
  hasTransactions: boolean;
  /** The last truncation; −1 if there was none. */
  truncatedUs: Micros;
  /** The end of the last flush, or the opening of the log. */
  flushed: Moment;
  /** The partition's replicas, if a metadata record has told this node. */
  assigned(): readonly NodeId[] | undefined;
}

type OfReplica = SeenOf<
  | 'batch-appended'
  | 'high-watermark'
  | 'log-opened'
  | 'log-truncated'
  | 'log-start-moved'
  | 'log-compacted'
  | 'log-flushed'
>;

export class OffsetTimes {
  readonly #logs: ClusterLogs;
  readonly #momentOf: MomentOf;
  /** By node, then by topic id or name, then by partition index. */
  readonly #nodes = new Map<NodeId, Map<string, ReplicaTimes[]>>();
  readonly #assignments = new Map<string, readonly NodeId[]>();
  readonly #replicas = new WeakMap<object, ReplicaTimes>();

  constructor(logs: ClusterLogs, momentOf: MomentOf) {
    this.#logs = logs;
    this.#momentOf = momentOf;
  }

  readonly on: Handlers = {
    'log-opened': (seen) => this.#open(seen),
    'batch-appended': (seen) => {
      const { node, lastOffset, inTransaction } = seen.observation;
      const times = this.#of(seen);
      if (times === undefined) return;
      times.end.set(lastOffset + 1, this.#momentOf(node, seen.atUs));
      times.hasTransactions ||= inTransaction !== undefined;
    },
    'high-watermark': (seen) => {
      const times = this.#change(seen);
      times?.highWatermark.set(seen.observation.highWatermark, times.changed);
    },
    'log-truncated': (seen) => {
      const times = this.#change(seen);
      if (times === undefined) return;
      times.end.set(seen.observation.to, times.changed);
      times.truncatedUs = seen.atUs;
    },
    'partition-committed': ({ observation }) => this.#assign(observation),
    'snapshot-loaded': ({ observation }) => {
      for (const partition of observation.partitions) this.#assign(partition);
    },
    'log-flushed': (seen) => {
      const times = this.#of(seen);
      if (times !== undefined) times.flushed = this.#momentOf(seen.observation.node, seen.atUs);
    },
    'log-start-moved': (seen) => this.#change(seen),
    'log-compacted': (seen) => this.#change(seen),
  };

  /** A partition as a request names it. A name means the topic that the node opened last. */
  find(
    node: NodeId,
    topicId: Uuid | undefined,
    name: string | undefined,
    index: number,
  ): ReplicaTimes | undefined {
    const key = topicId === undefined || topicId === zeroUuid ? (name ?? '') : topicId;
    return this.#nodes.get(node)?.get(key)?.[index];
  }

  #assign({
    node,
    topicId,
    partition,
    replicas,
  }: SeenOf<'partition-committed'>['observation']): void {
    this.#assignments.set(`${node} ${topicId} ${partition}`, replicas);
  }

  #open({ atUs, observation }: SeenOf<'log-opened'>): void {
    const { node, partition, topicId, end, knowledge } = observation;
    if (topicId === zeroUuid) return;
    const logs = this.#logs.partition(partition, topicId);
    const changed = this.#momentOf(node, atUs);
    const hasTransactions = knowledge.firstOpen >= 0 || knowledge.producers.length > 0;
    const times = {
      logs,
      end: new Timeline(),
      highWatermark: new Timeline(),
      changed,
      flushed: changed,
      assigned: () => this.#assignments.get(`${node} ${topicId} ${partition}`),
      wasCompacted: false,
      truncatedUs: -1,
      hasTransactions,
    };
    times.end.set(end, changed);
    this.#replicas.set(logs.replica(node), times);
    const topics = this.#nodes.get(node) ?? new Map<string, ReplicaTimes[]>();
    const partitions = topics.get(topicId) ?? [];
    const dash = partition.lastIndexOf('-');
    partitions[Number(partition.slice(dash + 1))] = times;
    this.#nodes.set(
      node,
      topics.set(topicId, partitions).set(partition.slice(0, dash), partitions),
    );
  }

  #change(seen: OfReplica): ReplicaTimes | undefined {
    const times = this.#of(seen);
    if (times === undefined) return undefined;
    times.changed = this.#momentOf(seen.observation.node, seen.atUs);
    times.wasCompacted = seen.observation.kind === 'log-compacted';
    return times;
  }

  #of({ observation: { node, partition, topicId } }: OfReplica): ReplicaTimes | undefined {
    const replica = this.#logs.partition(partition, topicId).replicas.get(node);
    return replica && this.#replicas.get(replica);
  }
}

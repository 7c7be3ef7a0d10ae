/** What one process of a node counts for `/metrics`. It begins at zero with each process. */
import type { Offset, Uuid } from '../../base/ids.ts';
import type { Observation } from '../../kafka/observation.ts';
import { type ProduceRequest, produceApi } from '../../kafka/protocol/apis/00-produce.ts';
import { fetchApi } from '../../kafka/protocol/apis/01-fetch.ts';
import type { Api, ResponseInput } from '../../kafka/protocol/schema.ts';

interface ReplicaSample {
  readonly topicId: Uuid;
  readonly partition: string;
  start: Offset;
  highWatermark: Offset;
}

interface CommittedSample {
  readonly group: string;
  readonly partition: string;
  readonly offset: Offset;
}

/** Plain data, because the node may run in another process. */
export interface NodeSample {
  readonly isActiveController: boolean;
  /** By API name. */
  readonly requests: Readonly<Record<string, number>>;
  /** Bytes of record batches in Produce requests, and in Fetch responses to clients. */
  readonly bytesIn: number;
  readonly bytesOut: number;
  readonly replicas: readonly Readonly<ReplicaSample>[];
  /** Of the groups that the node coordinates. */
  readonly committed: readonly CommittedSample[];
}

export class NodeMeter {
  readonly #requests: Record<string, number> = {};
  readonly #replicas = new Map<string, ReplicaSample>();
  /** By the coordinator's partition, then by the committed partition and the group. */
  readonly #committed = new Map<string, Map<string, CommittedSample>>();
  #isActiveController = false;
  #bytesIn = 0;
  #bytesOut = 0;

  request(api: Api, body: unknown): void {
    this.#requests[api.name] = (this.#requests[api.name] ?? 0) + 1;
    if (api !== produceApi) return;
    for (const { partitionData } of (body as ProduceRequest).topicData) {
      for (const { records } of partitionData) this.#bytesIn += sizeOf(records);
    }
  }

  responseToClient(api: Api, body: unknown): void {
    if (api !== fetchApi) return;
    for (const { partitions = [] } of (body as ResponseInput<typeof fetchApi>).responses ?? []) {
      for (const { records } of partitions) this.#bytesOut += sizeOf(records);
    }
  }

  observe(observation: Observation): void {
    switch (observation.kind) {
      case 'quorum-state':
        this.#isActiveController = observation.role === 'leader';
        return;
      case 'log-opened':
      case 'log-start-moved':
        this.#replica(observation).start = observation.start;
        return;
      case 'leader-started':
      case 'high-watermark':
        this.#replica(observation).highWatermark = observation.highWatermark;
        return;
      case 'topic-committed':
        if (observation.deleted) this.#forget(observation.topicId);
        return;
      case 'offset-committed':
        this.#commit(observation.coordinator, observation);
        return;
      case 'groups-unloaded':
        this.#committed.delete(observation.coordinator);
        return;
      default:
        return;
    }
  }

  sample(): NodeSample {
    return {
      isActiveController: this.#isActiveController,
      requests: { ...this.#requests },
      bytesIn: this.#bytesIn,
      bytesOut: this.#bytesOut,
      replicas: [...this.#replicas.values()].map((replica) => ({ ...replica })),
      committed: [...this.#committed.values()].flatMap((offsets) => [...offsets.values()]),
    };
  }

  #replica({ topicId, partition }: { topicId: Uuid; partition: string }): ReplicaSample {
    const known = this.#replicas.get(partition);
    if (known?.topicId === topicId) return known;
    const replica = { topicId, partition, start: 0, highWatermark: 0 };
    this.#replicas.set(partition, replica);
    return replica;
  }

  #forget(topicId: Uuid): void {
    for (const [name, replica] of this.#replicas) {
      if (replica.topicId === topicId) this.#replicas.delete(name);
    }
  }

  #commit(coordinator: string, { group, partition, offset }: CommittedSample): void {
    const offsets = this.#committed.get(coordinator) ?? new Map<string, CommittedSample>();
    this.#committed.set(coordinator, offsets);
    if (offset < 0) offsets.delete(`${partition} ${group}`);
    else offsets.set(`${partition} ${group}`, { group, partition, offset });
  }
}

const sizeOf = (records: Uint8Array | readonly Uint8Array[] | null | undefined): number =>
  records instanceof Uint8Array
    ? records.length
    : (records ?? []).reduce((sum, piece) => sum + piece.length, 0);

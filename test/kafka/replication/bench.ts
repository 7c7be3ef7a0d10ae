/**
 * One `ReplicaManager` of broker 1 with its whole surrounding in the test's hand: metadata by
 * records, leaders and the controller as queues of requests to be answered, time and disk by
 * `ManualHost`.
 */
import { type NodeId, type Offset, zeroUuid } from '../../../src/base/ids.ts';
import type { Address } from '../../../src/host/network.ts';
import type { NodeConfig, NodeSettings, TopicSettings } from '../../../src/kafka/config.ts';
import { defaultNodeSettings, defaultTopicSettings } from '../../../src/kafka/config.ts';
import { emptyDelta, MetadataImage } from '../../../src/kafka/metadata/image.ts';
import type { MetadataRecord } from '../../../src/kafka/metadata/records.ts';
import type { Observation } from '../../../src/kafka/observation.ts';
import type { Api } from '../../../src/kafka/protocol/schema.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import type {
  AlterPartitionAnswer,
  AlterPartitionRequestInput,
  AssignDirectoriesAnswer,
  AssignDirectoriesRequestInput,
  FetchPartition,
  FetchResult,
  FetchWork,
  ProducePartition,
  ProduceResult,
} from '../../../src/kafka/replication/contract.ts';
import { noSuspects } from '../../../src/kafka/replication/directories/replica-store.ts';
import type { Partition } from '../../../src/kafka/replication/partition.ts';
import { ReplicaManager } from '../../../src/kafka/replication/replica-manager.ts';
import {
  kafkaReplicationRules,
  type ReplicationRules,
} from '../../../src/kafka/replication/rules.ts';
import type { Channel, OnFailure, OnResponse } from '../../../src/kafka/rpc/contract.ts';
import { ManualHost, settle } from './manual-host.ts';

export const topicId = 'dG9waWMtdG9waWMtdG9waQ';
export const otherTopicId = 'b3RoZXItdG9waWMtb3RoZQ';

export const directoryIds = ['Zmlyc3QtZGlyZWN0b3J5LQ', 'b3RoZXItZGlyZWN0b3J5LQ'] as const;
export const firstSegment = 'data/orders-0/00000000000000000000.log';

export interface Sent {
  readonly to: Address;
  readonly api: Api;
  // biome-ignore lint/suspicious/noExplicitAny: requests of several APIs, read by tests
  readonly body: any;
  readonly timeoutUs: number;
  readonly answer: (body: unknown) => void;
  readonly fail: () => void;
}

export interface PartitionSpec {
  readonly topic?: string;
  readonly topicId?: string;
  readonly index?: number;
  readonly replicas?: readonly NodeId[];
  readonly isr?: readonly NodeId[];
  readonly leader?: NodeId;
  readonly recovering?: boolean;
  /** In which the controller takes the first replica to lie. */
  readonly directory?: string;
}

export function batchOf(...values: string[]): Uint8Array {
  const records = values.map((text, at) => ({
    timestamp: 1000 + at,
    key: null,
    value: new TextEncoder().encode(text),
    headers: [],
  }));
  return buildBatch({ records });
}

export class Bench {
  readonly world: ManualHost;
  readonly manager: ReplicaManager;
  readonly image = new MetadataImage();
  readonly sent: Sent[] = [];
  readonly proposals: {
    readonly request: AlterPartitionRequestInput;
    readonly done: (answer: AlterPartitionAnswer | null, failure: string | null) => void;
  }[] = [];
  readonly assignments: {
    readonly request: AssignDirectoriesRequestInput;
    readonly done: (answer: AssignDirectoriesAnswer | null) => void;
  }[] = [];
  readonly observations: Observation[] = [];
  /** Hosts to which a channel was closed. */
  readonly closed: string[] = [];
  readonly failedDirectories: string[] = [];
  /** Replicas that the start found to have less than was durable. */
  incomplete: string[] = [];
  brokerEpoch = 101;
  readonly #directories: number;
  #offset: Offset = -1;
  #topics = new Set<string>();

  constructor(
    options: {
      world?: ManualHost;
      topic?: Partial<TopicSettings>;
      node?: Partial<NodeSettings>;
      /** Paths; a partition goes where the fewest are. */
      directories?: readonly string[];
      missingDirectories?: readonly string[];
      rules?: Partial<ReplicationRules>;
      onFailure?: OnFailure;
    } = {},
  ) {
    this.world = options.world ?? new ManualHost();
    const directories = options.directories?.map((path, at) => {
      return { path, id: directoryIds[at] as string };
    });
    this.#directories = directories?.length ?? 1;
    const topicDefaults = { ...defaultTopicSettings, ...options.topic };
    const config = {
      nodeId: 1,
      rack: 'r1',
      dataDirectory: 'data',
      settings: { ...defaultNodeSettings, ...options.node, topicDefaults },
    } as unknown as NodeConfig;
    this.manager = new ReplicaManager({
      host: this.world.host,
      config,
      ...(directories === undefined ? {} : { directories }),
      missingDirectories: options.missingDirectories ?? [],
      rules: { ...kafkaReplicationRules, ...options.rules },
      ...(options.onFailure === undefined ? {} : { onFailure: options.onFailure }),
      onDirectoryFailed: (id) => void this.failedDirectories.push(id),
      controller: {
        alterPartition: (request, done) => void this.proposals.push({ request, done }),
        assignDirectories: (request, done) => void this.assignments.push({ request, done }),
      },
      brokerEpoch: () => this.brokerEpoch,
      observe: (observation) => void this.observations.push(observation),
      connect: (address) => this.#channel(address),
    });
  }

  /** Loads what is on the disk, and registers brokers 1 to 3 with epochs 101 to 103. */
  start(cleanShutdown = true, suspects = noSuspects): this {
    const former = { cleanShutdown, suspects };
    this.incomplete = [...this.manager.load(new Array(this.#directories).fill(former))];
    for (const id of [1, 2, 3]) this.#apply([registration(id, 100 + id)]);
    return this;
  }

  /** Creates the partitions and tells the manager. */
  create(...specs: PartitionSpec[]): this {
    return this.tell(...specs.flatMap((spec) => this.creation(spec)));
  }

  creation(spec: PartitionSpec): MetadataRecord[] {
    const name = spec.topic ?? 'orders';
    const id = spec.topicId ?? topicId;
    const replicas = [...(spec.replicas ?? [1, 2, 3])];
    const records: MetadataRecord[] = [];
    if (!this.#topics.has(id)) records.push({ type: 'topic', body: { name, topicId: id } });
    this.#topics.add(id);
    records.push({
      type: 'partition',
      body: {
        partitionId: spec.index ?? 0,
        topicId: id,
        replicas,
        isr: [...(spec.isr ?? replicas)],
        removingReplicas: [],
        addingReplicas: [],
        leader: spec.leader ?? 1,
        leaderRecoveryState: spec.recovering === true ? 1 : 0,
        leaderEpoch: 0,
        partitionEpoch: 0,
        directories: directoriesOf(spec.directory)?.slice(0, replicas.length) ?? [],
        eligibleLeaderReplicas: null,
        lastKnownElr: null,
      },
    });
    return records;
  }

  change(change: {
    leader?: NodeId;
    isr?: NodeId[];
    replicas?: NodeId[];
    index?: number;
    directory?: string;
  }): MetadataRecord {
    return {
      type: 'partition-change',
      body: {
        partitionId: change.index ?? 0,
        topicId,
        isr: change.isr ?? null,
        leader: change.leader ?? -2,
        replicas: change.replicas ?? null,
        removingReplicas: null,
        addingReplicas: null,
        leaderRecoveryState: -1,
        eligibleLeaderReplicas: null,
        lastKnownElr: null,
        directories: directoriesOf(change.directory),
      },
    };
  }

  tell(...records: MetadataRecord[]): this {
    const delta = this.#apply(records);
    this.manager.onMetadata(this.image, delta);
    return this;
  }

  #apply(records: readonly MetadataRecord[]) {
    const delta = emptyDelta();
    for (const record of records) {
      this.#offset += 1;
      this.image.apply(record, this.#offset, delta);
    }
    return delta;
  }

  /** The answers so far of a produce. */
  produce(
    acks: number,
    records = batchOf('x'),
    timeoutMs = 30_000,
    part: Partial<ProducePartition> = {},
  ): ProduceResult[] {
    const results: ProduceResult[] = [];
    const partitions = [{ topicId, topic: '', index: 0, records, ...part }];
    const work = { acks, timeoutMs, partitions };
    this.manager.produce(work, (given) => results.push(...given));
    return results;
  }

  /** The answers so far of a fetch; by default a consumer's from the start that does not wait. */
  fetch(work: Partial<FetchWork> = {}, part: Partial<FetchPartition> = {}): FetchResult[] {
    const results: FetchResult[] = [];
    const whole: FetchWork = {
      replicaId: -1,
      replicaEpoch: -1,
      maxWaitMs: 0,
      minBytes: 1,
      maxBytes: 10_000_000,
      readCommitted: false,
      partitions: [fetchPart(part)],
      ...work,
    };
    this.manager.fetch(whole, (given) => results.push(...given));
    return results;
  }

  /** A fetch of follower 2 or 3, which has everything below `fetchOffset`. */
  follow(id: NodeId, fetchOffset: Offset, maxWaitMs = 0): FetchResult[] {
    const { leaderEpoch } = this.partition;
    const lastFetchedEpoch = fetchOffset === 0 ? -1 : this.partition.log.epochAt(fetchOffset - 1);
    return this.fetch(
      { replicaId: id, replicaEpoch: 100 + id, maxWaitMs },
      { fetchOffset, currentLeaderEpoch: leaderEpoch, lastFetchedEpoch },
    );
  }

  get partition(): Partition {
    const [partition] = this.manager.partitions;
    if (partition === undefined) throw new Error('no partition here');
    return partition;
  }

  /** Lets time pass, and then all happen that takes none. */
  async run(ms = 0): Promise<void> {
    this.world.advance(ms * 1000);
    for (let turn = 0; turn < 12; turn++) {
      await settle();
      this.world.advance(0);
    }
  }

  seen(kind: Observation['kind']): Observation[] {
    return this.observations.filter((one) => one.kind === kind);
  }

  /** Changes the last byte of the first segment. */
  damage(): this {
    const file = this.world.disk.open(firstSegment);
    file.write(file.size() - 1, Uint8Array.of(99));
    return this;
  }

  /** Takes the oldest request to a leader out of the queue. */
  next(): Sent {
    const sent = this.sent.shift();
    if (sent === undefined) throw new Error('nothing was sent');
    return sent;
  }

  #channel(to: Address): Channel {
    return {
      address: to,
      inFlight: 0,
      connected: true,
      send: (api: Api, _version: number, body: unknown, timeoutUs: number, on: OnResponse<Api>) => {
        // Requests are encoded as they are sent, so what they say then is what counts.
        const answer = (given: unknown): void => on(given, null);
        const fail = (): void => on(null, 'disconnected');
        this.sent.push({ to, api, body: structuredClone(body), timeoutUs, answer, fail });
      },
      sendOneWay() {},
      close: () => void this.closed.push(to.host),
    };
  }
}

const directoriesOf = (first?: string) =>
  first === undefined ? null : [first, zeroUuid, zeroUuid];

export const topicRemoval: MetadataRecord = { type: 'remove-topic', body: { topicId } };

/** Of the topic `orders`. */
export function setting(name: string, value: string): MetadataRecord {
  return { type: 'config', body: { resourceType: 2, resourceName: 'orders', name, value } };
}

export function fetchPart(part: Partial<FetchPartition> = {}): FetchPartition {
  const epochs = { currentLeaderEpoch: -1, lastFetchedEpoch: -1 };
  const offsets = { fetchOffset: 0, logStartOffset: -1 };
  return { topicId, topic: '', index: 0, ...epochs, ...offsets, maxBytes: 1_000_000, ...part };
}

export function fencing(brokerId: NodeId): MetadataRecord {
  const body = { brokerId, brokerEpoch: 100 + brokerId, fenced: 1, inControlledShutdown: 0 };
  return { type: 'broker-registration-change', body: { ...body, logDirs: [] } };
}

export function registration(
  brokerId: NodeId,
  brokerEpoch: number,
  { host = `b${brokerId}`, port = 9092 } = {},
): MetadataRecord {
  return {
    type: 'register-broker',
    body: {
      brokerId,
      isMigratingZkBroker: false,
      incarnationId: topicId,
      brokerEpoch,
      endPoints: [{ name: 'PLAINTEXT', host, port, securityProtocol: 0 }],
      features: [],
      rack: `r${brokerId}`,
      fenced: false,
      inControlledShutdown: false,
      logDirs: [],
    },
  };
}

/** A leader's answer to a fetch of `orders-0`. */
export function fetchAnswer(part: Record<string, unknown>) {
  const partition = {
    partitionIndex: 0,
    errorCode: 0,
    highWatermark: 0,
    lastStableOffset: 0,
    logStartOffset: 0,
    divergingEpoch: { epoch: -1, endOffset: -1 },
    currentLeader: { leaderId: -1, leaderEpoch: -1 },
    records: new Uint8Array(0),
    ...part,
  };
  return { errorCode: 0, sessionId: 0, responses: [{ topicId, partitions: [partition] }] };
}

/** The directory that the broker names for its replica; the controller takes note, or is away. */
export function answerAssignment(bench: Bench, isTaken: boolean, errorCode = 0): string {
  const { done, request } = bench.assignments.shift()!;
  const partitions = [{ partitionIndex: 0, errorCode }];
  const { id } = request.directories[0]!;
  const directories = [{ id, topics: [{ topicId, partitions }] }];
  done(isTaken ? { throttleTimeMs: 0, errorCode: 0, directories } : null);
  return id;
}

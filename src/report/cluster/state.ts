/**
 * The cluster at a moment: what the records of a trace add up to when they are taken in their
 * order. The page of a failure, its story and `replay --until` read it; nothing is asked of a node.
 */

import { getOrCreate } from '../../base/collections.ts';
import type { TraceRecord } from '../../harness/trace/record.ts';
import type {
  GroupObservation,
  LogObservation,
  MetadataObservation,
  Observation,
  PartitionObservation,
  QuorumObservation,
} from '../../kafka/observation.ts';
import { memberName } from '../format.ts';
import { Group } from './group.ts';
import { Replica } from './replica.ts';
import { Services } from './service.ts';

export type FaultRecord = Extract<TraceRecord, { is: 'fault' }>;
export type Committed = Extract<MetadataObservation, { kind: 'partition-committed' }>;

export interface MachineState {
  /** `ended`: its program was done, or was shut down cleanly. */
  state: 'up' | 'down' | 'paused' | 'ended';
  /** Its place in the quorum; null where it is in none. */
  quorum: Extract<QuorumObservation, { kind: 'quorum-state' }> | null;
  /** What its disk refused, or what damaged it, last; null where nothing did. */
  diskTrouble: { readonly atUs: number; readonly what: string } | null;
}

export interface PartitionState {
  readonly topicId: string;
  /** The newest committed state that any node has applied; null before one has. */
  committed: Committed | null;
  /** By machine. */
  readonly replicas: Map<string, Replica>;
}

/** Faults after which a disk has not what was written to it. */
const damaging = new Set([
  'bit-rot',
  'failed-sync',
  'misdirected-write',
  'power-loss',
  'replaced-disk',
  'unreadable-sector',
  'wipe',
]);

const metadataPartition = '__cluster_metadata-0';

export class ClusterState {
  readonly machines = new Map<string, MachineState>();
  readonly partitions = new Map<string, PartitionState>();
  readonly groups = new Map<string, Group>();
  readonly services = new Services();
  /** In force, by their places in the plan. */
  readonly faults = new Map<number, FaultRecord>();
  /** Names of the machines on which nodes run, by the ids of these. */
  readonly nodes = new Map<number, string>();
  readonly #deletedTopics = new Set<string>();
  /** The place in the trace of the record that it has taken in last. */
  place = -1;

  apply(record: TraceRecord): void {
    this.place++;
    switch (record.is) {
      case 'process':
        this.#process(record.machine, record.change);
        return;
      case 'fault':
        if (record.step === 'begins') this.faults.set(record.id, record);
        else this.faults.delete(record.id);
        if (record.step === 'begins' && damaging.has(record.kind)) this.#damage(record);
        return;
      case 'disk':
        if (record.error !== undefined) {
          const what = `${record.call} ${record.path}: ${record.error}`;
          this.machine(record.machine).diskTrouble = { atUs: record.atUs, what };
        }
        return;
      case 'observed':
        this.services.see(record);
        return;
      case 'observation':
        this.nodes.set(record.observation.node, record.machine);
        this.#observe(record.machine, record.observation as unknown as Observation);
        return;
      default:
        return;
    }
  }

  machine(name: string): MachineState {
    return getOrCreate(this.machines, name, () => ({
      state: 'down',
      quorum: null,
      diskTrouble: null,
    }));
  }

  /** `b2`, or `node 2` where its machine has not been heard of; `nobody` for −1. */
  nameOf(node: number): string {
    return node < 0 ? 'nobody' : (this.nodes.get(node) ?? `node ${node}`);
  }

  /** The members of a group with their partitions. A service's member is named by its machine. */
  membersOf(group: string): [name: string, partitions: readonly string[]][] {
    return [...(this.groups.get(group)?.members ?? [])].map(([id, partitions]) => [
      this.services.assigneeOf(group, partitions[0] ?? '') ?? memberName(id),
      partitions,
    ]);
  }

  /** The machine that leads the quorum in its newest epoch; null where none does. */
  get controller(): string | null {
    let [newest, name]: [number, string | null] = [-1, null];
    for (const [machine, { quorum, state }] of this.machines) {
      if (quorum?.role !== 'leader' || quorum.epoch <= newest || state === 'down') continue;
      [newest, name] = [quorum.epoch, machine];
    }
    return name;
  }

  #damage({ atUs, kind, machines = [] }: FaultRecord): void {
    const what = kind.replaceAll('-', ' ');
    for (const name of machines) this.machine(name).diskTrouble = { atUs, what };
  }

  #process(name: string, change: Extract<TraceRecord, { is: 'process' }>['change']): void {
    const machine = this.machine(name);
    if (change === 'start' || change === 'resume') machine.state = 'up';
    else if (change === 'pause') machine.state = 'paused';
    else if (change !== 'wipe') {
      // What has ended by itself is told to be gone once more.
      if (change === 'exit') machine.state = 'ended';
      else if (machine.state !== 'ended') machine.state = 'down';
      for (const { replicas } of this.partitions.values()) {
        const replica = replicas.get(name);
        if (replica !== undefined) replica.role = 'none';
      }
    }
  }

  #observe(machine: string, seen: Observation): void {
    if (seen.kind === 'quorum-state') this.machine(machine).quorum = seen;
    else if (seen.kind === 'partition-committed') this.#commit(seen);
    else if (seen.kind === 'topic-committed') {
      if (seen.deleted) this.#forget(seen.topicId);
    } else if ('topicId' in seen) {
      if (seen.partition !== metadataPartition) this.#replica(machine, seen);
    } else if ('group' in seen) this.#group(seen, machine);
  }

  #replica(machine: string, seen: LogObservation | PartitionObservation): void {
    const { replicas } = this.#partition(seen.partition, seen.topicId);
    const replica = getOrCreate(replicas, machine, () => new Replica());
    switch (seen.kind) {
      case 'leader-started':
      case 'follower-started':
        replica.role = seen.kind === 'leader-started' ? 'leader' : 'follower';
        replica.leaderEpoch = seen.leaderEpoch;
        return;
      case 'high-watermark':
      case 'high-watermark-restored':
        replica.highWatermark = seen.highWatermark;
        return;
      case 'high-watermark-stored':
      case 'isr-changed':
        return;
      default:
        replica.log(seen);
    }
  }

  #commit(seen: Committed): void {
    if (this.#deletedTopics.has(seen.topicId)) return;
    const partition = this.#partition(seen.partition, seen.topicId);
    if (partition.committed === null || partition.committed.offset < seen.offset)
      partition.committed = seen;
  }

  #partition(name: string, topicId: string): PartitionState {
    const known = this.partitions.get(name);
    if (known !== undefined && (known.topicId === topicId || this.#deletedTopics.has(topicId)))
      return known;
    const fresh: PartitionState = { topicId, committed: null, replicas: new Map() };
    this.partitions.set(name, fresh);
    return fresh;
  }

  #forget(topicId: string): void {
    this.#deletedTopics.add(topicId);
    for (const [name, partition] of this.partitions)
      if (partition.topicId === topicId) this.partitions.delete(name);
  }

  #group(seen: Extract<GroupObservation, { group: string }>, machine: string): void {
    const group = getOrCreate(this.groups, seen.group, () => new Group());
    group.observe(seen, machine);
  }
}

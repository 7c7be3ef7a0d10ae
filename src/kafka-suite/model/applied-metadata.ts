/**
 * The states of brokers and partitions that each node has applied, by offset. A controller
 * decides on its whole log and responds once that is committed. So when it responds, the states
 * below its log end at the request's arrival are exactly those on which it decided.
 */
import { getOrCreate } from '../../base/collections.ts';
import type { NodeId, Offset, Uuid } from '../../base/ids.ts';
import type { EventHandlers } from '../../harness/check/channel.ts';
import { isReservedDirectory } from '../../kafka/metadata/directories.ts';
import type { KafkaEvents } from './events.ts';
import type { SeenOf } from './seen.ts';

export type AppliedBroker = SeenOf<'broker-committed'>['observation'];
export type AppliedPartition = SeenOf<'partition-committed'>['observation'];

export class NodeMetadata {
  readonly #brokers = new Map<NodeId, AppliedBroker[]>();
  /** By name, so the states of a recreated topic follow those of the deleted one. */
  readonly #partitions = new Map<string, AppliedPartition[]>();
  readonly unregistered: { readonly broker: NodeId; readonly offset: Offset }[] = [];
  readonly deletedAt = new Map<Uuid, Offset>();

  add(state: AppliedBroker | AppliedPartition): void {
    if ('broker' in state) getOrCreate(this.#brokers, state.broker, () => []).push(state);
    else getOrCreate(this.#partitions, state.partition, () => []).push(state);
  }

  broker(id: NodeId, below: Offset): AppliedBroker | undefined {
    const state = this.#brokers.get(id)?.findLast(({ offset }) => offset < below);
    const isGone = this.unregistered.some(
      ({ broker, offset }) => broker === id && offset > (state?.offset ?? -1) && offset < below,
    );
    return isGone ? undefined : state;
  }

  partition(name: string, below: Offset): AppliedPartition | undefined {
    const state = this.#partitions.get(name)?.findLast(({ offset }) => offset < below);
    return state && (this.deletedAt.get(state.topicId) ?? below) >= below ? state : undefined;
  }

  partitions(below: Offset): AppliedPartition[] {
    return [...this.#partitions.keys()].flatMap((name) => this.partition(name, below) ?? []);
  }

  firstOfBroker(id: NodeId, from: Offset): AppliedBroker | undefined {
    return this.#brokers.get(id)?.find(({ offset }) => offset >= from);
  }

  nextOfBroker({ broker, offset }: AppliedBroker): AppliedBroker | undefined {
    return this.#brokers.get(broker)!.find((state) => state.offset > offset);
  }

  nextOfPartition({ partition, offset }: AppliedPartition): AppliedPartition | undefined {
    return this.#partitions.get(partition)!.find((state) => state.offset > offset);
  }

  /** Whether a replica may lead or join the ISR (KIP-841, KIP-858). */
  isAvailable(id: NodeId, partition: AppliedPartition, below: Offset): boolean {
    const broker = this.broker(id, below);
    if (broker === undefined || broker.fenced || broker.inControlledShutdown) return false;
    if (partition.lost?.includes(id)) return false;
    const directory = partition.directories?.[partition.replicas.indexOf(id)];
    if (directory === undefined || isReservedDirectory(directory)) return true;
    return !broker.logDirs?.length || broker.logDirs.includes(directory);
  }
}

export class AppliedMetadata {
  readonly nodes = new Map<NodeId, NodeMetadata>();
  readonly topicNames = new Map<Uuid, string>();

  readonly on: EventHandlers<KafkaEvents> = {
    'metadata-image': ({ observation }) =>
      void this.nodes.set(observation.node, new NodeMetadata()),
    'snapshot-loaded': ({ observation: { node, brokers, partitions } }) => {
      const loaded = new NodeMetadata();
      for (const state of [...brokers, ...partitions]) loaded.add(state);
      this.nodes.set(node, loaded);
    },
    'broker-committed': ({ observation }) => this.nodes.get(observation.node)?.add(observation),
    'partition-committed': ({ observation }) => this.nodes.get(observation.node)?.add(observation),
    'topic-committed': ({ observation: { node, topic, topicId, deleted, offset } }) => {
      this.topicNames.set(topicId, topic);
      if (deleted) this.nodes.get(node)?.deletedAt.set(topicId, offset);
    },
    'broker-unregistered': ({ observation }) =>
      void this.nodes.get(observation.node)?.unregistered.push(observation),
  };
}

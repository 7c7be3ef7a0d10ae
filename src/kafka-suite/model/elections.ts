/** The elections that the metadata log has committed, as far as guarantees depend on them. */
import type { LeaderEpoch, Micros, Offset } from '../../base/ids.ts';
import { partitionOfKey } from '../../kafka/coordinator/partition-of-key.ts';
import type { CommittedSettings } from './committed-settings.ts';
import { type Incarnations, topicOf } from './incarnations.ts';
import type { Handlers, SeenOf } from './seen.ts';

interface Elected {
  /** The first election from outside the ISR and ELR while the topic allowed it. */
  uncleanUs: Micros;
  /** The first election of the last known leader, after every in-sync replica had failed. */
  lastKnownUs: Micros;
  /** When the leader epoch last increased; −1 if it never did. */
  changedUs: Micros;
  /** The number of replicas at the start of each leader epoch. It only grows within one. */
  readonly replicas: Map<LeaderEpoch, number>;
}

export class Elections {
  readonly #incarnations: Incarnations;
  readonly #settings: CommittedSettings;
  readonly #partitions = new Map<string, Elected>();
  readonly #counts = new Map<string, number>();
  readonly #transactionalIds = new Set<string>();
  #offset: Offset = -1;

  constructor(incarnations: Incarnations, settings: CommittedSettings) {
    this.#incarnations = incarnations;
    this.#settings = settings;
  }

  readonly on: Handlers = {
    'partition-committed': (seen) => this.#apply(seen),
    transaction: ({ observation }) => {
      this.#transactionalIds.add(observation.transactionalId);
    },
  };

  /** Whether the partition had had an unclean election by then, which its topic allowed. */
  wasUnclean(partition: string, atUs: Micros): boolean {
    return (this.#partitions.get(partition)?.uncleanUs ?? Infinity) <= atUs;
  }

  /** Whether it had fallen back to its last known leader by then (KIP-966). */
  fellBack(partition: string, atUs: Micros): boolean {
    return (this.#partitions.get(partition)?.lastKnownUs ?? Infinity) <= atUs;
  }

  /** Whether it lost or changed its leader at or after that time. */
  changedSince(partition: string, sinceUs: Micros): boolean {
    return (this.#partitions.get(partition)?.changedUs ?? -1) >= sinceUs;
  }

  /** The fewest replicas that the leader of that epoch can know of; 0 for an unknown epoch. */
  replicasIn(partition: string, leaderEpoch: LeaderEpoch): number {
    return this.#partitions.get(partition)?.replicas.get(leaderEpoch) ?? 0;
  }

  /** The partitions of the first topic of that name; with `key`, the one that coordinates it. */
  partitionsOf(topic: string, key?: string): string[] {
    const count = this.#counts.get(topic) ?? 0;
    if (key !== undefined && count > 0) return [`${topic}-${partitionOfKey(key, count)}`];
    return Array.from({ length: count }, (_, index) => `${topic}-${index}`);
  }

  isTransactional(id: string): boolean {
    return this.#transactionalIds.has(id);
  }

  #apply({ atUs, observation }: SeenOf<'partition-committed'>): void {
    const { offset, partition, topicId, leaderEpoch, election, replicas } = observation;
    if (offset <= this.#offset) return;
    this.#offset = offset;
    const name = this.#incarnations.nameOfPartition(partition, topicId);
    const topic = topicOf(partition);
    let elected = this.#partitions.get(name);
    if (elected === undefined) {
      elected = { uncleanUs: Infinity, lastKnownUs: Infinity, changedUs: -1, replicas: new Map() };
      this.#partitions.set(name, elected);
      if (name === partition) this.#counts.set(topic, (this.#counts.get(topic) ?? 0) + 1);
    }
    if (!elected.replicas.has(leaderEpoch)) {
      if (elected.replicas.size > 0) elected.changedUs = atUs;
      elected.replicas.set(leaderEpoch, replicas.length);
    }
    if (election === 'last-known-leader') elected.lastKnownUs = Math.min(elected.lastKnownUs, atUs);
    else if (election !== 'unclean') return;
    if (this.#settings.allowsUncleanElection(topic))
      elected.uncleanUs = Math.min(elected.uncleanUs, atUs);
  }
}

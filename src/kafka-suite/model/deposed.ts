/** Leaders of partitions that were deposed and have not heard of it. */
import type { Micros } from '../../base/ids.ts';
import type { Incarnations } from './incarnations.ts';
import { Reigns } from './reigns.ts';
import type { Handlers, SeenOf } from './seen.ts';

export class DeposedLeaders {
  readonly #incarnations: Incarnations;
  readonly #reigns = new Reigns();

  constructor(incarnations: Incarnations) {
    this.#incarnations = incarnations;
  }

  readonly on: Handlers = {
    'log-opened': (seen) => this.#reigns.lives(seen),
    'leader-started': (seen) => {
      const partition = this.#letsGo(seen);
      this.#reigns.begins(partition, seen, seen.observation.leaderEpoch);
    },
    'follower-started': (seen) => this.#letsGo(seen),
    'log-deleted': (seen) => this.#letsGo(seen),
  };

  /**
   * From when on the partition may have got records that somebody lacks who answers as its leader
   * at some time between; infinite where nobody lacks any.
   */
  lacksSince(partition: string, fromUs: Micros, toUs: Micros): Micros {
    let sinceUs = Number.POSITIVE_INFINITY;
    for (const { followedUs, untilUs } of this.#reigns.of(partition)) {
      if (followedUs <= toUs && untilUs > fromUs) sinceUs = Math.min(sinceUs, followedUs);
    }
    return sinceUs;
  }

  /** Whether a leader of the partition was deposed or gone at some time after `sinceUs`. */
  lostLeaderSince(partition: string, sinceUs: Micros): boolean {
    return this.#reigns
      .of(partition)
      .some(
        ({ followedUs, untilUs }) => Math.min(followedUs, untilUs) < Infinity && untilUs >= sinceUs,
      );
  }

  /** Of what it has led before; answers with the partition's name. */
  #letsGo({
    atUs,
    observation: { node, partition, topicId },
  }: SeenOf<'leader-started' | 'follower-started' | 'log-deleted'>): string {
    const name = this.#incarnations.nameOfPartition(partition, topicId);
    this.#reigns.ends(name, atUs, (reign) => reign.node === node);
    return name;
  }
}

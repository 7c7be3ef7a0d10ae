/** Who has coordinated groups, and from when to when. */

import type { Micros, NodeId } from '../../../base/ids.ts';
import { offsetsTopic } from '../../../kafka/metadata/internal-topics.ts';
import { Reigns } from '../reigns.ts';
import { type ClusterEvent, isOf } from '../seen.ts';

export class Coordinators {
  /** By the coordinators' partition. */
  readonly #reigns = new Reigns();
  /** By node and partition, the newest leader epoch that the node has applied. */
  readonly #epochs = new Map<string, number>();

  observe(seen: ClusterEvent): void {
    this.#reigns.lives(seen);
    if (isOf(seen, 'partition-committed')) {
      const { leaderEpoch, node, partition } = seen.observation;
      if (partition.startsWith(offsetsTopic)) this.#epochs.set(`${node} ${partition}`, leaderEpoch);
    } else if (isOf(seen, 'snapshot-loaded')) {
      for (const { leaderEpoch, node, partition } of seen.observation.partitions)
        if (partition.startsWith(offsetsTopic))
          this.#epochs.set(`${node} ${partition}`, leaderEpoch);
    } else if (isOf(seen, 'groups-loaded')) {
      const { coordinator, leaderEpoch } = seen.observation;
      this.#reigns.begins(coordinator, seen, leaderEpoch);
    } else if (isOf(seen, 'groups-unloaded')) {
      const { coordinator, leaderEpoch } = seen.observation;
      this.#reigns.ends(coordinator, seen.atUs, (reign) => reign.leaderEpoch === leaderEpoch);
    }
  }

  /** Until when a coordinator that was deposed by `atUs` may have responded; 0 if there is none. */
  formerUntilUs(coordinator: string, atUs: Micros): Micros {
    const former = this.#reigns.of(coordinator).filter(({ followedUs }) => followedUs <= atUs);
    return Math.max(0, ...former.map(({ untilUs }) => untilUs));
  }

  /** Whether a node loaded or gave up the partition between the two times. */
  hasChanged(coordinator: string, fromUs: Micros, toUs: Micros): boolean {
    const isBetween = (atUs: Micros): boolean => fromUs <= atUs && atUs <= toUs;
    return this.#reigns
      .of(coordinator)
      .some((one) => isBetween(one.untilUs) || isBetween(one.followedUs));
  }

  /** Whether the node has loaded the partition, and no other has done so in a later epoch. */
  isCurrent(coordinator: string, node: NodeId): boolean {
    const reign = this.#reigns.of(coordinator).findLast((one) => one.node === node);
    return reign?.followedUs === Infinity && reign.untilUs === Infinity;
  }

  /** Whether the node has not loaded the partition in the newest leader epoch that it knows. */
  mayBeLoading(coordinator: string, node: NodeId): boolean {
    const reign = this.#reigns.of(coordinator).findLast((one) => one.node === node);
    const known = this.#epochs.get(`${node} ${coordinator}`) ?? -1;
    return reign?.untilUs !== Infinity || reign.leaderEpoch < known;
  }
}

/** Who has coordinated groups, and from when to when. */
import type { Micros } from '../../../base/ids.ts';
import { Reigns } from '../reigns.ts';
import { isOf, type Seen } from '../seen.ts';

export class Coordinators {
  /** By the coordinators' partition. */
  readonly #reigns = new Reigns();

  observe(seen: Seen): void {
    this.#reigns.lives(seen);
    if (isOf(seen, 'groups-loaded')) {
      const { coordinator, leaderEpoch } = seen.observation;
      this.#reigns.begins(coordinator, seen, leaderEpoch);
    } else if (isOf(seen, 'groups-unloaded')) {
      const { coordinator, leaderEpoch } = seen.observation;
      this.#reigns.ends(coordinator, seen.atUs, (reign) => reign.leaderEpoch === leaderEpoch);
    }
  }

  /** Until when one may have answered that had been followed by another by `atUs`; 0: none. */
  formerUntilUs(coordinator: string, atUs: Micros): Micros {
    let untilUs = 0;
    for (const reign of this.#reigns.of(coordinator)) {
      if (reign.followedUs <= atUs) untilUs = Math.max(untilUs, reign.untilUs);
    }
    return untilUs;
  }
}

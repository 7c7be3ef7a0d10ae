/**
 * Who has led what, and from when to when. One that was cut off and deposed does not know it: until
 * it lets go it answers from what it has, as in Kafka.
 */
import type { LeaderEpoch, Micros, NodeId } from '../../base/ids.ts';
import type { ClusterEvent } from './seen.ts';

export interface Reign {
  readonly node: NodeId;
  readonly boot: number;
  readonly leaderEpoch: LeaderEpoch;
  /** When another began to lead; infinite where none has. */
  followedUs: Micros;
  /** When it let go, or its process ended; infinite while it lasts. */
  untilUs: Micros;
}

interface Line {
  /** As they began. */
  readonly all: Reign[];
  lasting: Reign[];
  /** Of the newest epoch. */
  newest: Reign;
}

const never = Number.POSITIVE_INFINITY;

export class Reigns {
  /** By what they lead. */
  readonly #lines = new Map<string, Line>();
  readonly #boots = new Map<NodeId, number>();

  /** A process of the node shows something: those before it lead nothing any more. */
  lives({ atUs, boot, observation: { node } }: ClusterEvent): void {
    if ((this.#boots.get(node) ?? 0) >= boot) return;
    this.#boots.set(node, boot);
    for (const what of this.#lines.keys())
      this.ends(what, atUs, (reign) => reign.node === node && reign.boot < boot);
  }

  /** Who learns late that it was elected follows nobody: another leads already. */
  begins(what: string, { atUs, boot, observation }: ClusterEvent, leaderEpoch: LeaderEpoch): void {
    const reign = { node: observation.node, boot, leaderEpoch, followedUs: never, untilUs: never };
    const line = this.#lines.get(what);
    if (line === undefined) {
      this.#lines.set(what, { all: [reign], lasting: [reign], newest: reign });
      return;
    }
    line.all.push(reign);
    line.lasting.push(reign);
    const isLate = leaderEpoch < line.newest.leaderEpoch;
    (isLate ? reign : line.newest).followedUs = atUs;
    if (!isLate) line.newest = reign;
  }

  ends(what: string, atUs: Micros, isEnded: (reign: Reign) => boolean): void {
    const line = this.#lines.get(what);
    if (line === undefined) return;
    for (const reign of line.lasting) if (isEnded(reign)) reign.untilUs = atUs;
    line.lasting = line.lasting.filter(({ untilUs }) => untilUs === never);
  }

  of(what: string): readonly Reign[] {
    return this.#lines.get(what)?.all ?? [];
  }
}

/**
 * What a leader must know of its followers, as its answers show it, and how far its high watermark
 * follows from that: to what every member of the ISR has told it to have. Others hold it back while
 * they may be about to join, which is over when they have said nothing for twice the lag time.
 */
import type { Micros, NodeId, Offset } from '../../../base/ids.ts';
import { noCase } from '../../../harness/check/exit.ts';
import type { TopicSettings } from '../../../kafka/config.ts';
import type { Statement } from '../requests.ts';

interface Follower {
  offset: Offset;
  atUs: Micros;
  /** A request that it had given up came late: its leader may have taken that for the newest. */
  isSetBack: boolean;
}

type Isr = readonly NodeId[];

/** A leader that was held up answers first, and looks at what is due within the same moment. */
const graceUs: Micros = 100_000;

const flushes = ({ flushMessages }: TopicSettings): boolean =>
  flushMessages !== Number.MAX_SAFE_INTEGER;

export class Progress {
  #leader: NodeId = -1;
  #committedIsr: Isr = [];
  #maximalIsr: Isr = [];
  readonly #followers = new Map<NodeId, Follower>();
  readonly #settings = new Map<NodeId, TopicSettings>();
  /** Since when the high watermark is behind; null while it is not. */
  #behindSinceUs: Micros | null = null;
  /** When the leader answered anybody last. */
  #answeredUs: Micros = 0;
  /**
   * Below this the leader may wait for a flush that began before flush.messages was taken away;
   * null: below the end that its log has when it answers next.
   */
  #flushingBelow: Offset | null = 0;

  leads(node: NodeId, isr: Isr): void {
    this.#leader = node;
    // Who has asked before may be on the way to the new leader, and be waited for by it.
    for (const follower of this.#followers.values()) follower.offset = -1;
    this.#behindSinceUs = null;
    this.isrChanged(node, isr, isr);
  }

  isrChanged(node: NodeId, committed: Isr, maximal: Isr): void {
    if (node !== this.#leader) return noCase;
    this.#committedIsr = committed;
    this.#maximalIsr = maximal;
  }

  use(node: NodeId, settings: TopicSettings): void {
    const before = this.#settings.get(node);
    this.#settings.set(node, settings);
    if (node === this.#leader && before !== undefined && flushes(before))
      this.#flushingBelow = null;
  }

  /** A replica has less than it had. */
  cut(node: NodeId, end: Offset): void {
    const known = this.#followers.get(node);
    if (known !== undefined) known.offset = Math.min(known.offset, end);
  }

  /**
   * A follower asks. Its leader may know from now on how far it is; others learn that from the
   * answer only, which may never come.
   */
  asks(follower: NodeId, atUs: Micros): void {
    const known = this.#followers.get(follower);
    if (known === undefined) {
      this.#followers.set(follower, { offset: -1, atUs, isSetBack: false });
      return noCase;
    }
    known.atUs = atUs;
    known.isSetBack = false;
  }

  /** A node starts to process a follower's fetch, which may have been queued for long. */
  hears(follower: NodeId, atUs: Micros): void {
    const known = this.#followers.get(follower);
    if (known !== undefined) known.atUs = atUs;
  }

  /** Its leader has answered a follower that has all below `offset`. */
  fetched(
    leader: NodeId,
    follower: NodeId,
    offset: Offset,
    { atUs, isClosed = false }: Pick<Statement, 'atUs' | 'isClosed'>,
  ): void {
    if (leader !== this.#leader) return noCase;
    const known = this.#followers.get(follower);
    if (known === undefined) {
      this.#followers.set(follower, { offset, atUs, isSetBack: false });
      return noCase;
    }
    known.isSetBack ||= isClosed || offset < known.offset;
    known.offset = known.isSetBack ? Math.min(known.offset, offset) : offset;
    known.atUs = atUs;
  }

  /**
   * The node tells this high watermark, and its log ends at `end`: up to where all have the records,
   * where that was so before; null where nothing is amiss.
   */
  heldBack(
    node: NodeId,
    highWatermark: Offset,
    end: Offset,
    { atUs, lagUs }: { readonly atUs: Micros; readonly lagUs: Micros },
  ): { readonly held: Offset; readonly sinceUs: Micros } | null {
    if (node !== this.#leader) return null;
    if (atUs - this.#answeredUs > lagUs) this.#goesOn(atUs);
    this.#answeredUs = atUs;
    this.#flushingBelow ??= end;
    if (end <= highWatermark) return null;
    const held = highWatermark < this.#flushingBelow ? -1 : this.#heldByAll(end, atUs - 2 * lagUs);
    if (held <= highWatermark) {
      this.#behindSinceUs = null;
      return null;
    }
    this.#behindSinceUs ??= atUs;
    const sinceUs = this.#behindSinceUs;
    return atUs - sinceUs < graceUs ? null : { held, sinceUs };
  }

  /** A leader that was held up finds old requests, and takes who sent them to be there now. */
  #goesOn(atUs: Micros): void {
    for (const follower of this.#followers.values()) follower.atUs = atUs;
  }

  /** −1 where nothing may be committed, or it waits for the leader's own disk. */
  #heldByAll(end: Offset, heardSinceUs: Micros): Offset {
    const settings = this.#settings.get(this.#leader);
    const mayMove =
      settings !== undefined &&
      !flushes(settings) &&
      this.#committedIsr.length >= settings.minInsyncReplicas;
    if (!mayMove) return -1;
    let least = end;
    for (const node of this.#maximalIsr) {
      if (node !== this.#leader) least = Math.min(least, this.#followers.get(node)?.offset ?? -1);
    }
    for (const { offset, atUs } of this.#followers.values())
      if (atUs >= heardSinceUs) least = Math.min(least, offset);
    return least;
  }
}

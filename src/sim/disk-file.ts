import { assert } from '../base/assert.ts';
import type { Micros } from '../base/ids.ts';
import { FileBytes } from './file-bytes.ts';

/**
 * The bytes of one file as the page cache has them, and how to get back to what is durable: a list
 * of the unsynced changes with what they replaced. What a read returns never changes. The zeros by
 * which a file was extended take no memory.
 */
export interface Change {
  readonly sequence: number;
  readonly time: Micros;
  readonly kind: 'write' | 'truncate';
  readonly position: number;
  readonly length: number;
  /** What stood at `position`, as far as anything was written there. */
  readonly old: Uint8Array | null;
  readonly oldSize: number;
  readonly oldWrittenTo: number;
}

/** Where the device has spoilt a file: explains later what a checker finds. Overwriting ends it. */
export interface Damage {
  readonly kind: 'rot' | 'misdirected' | 'unreadable';
  readonly position: number;
  readonly length: number;
}

/**
 * How much of an unsynced change survives: that many of its first bytes; all, or none, of a
 * truncation.
 */
export type Fate = (change: Change) => number;

const empty = new Uint8Array(0);

export class FileContent {
  readonly #bytes = new FileBytes();
  #size = 0;
  #writtenTo = 0;
  #sequence = 0;
  #changes: Change[] = [];
  #firstChange = 0;
  #damage: Damage[] = [];
  /**
   * For one reader from outside, who sets it to what it has read: no byte below has changed since.
   */
  unchangedTo = 0;

  get size(): number {
    return this.#size;
  }

  /** The size, but for the zeros by which the file was extended and that nothing has touched. */
  get writtenTo(): number {
    return this.#writtenTo;
  }

  /** Number of the latest change: a sync covers those up to it. */
  get sequence(): number {
    return this.#sequence;
  }

  get damage(): readonly Damage[] {
    return this.#damage;
  }

  /** Where the oldest write begins that is not durable; null where all are. */
  get unsyncedFrom(): number | null {
    for (let at = this.#firstChange; at < this.#changes.length; at++) {
      const { kind, position } = this.#changes[at] as Change;
      if (kind === 'write') return position;
    }
    return null;
  }

  unsynced(): Change[] {
    return this.#changes.slice(this.#firstChange);
  }

  /** Null when a part of it cannot be read. */
  read(position: number, length: number): Uint8Array | null {
    const end = Math.min(position + length, this.#size);
    if (end <= position) return empty;
    if (this.#damage.length > 0 && this.#unreadable(position, end)) return null;
    return end > this.#writtenTo
      ? this.#bytes.copy(position, end)
      : this.#bytes.read(position, end);
  }

  /** Whether all that was written can be read. */
  get isReadable(): boolean {
    return this.#writtenTo === 0 || !this.#unreadable(0, this.#writtenTo);
  }

  /** As many of the written bytes from `position` on as need no copy. It ignores damage. */
  pieceAt(position: number): Uint8Array {
    const end = Math.min(this.#writtenTo, this.#bytes.endOfBufferAt(position));
    return end > position ? this.#bytes.read(position, end) : empty;
  }

  write(position: number, bytes: Uint8Array, time: Micros): void {
    this.#write(++this.#sequence, position, bytes, time);
    if (this.#damage.length > 0) this.#heal(position, position + bytes.length);
  }

  truncate(size: number, time: Micros): void {
    this.#truncate(++this.#sequence, size, time);
    if (this.#damage.length > 0) this.#heal(size, Infinity);
  }

  /** All changes up to this one are durable. */
  settle(sequence: number): void {
    while (this.#first !== null && this.#first.sequence <= sequence) this.#firstChange++;
    this.#forgetSettled();
  }

  /** Writeback: all changes made before this time are durable. */
  settleBefore(time: Micros): void {
    while (this.#first !== null && this.#first.time < time) this.#firstChange++;
    this.#forgetSettled();
  }

  /**
   * Power loss: of each unsynced change survives what `fate` says, and all that is left is durable.
   */
  lose(fate: Fate): void {
    for (const [change, bytes] of this.#undo()) {
      const kept = fate(change);
      if (change.kind === 'truncate') {
        if (kept > 0) this.#resize(change.position);
      } else if (kept > 0) {
        this.#put(change.position, bytes.subarray(0, kept));
      }
    }
  }

  /** Changes up to this one are gone, later ones stay unsynced: a sync of the former has failed. */
  drop(sequence: number): void {
    for (const [change, bytes] of this.#undo()) {
      if (change.sequence <= sequence) continue;
      if (change.kind === 'write')
        this.#write(change.sequence, change.position, bytes, change.time);
      else this.#truncate(change.sequence, change.position, change.time);
    }
  }

  /** Changes bytes behind the page cache's back: `mask` is xored to the byte at `position`. */
  flip(position: number, mask: number): void {
    assert(position < this.#size, 'flipped byte lies within the file');
    if (position < this.unchangedTo) this.unchangedTo = position;
    const flipped = this.#bytes.copy(position, position + 1).map((byte) => byte ^ mask);
    this.#bytes.write(position, flipped, false);
    this.spoil({ kind: 'rot', position, length: 1 });
  }

  spoil(damage: Damage): void {
    this.#damage.push(damage);
    const end = Math.min(damage.position + damage.length, this.#size);
    if (end > this.#writtenTo) this.#writtenTo = end;
  }

  get #first(): Change | null {
    return this.#changes[this.#firstChange] ?? null;
  }

  #write(sequence: number, position: number, bytes: Uint8Array, time: Micros): void {
    const length = bytes.length;
    const oldSize = this.#size;
    const old = this.#old(position, position + length);
    this.#changes.push({
      sequence,
      time,
      kind: 'write',
      position,
      length,
      old,
      oldSize,
      oldWrittenTo: this.#writtenTo,
    });
    this.#put(position, bytes);
  }

  #truncate(sequence: number, size: number, time: Micros): void {
    const oldSize = this.#size;
    const old = this.#old(size, oldSize);
    this.#changes.push({
      sequence,
      time,
      kind: 'truncate',
      position: size,
      length: 0,
      old,
      oldSize,
      oldWrittenTo: this.#writtenTo,
    });
    this.#resize(size);
  }

  #forgetSettled(): void {
    if (this.#firstChange === this.#changes.length) {
      if (this.#firstChange > 0) this.#changes = [];
      this.#firstChange = 0;
    } else if (this.#firstChange > 1024 && this.#firstChange * 2 > this.#changes.length) {
      this.#changes = this.#changes.slice(this.#firstChange);
      this.#firstChange = 0;
    }
  }

  /**
   * Goes back to what is durable. Returns the unsynced changes, oldest first, with what they wrote.
   */
  #undo(): [Change, Uint8Array][] {
    const changes = this.unsynced();
    const undone: [Change, Uint8Array][] = [];
    for (let i = changes.length - 1; i >= 0; i--) {
      const change = changes[i] as Change;
      const end = change.position + change.length;
      undone.push([change, this.#bytes.copy(change.position, end)]);
      this.#resize(change.oldSize);
      if (change.old !== null) this.#put(change.position, change.old);
      this.#clearFrom(change.oldWrittenTo);
    }
    this.#changes = [];
    this.#firstChange = 0;
    return undone.reverse();
  }

  /** What stands there now, safe from later changes. */
  #old(start: number, upTo: number): Uint8Array | null {
    if (start >= this.#writtenTo) return null;
    return this.#bytes.save(start, Math.min(upTo, this.#writtenTo));
  }

  #put(position: number, bytes: Uint8Array): void {
    const end = position + bytes.length;
    if (position < this.unchangedTo) this.unchangedTo = position;
    this.#bytes.write(position, bytes, position >= this.#writtenTo);
    if (end > this.#size) this.#size = end;
    if (end > this.#writtenTo) this.#writtenTo = end;
  }

  #resize(size: number): void {
    if (size < this.unchangedTo) this.unchangedTo = size;
    this.#clearFrom(size);
    this.#size = size;
  }

  /** What lies behind all that was written is zeros always, so that extending needs no care. */
  #clearFrom(position: number): void {
    if (position >= this.#writtenTo) return;
    if (position < this.unchangedTo) this.unchangedTo = position;
    this.#bytes.clear(position, this.#writtenTo);
    this.#writtenTo = position;
  }

  #unreadable(start: number, end: number): boolean {
    return this.#damage.some(
      ({ kind, position, length }) =>
        kind === 'unreadable' && position < end && position + length > start,
    );
  }

  #heal(start: number, end: number): void {
    this.#damage = this.#damage.filter(
      ({ position, length }) => position < start || position + length > end,
    );
  }
}

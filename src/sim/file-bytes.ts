/**
 * The bytes of one file in memory, followed by endless zeros. Reads hand out views, and a view
 * never changes: before a change below the end of any view, its buffer is copied.
 *
 * A small file has one buffer, which doubles. A large file that grows by appends gets further
 * buffers instead, so views do not keep old copies alive, and a truncation copies only one buffer.
 */

import { prefixLength } from '../base/collections.ts';

interface Extent {
  /** Its position in the file. It ends where the next one starts. */
  readonly start: number;
  bytes: Uint8Array;
  /** The end of all views of `bytes`, as an index of `bytes`. */
  viewedTo: number;
}

const empty = new Uint8Array(0);
/** A buffer of this size no longer doubles for an append. */
const largeBytes = 1 << 20;
const mostExtentBytes = 16 << 20;

export class FileBytes {
  #last: Extent = { start: 0, bytes: empty, viewedTo: 0 };
  readonly #extents: Extent[] = [this.#last];

  /** A view, or a copy if the bytes are in several buffers. */
  read(start: number, end: number): Uint8Array {
    const extent = this.#at(start);
    const to = end - extent.start;
    if (to > extent.bytes.length) return this.copy(start, end);
    if (to > extent.viewedTo) extent.viewedTo = to;
    return extent.bytes.subarray(start - extent.start, to);
  }

  endOfBufferAt(position: number): number {
    const { start, bytes } = this.#at(position);
    return start + bytes.length;
  }

  /** The bytes before they are replaced. A view costs nothing if their buffer is copied anyway. */
  save(start: number, end: number): Uint8Array {
    const extent = this.#at(start);
    return extent.viewedTo > start - extent.start ? this.read(start, end) : this.copy(start, end);
  }

  copy(start: number, end: number): Uint8Array {
    const copy = new Uint8Array(end - start);
    for (let index = this.#indexOf(start); index < this.#extents.length; index++) {
      const extent = this.#extents[index]!;
      if (extent.start >= end) break;
      const from = Math.max(start, extent.start);
      copy.set(extent.bytes.subarray(from - extent.start, end - extent.start), from - start);
    }
    return copy;
  }

  /** With `isAppend`, all bytes from `position` on are zeros. An append stays in one buffer. */
  write(position: number, bytes: Uint8Array, isAppend: boolean): void {
    const end = position + bytes.length;
    if (end > this.#last.start + this.#last.bytes.length) this.#grow(position, end, isAppend);
    if (position >= this.#last.start) {
      owned(this.#last, position).set(bytes, position - this.#last.start);
      return;
    }
    for (let at = position, index = this.#indexOf(at); at < end; index++) {
      const extent = this.#extents[index]!;
      const to = Math.min(end, extent.start + extent.bytes.length);
      owned(extent, at).set(bytes.subarray(at - position, to - position), at - extent.start);
      at = to;
    }
  }

  /** Sets the bytes from `start` on to zero. Those from `end` on are zeros already. */
  clear(start: number, end: number): void {
    this.#extents.length = this.#indexOf(start) + 1;
    const last = this.#extents.at(-1)!;
    owned(last, start).fill(0, start - last.start, end - last.start);
    this.#last = last;
  }

  #at(position: number): Extent {
    return position >= this.#last.start ? this.#last : this.#extents[this.#indexOf(position)]!;
  }

  #indexOf(position: number): number {
    return prefixLength(this.#extents, ({ start }) => start <= position) - 1;
  }

  #grow(position: number, end: number, isAppend: boolean): void {
    const last = this.#last;
    const used = position - last.start;
    if (isAppend && position >= largeBytes && used > 0 && used <= last.bytes.length) {
      const length = Math.max(end - position, Math.min(position, mostExtentBytes));
      last.bytes = last.bytes.subarray(0, used);
      this.#last = { start: position, bytes: new Uint8Array(length), viewedTo: 0 };
      this.#extents.push(this.#last);
      return;
    }
    const grown = new Uint8Array(Math.max(256, end - last.start, last.bytes.length * 2));
    grown.set(last.bytes);
    last.bytes = grown;
    last.viewedTo = 0;
  }
}

/** The buffer of the extent, after making sure that no view sees a change from `position` on. */
function owned(extent: Extent, position: number): Uint8Array {
  if (position - extent.start < extent.viewedTo) {
    extent.bytes = extent.bytes.slice();
    extent.viewedTo = 0;
  }
  return extent.bytes;
}

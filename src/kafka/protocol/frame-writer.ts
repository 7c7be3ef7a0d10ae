/**
 * The writer behind all encoders. Messages are written one after another into a slab, and a
 * finished one is handed out as a view of its part of it: no copy, and one allocation per slab
 * instead of one per message. Bytes beyond `blobBytes` (record batches) are not copied into the
 * slab; they are remembered by place, and the message is handed out in pieces.
 */
import { ByteWriter, joinBytes } from '../../base/bytes.ts';

/** A slab that one large message has made larger than this is not used for the next. */
const slabBytes = 64 * 1024;
/** Measured on Node: below some kilobytes a second copy costs less than an array of its own. */
const blobBytes = 4096;

/** A message in one array, or in several that follow each other. */
export type Encoded = Uint8Array | Uint8Array[];

interface Blob {
  /** Where it belongs, counted from the message's start without the blobs before it. */
  readonly at: number;
  readonly bytes: Uint8Array;
}

export class FrameWriter extends ByteWriter {
  #blobs: Blob[] = [];
  #blobBytes = 0;

  constructor() {
    super(slabBytes);
  }

  begin(): void {
    if (this.bytes.length > slabBytes) this.#newSlab();
    this.start = this.position;
    if (this.#blobs.length > 0) this.#blobs = [];
    this.#blobBytes = 0;
  }

  #newSlab(): void {
    this.bytes = new Uint8Array(slabBytes);
    this.view = new DataView(this.bytes.buffer);
    this.position = 0;
  }

  /**
   * Bytes without their length, copied at once if they are few. The caller keeps them as they are.
   */
  blob(bytes: Uint8Array): void {
    if (bytes.length <= blobBytes) {
      this.raw(bytes);
      return;
    }
    this.#blobs.push({ at: this.position - this.start, bytes });
    this.#blobBytes += bytes.length;
  }

  /** Length of the message so far. */
  get length(): number {
    return this.position - this.start + this.#blobBytes;
  }

  /** Gives the message that began at `begin`. */
  finish(): Encoded {
    const { bytes, start, position } = this;
    if (this.#blobs.length === 0) return bytes.subarray(start, position);
    const pieces: Uint8Array[] = [];
    let from = start;
    for (const blob of this.#blobs) {
      pieces.push(bytes.subarray(from, start + blob.at), blob.bytes);
      from = start + blob.at;
    }
    pieces.push(bytes.subarray(from, position));
    this.#blobs = [];
    this.#blobBytes = 0;
    return pieces;
  }
}

/** In one array; pieces are copied. */
export const whole = (encoded: Encoded): Uint8Array =>
  Array.isArray(encoded) ? joinBytes(encoded) : encoded;

/** Feeds both directions of a connection to its decoder, however the network splits the bytes. */

import type { DecodedFrame, DecodedRequest, Decoder } from './decoder.ts';
import { Unreadable } from './unreadable.ts';

export interface Read<Frame> {
  readonly bytes: Buffer;
  /** Undefined once the connection is unreadable. */
  readonly frame: Frame | undefined;
}

/** The bytes of an incomplete frame. It never overwrites a byte, so frames can refer to it. */
class Backlog {
  #buffer = Buffer.alloc(0);
  #start = 0;
  #end = 0;

  get bytes(): Buffer {
    return this.#buffer.subarray(this.#start, this.#end);
  }

  add(more: Uint8Array): void {
    if (this.#end + more.length > this.#buffer.length) {
      const kept = this.bytes;
      // Doubling keeps the copying linear for a frame that arrives in many parts.
      this.#buffer = Buffer.alloc(2 * kept.length + more.length);
      [this.#start, this.#end] = [0, kept.copy(this.#buffer)];
    }
    this.#buffer.set(more, this.#end);
    this.#end += more.length;
  }

  drop(length: number): void {
    this.#start += length;
  }
}

export class Reading<Request extends DecodedRequest, Response extends DecodedFrame> {
  readonly #decoder: Decoder<Request, Response>;
  readonly #onUnread: (bytes: string) => void;
  readonly #requests = new Backlog();
  readonly #responses = new Backlog();
  #isReadable = true;
  #hasReported = false;

  /** `onUnread` is called at most once, with a description of the bytes. */
  constructor(decoder: Decoder<Request, Response>, onUnread: (bytes: string) => void) {
    this.#decoder = decoder;
    this.#onUnread = onUnread;
  }

  /** After bytes that the decoder rejects, nothing is paired any more in either direction. */
  get isReadable(): boolean {
    return this.#isReadable;
  }

  requests(bytes: Uint8Array): Iterable<Read<Request>> {
    this.#requests.add(bytes);
    return this.#frames(this.#requests, (rest) => this.#decoder.request(rest));
  }

  responses(bytes: Uint8Array): Iterable<Read<Response>> {
    this.#responses.add(bytes);
    return this.#frames(this.#responses, (rest) => this.#decoder.response(rest));
  }

  /** Decodes lazily, because a fault at one frame can change how the next frame is read. */
  *#frames<Frame extends DecodedFrame>(
    backlog: Backlog,
    decode: (bytes: Buffer) => Frame | null,
  ): Iterable<Read<Frame>> {
    for (let rest = backlog.bytes; rest.length > 0; rest = backlog.bytes) {
      const frame = this.#isReadable ? this.#attempt(() => decode(rest)) : undefined;
      if (frame === null) return;
      if (frame?.unread !== undefined) this.#report(frame.unread);
      const bytes = rest.subarray(0, frame?.length);
      backlog.drop(bytes.length);
      yield { bytes, frame };
    }
  }

  #attempt<Frame>(decode: () => Frame): Frame | undefined {
    try {
      return decode();
    } catch (error) {
      // Buffer throws a RangeError if a message is shorter than its fields.
      if (!(error instanceof Unreadable || error instanceof RangeError)) throw error;
      this.#isReadable = false;
      this.#report(error instanceof Unreadable ? error.message : 'a malformed message');
      return undefined;
    }
  }

  #report(bytes: string): void {
    if (!this.#hasReported) this.#onUnread(bytes);
    this.#hasReported = true;
  }
}

/** One supervisor process. Every call blocks, so virtual time stands still while it works. */

import fs from 'node:fs';
import { join } from 'node:path';

/** native/link.h has the same order, and describes each. */
export const messageTypes = [
  ...(['mount', 'variable', 'word', 'trace', 'user', 'address', 'start'] as const),
  ...(['run', 'wall', 'signal', 'accept'] as const),
  ...(['open', 'data', 'end', 'close', 'pause', 'resume', 'dns', 'connect', 'listen'] as const),
  ...(['unlisten', 'timeouts', 'refused', 'exit', 'preempted'] as const),
  ...(['unsupported', 'failure', 'idle', 'mapping', 'execute', 'hold'] as const),
  ...(['disk', 'ask', 'permit', 'begin', 'old', 'new', 'changed'] as const),
  ...(['edit', 'flush', 'path', 'stall'] as const),
  ...(['defer', 'launch', 'save', 'release', 'version'] as const),
  ...(['touched', 'client', 'unrepeatable', 'fifos', 'fork', 'ids', 'check'] as const),
  ...(['cpu_limit', 'busiest', 'signal_thread'] as const),
];

export interface Message {
  readonly type: (typeof messageTypes)[number];
  readonly id: number;
  readonly value: number;
  readonly bytes: Buffer;
}

export type Send = (type: Message['type'], id: number, value?: number, bytes?: Uint8Array) => void;

/** Starts a supervisor that reads the FIFO `to`, and writes `from`. */
export interface Starter {
  makeFifos(to: string, from: string): void;
  start(to: string, from: string): void;
}

/** What the simulation needs of a supervised program. */
export type ProgramLink = Pick<
  Link,
  'nowUs' | 'hasUnsent' | 'dropUnsent' | 'send' | 'run' | 'edit' | 'close'
>;

const headerBytes = 24;
const noBytes = Buffer.alloc(0);
const chunk = Buffer.allocUnsafe(1 << 16);
/** Taken before a guard wraps them. */
const { closeSync, openSync, readSync, writeSync } = fs;

export class Link {
  /** The time of the last `run`. */
  nowUs = 0;
  readonly #output: number;
  readonly #input: number;
  #unsent: Uint8Array[] = [];
  #hasStarted = false;
  /** After this message the supervisor only reads, so no request may wait for a response. */
  #last: Message | undefined;

  /** `folder` must be empty. The supervisor and its processes end when this process does. */
  constructor(folder: string, starter: Starter) {
    const [to, from] = [join(folder, 'to'), join(folder, 'from')];
    starter.makeFifos(to, from);
    // Until the supervisor has opened it, only this mode does not block.
    const early = openSync(to, 'r+');
    try {
      starter.start(to, from);
      this.#input = openSync(from, 'r');
      this.#output = openSync(to, 'w');
    } finally {
      closeSync(early);
    }
  }

  get hasUnsent(): boolean {
    return this.#unsent.length > 0;
  }

  dropUnsent(): void {
    this.#unsent = [];
  }

  /** The message leaves with the next `run`. */
  readonly send: Send = (type, id, value = 0, bytes = noBytes) => {
    const header = Buffer.allocUnsafe(headerBytes).fill(0);
    header.writeInt32LE(messageTypes.indexOf(type), 0);
    header.writeInt32LE(id, 4);
    header.writeDoubleLE(value, 8);
    header.writeUInt32LE(bytes.length, 16);
    this.#unsent.push(header, bytes);
  };

  /**
   * Lets the program run. While it sends nothing, it may go on for `quietUs`. The last message is
   * `idle`, `unsupported` or `failure`.
   */
  run(fromUs: number, quietUs = 0): Message[] {
    this.nowUs = fromUs;
    this.send('run', quietUs, fromUs);
    return this.#exchange();
  }

  /** Has these edits made at once. No thread runs, and unsent messages stay. */
  edit(edits: readonly Uint8Array[]): Message[] {
    const unsent = this.#hasStarted ? this.#unsent.splice(0) : [];
    for (const bytes of edits) this.send('edit', 0, 0, bytes);
    const messages = this.flush();
    this.#unsent = unsent;
    return messages;
  }

  /** Delivers the unsent messages, and returns the responses. No thread runs. */
  flush(): Message[] {
    this.send('flush', 0);
    return this.#exchange();
  }

  #exchange(): Message[] {
    this.#hasStarted = true;
    const all = Buffer.concat(this.#unsent);
    this.#unsent = [];
    if (this.#last) return [this.#last];
    try {
      for (let done = 0; done < all.length;) done += writeSync(this.#output, all, done);
      return this.#receive();
    } catch (error) {
      return [{ type: 'failure', id: 0, value: 0, bytes: Buffer.from((error as Error).message) }];
    }
  }

  /** Returns the last messages, when all its processes are gone, and with them their file locks. */
  close(): Message[] {
    closeSync(this.#output);
    const last = this.#receive(true);
    while (this.#read() > 0);
    closeSync(this.#input);
    return last;
  }

  #receive(isLast = false): Message[] {
    const messages: Message[] = [];
    for (let rest = noBytes; ;) {
      const length = this.#read();
      if (length === 0 && isLast) return messages;
      if (length === 0) throw new Error('it has ended');
      rest = Buffer.concat([rest, chunk.subarray(0, length)]);
      while (rest.length >= headerBytes && rest.length >= headerBytes + rest.readUInt32LE(16)) {
        const type = messageTypes[rest.readInt32LE(0)]!;
        const bytes = rest.subarray(headerBytes, headerBytes + rest.readUInt32LE(16));
        messages.push({ type, id: rest.readInt32LE(4), value: rest.readDoubleLE(8), bytes });
        if (type === 'unsupported' || type === 'failure') this.#last = messages.at(-1);
        if (type === 'idle' || this.#last) return messages;
        rest = rest.subarray(headerBytes + bytes.length);
      }
    }
  }

  #read(): number {
    for (;;) {
      try {
        return readSync(this.#input, chunk, 0, chunk.length, null);
      } catch (error) {
        if ((error as { code?: string }).code !== 'EINTR') throw error;
      }
    }
  }
}

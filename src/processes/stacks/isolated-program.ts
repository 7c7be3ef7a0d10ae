/** A supervised program that runs on without the simulation, so it gets no responses. */

import type { Micros } from '../../base/ids.ts';
import type { Message, ProgramLink, Send } from '../virtual/link.ts';

/** The start of a file that a process has mapped. */
export interface Mapping {
  readonly pid: number;
  readonly address: bigint;
  /** As the process sees it. */
  readonly path: string;
}

const printsWithinUs = 3_000_000;
const mostCharacters = 32 << 20;

export class IsolatedProgram {
  readonly send: Send;
  readonly #link: ProgramLink;
  #nextUs: Micros = 0;
  #hasEnded = false;

  constructor(link: ProgramLink) {
    this.#link = link;
    this.send = link.send;
  }

  /** The mappings of each process. Its program comes first. */
  processes(): Mapping[][] {
    this.send('mapping', 0);
    const all = this.#step().flatMap(({ type, id: pid, bytes }): Mapping[] => {
      const [, start, path] = /^(\w+)-\w+ \S+ 0+ \S+ \d+ +(\/.*)/.exec(String(bytes)) ?? [];
      return type === 'mapping' && path ? [{ pid, address: BigInt(`0x${start}`), path }] : [];
    });
    this.#nextUs = 0;
    return [...Map.groupBy(all, ({ pid }) => pid).values()];
  }

  /** What it writes to a connection, or prints, until that matches `end` or the time is over. */
  readUntil(end: RegExp | null, connection = 0, withinUs = printsWithinUs): string {
    const untilUs = this.#link.nowUs + withinUs;
    let text = '';
    do {
      for (const { type, id, bytes } of this.#step())
        if (type === 'data' && id === connection) text += bytes;
    } while (
      !(this.#hasEnded || end?.test(text) || text.length > mostCharacters) &&
      this.#nextUs >= 0 &&
      this.#nextUs <= untilUs
    );
    // The next step must not jump to a deadline that was not waited for.
    this.#nextUs = 0;
    return text;
  }

  #step(): Message[] {
    if (this.#hasEnded) return [];
    const messages = this.#link.run(Math.max(this.#link.nowUs, this.#nextUs));
    const last = messages.at(-1)!;
    this.#hasEnded =
      last.type !== 'idle' || messages.some(({ type }) => /^(exit|cpu_limit)$/.test(type));
    this.#nextUs = last.value;
    return messages;
  }
}

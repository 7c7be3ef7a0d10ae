/** One step of a start-up: the program gets its inputs, and runs until all of its threads wait. */

import { createHash } from 'node:crypto';
import type { Micros } from '../../base/ids.ts';
import type { Link, Message } from '../virtual/link.ts';

/** What the program did. Times are by its own clock. */
export interface Outcome {
  readonly outputs: readonly Message[];
  /** `version` messages: the files that it named for the first time. */
  readonly reads: readonly Message[];
  readonly endUs: Micros;
  /** When it next has work without an input, or -1. */
  readonly nextUs: Micros;
}

export interface Step extends Outcome {
  /** A hash of the step before it, its time and its inputs. */
  readonly key: string;
  /** A hash of `key` and `reads`, which together determine the outcome. */
  readonly id: string;
  readonly atUs: Micros;
  readonly inputs: readonly Message[];
  /** If set, every process that has made this step is replaced by its image. */
  readonly hasImage: boolean;
  /** Why the supervisor could not write the image that was wanted. */
  readonly whyNoImage?: string;
}

/** A shorter wait, such as that of a spinning lock, does not end a step. */
const leastWaitUs = 1_000;
export const longestStepUs = 5_000_000;

export function hashOf(text: string, messages: readonly Message[] = []): string {
  const hash = createHash('sha256').update(text);
  for (const { type, id, value, bytes } of messages)
    hash.update(` ${type} ${id} ${value} ${bytes.length} `).update(bytes);
  return hash.digest('hex').slice(0, 32);
}

export const has = ({ outputs }: Outcome, ...types: Message['type'][]): boolean =>
  outputs.some(({ type }) => types.includes(type));

/** Such a step is not stored, and the process that has made it goes on. */
export const isUnrepeatable = (outcome: Outcome): boolean =>
  has(outcome, 'unrepeatable', 'preempted', 'unsupported', 'failure');

export function perform(link: Link, atUs: Micros, inputs: readonly Message[]): Outcome {
  const [outputs, reads]: [Message[], Message[]] = [[], []];
  for (const { type, id, value, bytes } of inputs) link.send(type, id, value, bytes);
  for (let fromUs = atUs; ;) {
    const messages = link.run(fromUs);
    const idle = messages.at(-1)!.type === 'idle' ? messages.pop() : undefined;
    for (const one of messages)
      (one.type === 'version' ? reads : outputs).push({ ...one, bytes: Buffer.from(one.bytes) });
    const [endUs, nextUs] = [fromUs + (idle?.id ?? 0), idle?.value ?? -1];
    const isBusy = nextUs >= 0 && nextUs < endUs + leastWaitUs && endUs < atUs + longestStepUs;
    if (!isBusy || messages.some(({ type }) => type === 'ask' || type === 'exit'))
      return { outputs, reads, endUs, nextUs };
    fromUs = nextUs;
  }
}

/** The messages about files have the host's inode numbers, and are left out. */
export const summaryOf = ({ outputs, endUs, nextUs }: Outcome): string =>
  hashOf(
    `${endUs} ${nextUs}`,
    outputs.filter(({ type }) => type !== 'ask' && type !== 'changed' && type !== 'touched'),
  );

/**
 * Takes the place of a supervisor's link while the program starts. During the start-up, the program
 * has a fixed seed and wall clock, and gets its inputs only on a beat. So what it does depends only
 * on the bytes that it receives and the files that it reads, and can be stored. Its requests always
 * reach the simulation, so migrations, locks and faults are real. See README.md.
 */

import type { Micros } from '../../base/ids.ts';
import type { ResponseMask } from '../../services/observed/protocol.ts';
import { asks } from '../disk/messages.ts';
import type { Message, ProgramLink, Send } from '../virtual/link.ts';
import type { Leftovers } from './files.ts';
import { Memo, type MemoParts, SnapshotError } from './memo.ts';
import { beforeStart, nextBeat, progressAfter } from './progress.ts';

export interface StartUpParts extends MemoParts {
  /** It applies from the end of the start-up. */
  readonly seed: number;
  readonly masks: readonly ResponseMask[];
  readonly leftovers: Leftovers;
  /** `whyNoImage` is set if the started program cannot be restored. */
  onEnd(whyNoImage: string | undefined): void;
}

/** Any other input, such as a signal, ends the start-up. */
const usualInputs = /^(data|open|dns|end|close|permit)$/;
/** Only a fault, such as a pause, makes a step that late. */
const mostLateUs = 1_000;
const noBytes = Buffer.alloc(0);

const idle = (id: number, value: number): Message => ({ type: 'idle', id, value, bytes: noBytes });
const isOfListener = ({ type }: Message): boolean => type === 'listen' || type === 'unlisten';
const isOwn = ({ type }: Message): boolean => /^(client|touched|unrepeatable)$/.test(type);

export class StartUp implements ProgramLink {
  nowUs: Micros = 0;
  readonly #parts: StartUpParts;
  readonly #memo: Memo;
  #progress = beforeStart;
  #inbox: Message[] = [];
  #hasNewInput = false;
  /** The next `run` returns these first. */
  readonly #outbox: Message[];
  #wallUs: Micros = 0;
  #phase: 'starting' | 'interrupted' | 'running' | 'failed' = 'starting';

  constructor(parts: StartUpParts) {
    this.#parts = parts;
    this.#memo = new Memo(parts);
    this.#outbox = parts.leftovers.rename(this.#memo.link);
  }

  get hasUnsent(): boolean {
    return this.#phase === 'running' ? this.#memo.link.hasUnsent : this.#hasNewInput;
  }

  readonly send: Send = (type, id, value = 0, bytes = noBytes) => {
    if (this.#phase === 'running') this.#memo.link.send(type, id, value, bytes);
    else if (type === 'wall') this.#wallUs = value;
    else if (type !== 'disk' || value !== asks || this.#phase !== 'starting') {
      this.#inbox.push({ type, id, value, bytes: Buffer.from(bytes) });
      this.#hasNewInput = true;
      if (!usualInputs.test(type) && this.#phase === 'starting') this.#phase = 'interrupted';
    }
  };

  dropUnsent(): void {
    if (this.#phase === 'running') this.#memo.link.dropUnsent();
    else this.#inbox = [];
  }

  run(nowUs: Micros, quietUs: Micros = 0): Message[] {
    this.nowUs = nowUs;
    this.#hasNewInput = false;
    const { isOver, dueUs } = this.#progress;
    const goesOn = this.#phase === 'starting' && !isOver && nowUs <= dueUs + mostLateUs;
    const messages = this.#guarded(() =>
      goesOn
        ? this.#step(nowUs)
        : this.#release().run(nowUs, this.#outbox.length > 0 ? 0 : quietUs),
    );
    return [...this.#outbox.splice(0), ...messages].map((one) => this.#unmasked(one));
  }

  edit(edits: readonly Uint8Array[]): Message[] {
    return this.#guarded(() => this.#release().edit(edits));
  }

  close(): Message[] {
    return this.#memo.close();
  }

  #step(nowUs: Micros): Message[] {
    const before = this.#progress;
    const { endUs, inputsUs, dueUs } = before;
    // An immediate disk response runs a step now. Network inputs wait for a multiple of `beatUs`.
    const permits = nowUs <= endUs ? this.#inbox.filter(({ type }) => type === 'permit') : [];
    const beats = nextBeat(Math.max(0, nowUs - mostLateUs - inputsUs));
    const inputAtUs = this.#inbox.length > 0 ? inputsUs + beats : Infinity;
    const atUs = permits.length > 0 ? endUs : Math.min(dueUs, inputAtUs);
    if (nowUs < atUs) return [idle(0, atUs)];
    const taken = permits.length > 0 ? permits : this.#inbox;
    this.#inbox = this.#inbox.filter((one) => !taken.includes(one));
    const inputs = joined(taken).map((one) => this.#masked(one));
    const step = this.#memo.step(
      atUs,
      inputs,
      (outcome) => progressAfter(before, atUs, inputs, outcome).wantsImage,
    );
    this.#parts.leftovers.add(step);
    this.#progress = progressAfter(before, atUs, inputs, step);
    const { sendUs, isOver } = this.#progress;
    const outputs = step.outputs.filter((one) => !isOfListener(one) && !isOwn(one));
    if (/^(failure|unsupported)$/.test(outputs.at(-1)?.type ?? '')) return outputs;
    const nextUs = this.#inbox.length > 0 ? this.#progress.inputsUs : this.#progress.dueUs;
    return [...outputs, idle(Math.max(0, sendUs - nowUs), isOver ? sendUs : nextUs)];
  }

  /** From here on, a real process runs with the trial's seed and clock. */
  #release(): ProgramLink {
    const memo = this.#memo;
    if (this.#phase === 'running') return memo.link;
    memo.realize();
    this.#phase = 'running';
    this.#parts.onEnd(this.#progress.isOver ? memo.steps.at(-1)!.whyNoImage : undefined);
    // Its ports open only now, so that no connection arrives during the start-up.
    this.#outbox.push(...memo.steps.flatMap(({ outputs }) => outputs.filter(isOfListener)));
    memo.link.send('release', this.#parts.seed, this.#wallUs);
    for (const { type, id, value, bytes } of this.#inbox.splice(0))
      memo.link.send(type, id, value, bytes);
    return memo.link;
  }

  #guarded(call: () => Message[]): Message[] {
    let reason = 'its snapshot has failed';
    try {
      if (this.#phase !== 'failed') return call();
    } catch (error) {
      if (!(error instanceof SnapshotError)) throw error;
      this.#phase = 'failed';
      reason += `: ${error.message}`;
    }
    return [{ type: 'failure', id: 0, value: 0, bytes: Buffer.from(reason) }];
  }

  #masked(one: Message): Message {
    if (one.type !== 'data') return one;
    const bytes = this.#parts.masks.reduce<Uint8Array>(
      (all, mask) => mask.received(one.id, all),
      one.bytes,
    );
    return { ...one, bytes: Buffer.from(bytes) };
  }

  #unmasked(one: Message): Message {
    if (one.type !== 'data' || one.id <= 0) return one;
    const bytes = this.#parts.masks.reduce<Uint8Array>(
      (all, mask) => mask.sent(one.id, all),
      one.bytes,
    );
    return bytes === one.bytes ? one : { ...one, bytes: Buffer.from(bytes) };
  }
}

/** By connection, and joined, so that the network's order and segments leave no trace. */
function joined(messages: readonly Message[]): Message[] {
  const inputs: Message[] = [];
  for (const one of messages.toSorted((a, b) => a.id - b.id)) {
    const last = inputs.at(-1);
    const continues = one.type === 'data' && last?.type === 'data' && last.id === one.id;
    if (continues) inputs.pop();
    inputs.push(continues ? { ...one, bytes: Buffer.concat([last.bytes, one.bytes]) } : one);
  }
  return inputs;
}

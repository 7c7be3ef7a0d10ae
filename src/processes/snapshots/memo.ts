/**
 * The steps of one start-up. While they are in the cache, no process runs. At an unknown step, the
 * nearest image is restored and repeats the steps since then. A process that has written an image
 * is replaced by it too, so that a cold and a warm cache give the same run.
 */

import { rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Micros } from '../../base/ids.ts';
import { asks } from '../disk/messages.ts';
import type { Link, Message } from '../virtual/link.ts';
import type { SnapshotCache } from './cache.ts';
import { areCurrent, editsOf, Reads } from './files.ts';
import { hashOf, isUnrepeatable, type Outcome, perform, type Step, summaryOf } from './step.ts';

export interface MemoParts {
  /** A hash of all that the start-up depends on, apart from its inputs and its files. */
  readonly identity: string;
  readonly cache: SnapshotCache;
  /** A folder of the trial, for an image that the cache cannot take. */
  readonly spareFolder: string;
  /** The wall clock when the program starts. */
  readonly wallUs: Micros;
  /** A supervisor that has the machine's files, and no program yet. */
  startSupervisor(): Link;
}

/** The start-up cannot go on. */
export class SnapshotError extends Error {}

/** In the order of `SaveResult` in native/snapshot/start-up.c. */
const [saved, declined] = [0, 1];

export class Memo {
  readonly steps: Step[] = [];
  /** The current supervisor. */
  link: Link;
  readonly #parts: MemoParts;
  readonly #known: Map<string, Step[]>;
  readonly #reads = new Reads();
  readonly #unstored: Step[] = [];
  #hasProcess = false;

  constructor(parts: MemoParts) {
    this.#parts = parts;
    this.#known = parts.cache.stepsOf(parts.identity);
    this.link = parts.startSupervisor();
  }

  /** `wantsImage` must depend only on the steps so far. */
  step(atUs: Micros, inputs: Message[], wantsImage: (outcome: Outcome) => boolean): Step {
    const key = hashOf(`${this.steps.at(-1)?.id ?? this.#parts.identity} ${atUs}`, inputs);
    const candidates = this.#known.get(key) ?? [];
    const known = this.#hasProcess
      ? undefined
      : candidates.find(({ reads }) => areCurrent(this.link, reads));
    if (known) this.#reads.add(known);
    const step = known ?? this.#newStep(key, atUs, inputs, wantsImage);
    this.steps.push(step);
    if (!isUnrepeatable(step) && !candidates.some(({ id }) => id === step.id))
      this.#unstored.push(step);
    if (step.hasImage) this.#store();
    return step;
  }

  /** Afterwards `link` has a process in the state that the steps so far lead to. */
  realize(): void {
    this.#store();
    if (this.#hasProcess) return;
    const { cache } = this.#parts;
    let image: string | undefined;
    const at = this.steps.findLastIndex((one) => {
      image = one.hasImage ? cache.imageOf(one) : undefined;
      return image !== undefined;
    });
    this.#edit(this.steps.slice(0, at + 1));
    this.#launch(image);
    for (const step of this.steps.slice(at + 1)) {
      if (summaryOf(perform(this.link, step.atUs, step.inputs)) !== summaryOf(step))
        throw new SnapshotError('its start-up did not repeat');
      const image = step.hasImage ? this.#save() : undefined;
      if (image?.whyNot) throw new SnapshotError(image.whyNot);
      if (image?.path) this.#continueFrom(image.path, step.id);
    }
  }

  /** Leaves the files as the steps so far have, and returns the supervisor's last messages. */
  close(): Message[] {
    this.#store();
    if (!this.#hasProcess) this.link.edit(this.steps.flatMap(editsOf));
    return this.link.close();
  }

  #newStep(
    key: string,
    atUs: Micros,
    inputs: Message[],
    wantsImage: (outcome: Outcome) => boolean,
  ): Step {
    if (!this.#hasProcess) this.realize();
    const outcome = perform(this.link, atUs, inputs);
    const image = !isUnrepeatable(outcome) && wantsImage(outcome) ? this.#save() : undefined;
    const reads = this.#reads.add({ ...outcome, reads: outcome.reads.concat(image?.reads ?? []) });
    const id = hashOf(key, reads);
    if (image?.path) this.#continueFrom(image.path, id);
    const whyNot = image?.whyNot ? { whyNoImage: image.whyNot } : {};
    return { ...outcome, key, id, atUs, inputs, reads, hasImage: !!image?.path, ...whyNot };
  }

  #save(): { path?: string; whyNot?: string; reads: Message[] } {
    const { cache, spareFolder } = this.#parts;
    const reads: Message[] = [];
    for (const path of [cache.newDraft() ?? [], join(spareFolder, 'image')].flat()) {
      const messages = this.#request('save', path);
      const { value, bytes } = messages.find(({ type }) => type === 'save')!;
      reads.push(...messages.filter(({ type }) => type === 'version'));
      if (value === saved) return { path, reads };
      if (value === declined) return { whyNot: String(bytes), reads };
    }
    throw new SnapshotError('no disk has room for its image');
  }

  #continueFrom(draft: string, id: string): void {
    const { cache, startSupervisor } = this.#parts;
    const cached = dirname(draft) === cache.folder ? cache.add(draft, id) : null;
    this.link.close();
    this.link = startSupervisor();
    try {
      this.#launch(cached ?? draft);
    } finally {
      if (cached === null) rmSync(draft, { force: true });
    }
  }

  #launch(image: string | undefined): void {
    this.#hasProcess = true;
    this.link.send('disk', 0, asks);
    if (image === undefined) this.link.send('wall', 0, this.#parts.wallUs);
    this.#request('launch', image ?? '');
  }

  #request(type: 'launch' | 'save', path: string): Message[] {
    const folder = dirname(path) === this.#parts.cache.folder ? 0 : 1;
    this.link.send(type, folder, 0, Buffer.from(`${basename(path)}\0`));
    return checked(this.link.flush());
  }

  #edit(steps: readonly Step[]): void {
    checked(this.link.edit(steps.flatMap(editsOf)));
  }

  #store(): void {
    this.#parts.cache.addSteps(this.#parts.identity, this.#unstored.splice(0));
  }
}

function checked(messages: Message[]): Message[] {
  const last = messages.at(-1)!;
  if (last.type !== 'idle') throw new SnapshotError(String(last.bytes));
  return messages;
}

/**
 * A flow's source or destination whose records come from the scenario's own `read` function. When
 * they were written is unknown, so an explanation shows the requests to real servers that contain
 * their ids.
 */

import { secondsToMicros } from '../../../base/time.ts';
import type { CommandRunner, FilesUsed } from '../../commands/runner.ts';
import type { ServiceContext } from '../../context/context.ts';
import { type EndSource, type FailedWrite, type Item, keyOfFields } from '../../context/end.ts';
import type { RealMachine } from '../../declared/command-fields.ts';
import type { DeclaredEnd } from '../../declared/ends.ts';
import { byMention, hasWord } from '../../effects/table/words.ts';
import {
  acceptsOldRecords,
  hasHostFiles,
  keepsOutputs,
  oldRecords,
  whyMayBeOld,
} from '../../flow/old-records.ts';
import { lostWrite } from '../../flow/written.ts';
import type { EventOrigin } from '../../observed/effects.ts';
import type { Entry } from '../../observed/entry.ts';
import type { StoryStep } from '../../story/steps.ts';
import type { Story } from '../../story/story.ts';
import { pollWhile } from '../poll.ts';
import type { ServiceTrial } from '../trial.ts';
import { timeLimit } from './time-limit.ts';

type Request = EventOrigin & { readonly server?: string };

const mostFailures = 4;
const readsWithinUs = secondsToMicros(30);
const tooSlow = 'it did not return within 30 s, or needed over 30,000 round trips: read in batches';

const seesOnlyHost =
  "It read nothing through node:fs or its parameter, and a library sees only the host's files: open a file as in read: ({ api }) => open(api.pathOf('orders.db')). If it needs no file";

export class ReadEnd implements EndSource {
  problem: string | null = null;
  readonly #context: ServiceContext;
  readonly #end: DeclaredEnd;
  readonly #commands: CommandRunner;
  readonly #files: FilesUsed = { hasRead: false, hasMissed: false };
  #hasUsedMachine = false;
  #entries: readonly Entry[] = [];
  #failures = 0;
  #state: 'idle' | 'reading' | 'final' | 'located' = 'idle';

  constructor(context: ServiceContext, end: DeclaredEnd, commands: CommandRunner) {
    this.#context = context;
    this.#end = end;
    this.#commands = commands;
  }

  /** Whether the final call of `read` was made. False if the trial ended before that. */
  get isFinal(): boolean {
    return this.#state === 'final' || this.#state === 'located';
  }

  /**
   * Returns the records of the last completed call of `read`. Until `finish` is called, it also
   * starts the next call in the background.
   */
  entries(itemOf: (entry: Entry) => Item): readonly Entry[] {
    if (this.#state === 'idle') {
      this.#state = 'reading';
      void this.#read()
        .catch(String)
        .then((result) => {
          if (this.#state !== 'reading') return;
          this.#state = 'idle';
          this.#take(result);
        });
    }
    if (this.#state === 'final') [this.#entries, this.#state] = [this.#located(itemOf), 'located'];
    return this.#entries;
  }

  /** Calls `read` one last time, for the records to check. The services must have stopped. */
  async finish(trial: ServiceTrial): Promise<void> {
    const results: (Entry[] | string)[] = [];
    this.#state = 'final';
    void this.#read()
      .catch(String)
      .then((result) => results.push(result));
    const hasTime = timeLimit(trial, readsWithinUs);
    await pollWhile(trial, () => results.length === 0 && hasTime());
    this.#take(results[0] ?? tooSlow, true);
    this.#checkFiles(trial.scenario);
  }

  /**
   * Warns if `read` may have read the host's own files instead of the trial's. Those outlive a
   * trial, so they may hold records of an earlier one. Unless the scenario accepts that risk, this
   * makes the check inconclusive.
   */
  #checkFiles(scenario: ServiceTrial['scenario']): void {
    const { hasRead, hasMissed } = this.#files;
    const seesTrial = hasRead || this.#hasUsedMachine || (hasMissed && this.#entries.length === 0);
    if (seesTrial && !hasHostFiles(scenario)) return;
    const { name } = this.#end;
    const [subject, doubt] = hasHostFiles(scenario)
      ? ['hostFiles', keepsOutputs]
      : [name, seesOnlyHost];
    const message = `${name} may have records from before the trial`;
    this.#context.findings.warnings.add(oldRecords, subject, message);
    const accepted = scenario.acceptGaps ?? [];
    if (!acceptsOldRecords(subject, accepted))
      this.problem ??= `it ${whyMayBeOld(doubt, subject, accepted)}`;
  }

  /**
   * Stores the records that `read` returned, or counts its error. A final or repeated error sets
   * `problem`, which is never cleared, because the trial stops waiting for outputs once it is set.
   */
  #take(result: Entry[] | string, isFinal = false): void {
    if (typeof result !== 'string') [this.#entries, this.#failures] = [result, 0];
    else if (isFinal || ++this.#failures >= mostFailures) this.problem ??= result;
  }

  /**
   * The file writes of record `id`, if all of them were lost. Empty if the scenario has a real
   * server: only without one is it certain that `read` gets its records from files.
   */
  failedWrites(id: string): FailedWrite[] {
    const { effects, declared } = this.#context;
    if ([...declared.values()].some(({ isCommand }) => isCommand)) return [];
    const writes = effects.writes
      .of('files')
      .writes.filter(({ record }) => hasWord(record.value, id));
    return writes.every(({ isLost }) => isLost)
      ? writes.map((one) => lostWrite(this.#context, one, id))
      : [];
  }

  tell(story: Story, { origin }: Item, record: string): StoryStep {
    const { server }: Request = origin;
    return story.add(origin, server ? { did: 'mention', record, server } : { did: 'has', record });
  }

  async #read(): Promise<Entry[]> {
    const watched = (machine: RealMachine): RealMachine =>
      new Proxy(machine, {
        get: (_, field: keyof RealMachine) => {
          this.#hasUsedMachine = true;
          return machine[field];
        },
      });
    const machines = Object.fromEntries(
      Object.entries(this.#commands.machines).map(([name, one]) => [name, watched(one)]),
    );
    const rows = await this.#commands.read(() => this.#end.read!(machines), this.#files);
    if (!Array.isArray(rows)) throw new Error('read must return an array of records');
    const origin = { machine: this.#end.name, incarnation: 0, atUs: this.#context.now() };
    const exact = (_: string, one: unknown): unknown => (typeof one === 'bigint' ? `${one}` : one);
    return rows.map((row) => {
      const value = typeof row === 'string' ? row : JSON.stringify(row ?? null, exact);
      return { origin, record: { key: keyOfFields(row ?? {}), value } };
    });
  }

  /**
   * Returns the records, each with a guess at who wrote it and when (`origin`): the first request
   * to a real server that mentions its id, since no earlier one can have written it. Records that
   * share an id get a guess only if there is exactly one such request for each.
   */
  #located(itemOf: (entry: Entry) => Item): Entry[] {
    const { effects, declared } = this.#context;
    const requests = effects.traffic.connections
      .filter(({ server }) => declared.get(server)?.isCommand)
      .flatMap(({ server, exchanges }) =>
        exchanges.map(({ origin, sent }) => ({ origin: { ...origin, server }, sent })),
      )
      .sort((a, b) => a.origin.atUs - b.origin.atUs);
    const mentioning = byMention(requests, ({ sent }) => sent);
    const origins = new Map<Entry, Request | undefined>();
    for (const [id, copies] of Map.groupBy(this.#entries, (one) => itemOf(one).ids[0] ?? '')) {
      const found = mentioning(id);
      if (copies.length > 1 && copies.length !== found.length) continue;
      for (const [at, copy] of copies.entries()) origins.set(copy, found[at]?.origin);
    }
    return this.#entries.map((one) => ({ ...one, origin: origins.get(one) ?? one.origin }));
  }
}

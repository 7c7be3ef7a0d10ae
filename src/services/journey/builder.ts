/** Turns a record's traced path (its journey) into the steps of a failure report (a story). */

import type { Micros } from '../../base/ids.ts';
import type { Work } from '../../node-runtime/probe/work.ts';
import { tableOf } from '../effects/table/table.ts';
import { mentions } from '../effects/table/words.ts';
import { isOfCluster } from '../faults/reach.ts';
import { isSameProcess } from '../observed/effects.ts';
import { briefError } from '../story/brief.ts';
import type { ProcessFacts, StoryStep } from '../story/steps.ts';
import { Story } from '../story/story.ts';
import { isHarmless } from './arrived.ts';
import { type Effect, effectsIn, keyOfSite, workOf } from './effects.ts';
import { tellFault } from './interruption.ts';
import type { Attempt, Hop, Journey } from './journey.ts';
import type { Fact, Outcome } from './outcome.ts';
import { nameOfWork, writersOf } from './sources.ts';

const mostEffects = 8;
const mostAside = 2;
const mostRejected = 6;
/**
 * How long a request is assumed to take to reach its server. It is used to estimate when a real
 * process sent one, because only the arrival time is recorded.
 */
const arrivesWithinUs = 20_000;

/** Keeps only the first and the last element of each kind, to shorten a series of retries. */
function endsOf<T>(all: readonly T[], kindOf: (one: T) => string): T[] {
  const ends = [...Map.groupBy(all, kindOf).values()].flatMap((same) => [same[0], same.at(-1)]);
  return all.filter((one) => ends.includes(one));
}

function factsOf({ did, text, endUs, written, call, isGone }: Fact): ProcessFacts {
  if (written) return { did: 'recall' };
  if (did === 'line' && call) return { did: 'pass' };
  switch (did) {
    case 'throw':
      return { did, error: briefError(text!), times: 1 };
    case 'catch':
      return { did, error: text === undefined ? null : briefError(text) };
    case 'log':
      return { did, text: briefError(text!) };
    case 'timer':
    case 'store':
      return {
        did: 'defer',
        to: did === 'store' ? 'buffer' : did,
        isOpen: endUs === Infinity && !isGone,
      };
    case 'await':
      return { did, ms: null };
    case 'promise':
      return { did: 'detach' };
    default:
      return { did: did === 'branch' || did === 'discard' ? did : 'last-line' };
  }
}

export class StoryBuilder {
  readonly story: Story;
  readonly journey: Journey;

  constructor(journey: Journey, story = new Story(journey.given.context)) {
    this.journey = journey;
    this.story = story;
  }

  hop({ effect, isMatch, batch }: Hop): StoryStep | undefined {
    const step = effect.tell(this.story, this.journey.id);
    if (effect.call === undefined) return step;
    return this.story.note(step, isMatch ? { isMatch } : batch > 1 ? { batch } : {});
  }

  arrival({ tell, handling }: Attempt): StoryStep | undefined {
    const entered = handling?.works[0]?.steps.find(({ did }) => did === 'enter');
    return tell?.(this.story, entered?.site);
  }

  /**
   * Adds to the story each write and delivery that took the record from the input to `to`, and what
   * other services did with the same copies.
   */
  path(to: Hop): void {
    for (const hop of this.journey.pathTo(to)) {
      if (hop.parent) {
        this.arrival(hop.parent);
        this.aside(hop.parent.hop, hop.parent.service);
      }
      this.hop(hop);
    }
  }

  /**
   * Adds to the story what services other than `service` did when they first got this copy of the
   * record: the delivery, and their first few calls or writes.
   */
  aside({ attempts }: Hop, service: string): void {
    const others = attempts.filter((one) => one.service !== service);
    for (const [attempt] of Map.groupBy(others, (one) => one.service).values()) {
      this.arrival(attempt!);
      for (const one of attempt!.effects.slice(0, mostAside)) this.hop(one);
    }
  }

  fact({ origin: { machine } }: Attempt, fact: Fact): StoryStep {
    const { atUs, site, batch, did, isDropped } = fact;
    // Show a promise that the code returned as an `await`, because the caller awaits it.
    const facts = factsOf(did === 'promise' && !isDropped ? { ...fact, did: 'await' } : fact);
    const step = this.story.add({ machine, atUs, site }, facts);
    return this.story.note(step, batch > 1 ? { batch } : {})!;
  }

  /**
   * Adds to the story one delivery of the record to a process: its arrival, the calls and writes
   * that it caused, the notable lines of code, and the faults that made it fail.
   */
  attempt(attempt: Attempt, outcome: Outcome, marked?: Fact): void {
    this.arrival(attempt);
    const kindOf = ({ effect }: Hop): string =>
      `${effect.call?.operation ?? effect.place} ${keyOfSite(effect.origin.site)}`;
    const effects = endsOf(attempt.effects, kindOf).slice(-mostEffects);
    const shown = [...this.#shown(outcome), ...(marked ? [marked] : [])];
    const given = attempt.handling?.works[0]?.lastGiven;
    const lines = [...shown, ...effects.map(({ effect }) => effect.origin)].map(
      (one) => one.site?.text,
    );
    if (given && !lines.includes(given.site!.text))
      shown.push({ ...given, batch: 1, call: given.site });
    shown.sort((a, b) => (a === b ? 0 : a.order - b.order));
    const parts = [
      ...shown.map((fact) => ({ atUs: fact.atUs, tell: () => this.fact(attempt, fact) })),
      ...effects.map((one) => ({ atUs: one.effect.origin.atUs, tell: () => this.hop(one) })),
    ];
    this.#faults(attempt, outcome);
    for (const { tell } of parts.sort((a, b) => a.atUs - b.atUs)) tell();
    this.story.details(() => this.#rejectedSends(attempt));
    for (const fact of shown) this.writerOf(attempt, fact);
    for (const { effect } of effects) this.writerOf(attempt, effect);
  }

  /**
   * Adds to the story the writes for other records that affected `read`: the one whose value it
   * got, and one that it just missed. Returns the story's step for the write whose value it got.
   */
  writerOf(attempt: Attempt, read: Fact | Effect): StoryStep | undefined {
    const [{ story }, { given }] = [this, this.journey];
    const add = (work: Work | undefined, tell: () => StoryStep | undefined) =>
      story.details(tell, { doneFor: nameOfWork(given, work) });
    if ('did' in read) {
      const where = { ...attempt.origin, ...read.written };
      return read.written && add(read.written.work, () => story.add(where, { did: 'remember' }));
    }
    const { seen, missed } = writersOf(given, attempt, read) ?? {};
    return [seen, missed].map(
      (one) => one && add(workOf(given, one.origin), () => one.tell(story, '')),
    )[0];
  }

  #shown({ facts, deferred, open, error, release }: Outcome): Fact[] {
    const own = facts.filter(({ batch }) => batch === 1);
    const of = (did: Fact['did'], all = own): Fact[] => all.filter((one) => one.did === did);
    const once = (all: readonly Fact[]): Fact[] => [
      ...new Map(all.map((one) => [one.site?.text, one])).values(),
    ];
    const branches = once(of('branch'));
    const choices = branches.filter(({ isInHelper }) => !isInHelper);
    const troubled =
      error !== undefined && error.batch > 1
        ? facts.filter(({ atUs }) => atUs === error.atUs)
        : own;
    // Omit the wait for the commit, which the story already shows as a step.
    const waits = open.filter(
      ({ did, call }) => (did === 'await' || did === 'promise') && !(call && call === release),
    );
    const shown = new Set([
      ...branches.slice(-3),
      ...choices.slice(-2),
      ...once(of('promise').filter(({ isDropped }) => isDropped)).slice(-2),
      ...once(of('line')).slice(-3),
      ...once(deferred).slice(-2),
      ...once(of('throw', troubled)).slice(-2),
      ...once(of('catch', troubled)).slice(-2),
      ...once(of('log', troubled)).slice(-3),
      ...waits.slice(0, 1),
      ...waits.slice(-1),
    ]);
    return facts.filter((one) => shown.has(one));
  }

  /**
   * Adds to the story the sends of the record that a fault rejected. Each is numbered ("3 of 9"),
   * because the middle of a long series is left out.
   */
  #rejectedSends({ origin }: Attempt): void {
    const [{ story }, { given, id }] = [this, this.journey];
    const own = tableOf(given.context).filter(
      (row) =>
        row.rejection && isSameProcess(row.origin, origin) && id !== '' && mentions(row.text, id),
    );
    for (const [at, row] of own.entries())
      if (at + 1 < mostRejected || at + 1 === own.length)
        row.tell(story, `${id}, rejected send ${at + 1} of ${own.length}`);
  }

  #faults({ origin, effects }: Attempt, { facts }: Outcome): void {
    const { given } = this.journey;
    const { context } = given;
    const isCluster = (machine: string): boolean => isOfCluster(context, machine);
    const failed = effects.findLast(
      ({ effect }) =>
        (effect.isFailed && !isHarmless(given, effect)) || effect.message?.isAcknowledged === false,
    )?.effect;
    const wait = facts.findLast(({ did, isOk }) => did === 'await' && isOk === false);
    if (failed !== undefined && !failed.failure?.isInStore) {
      const { origin: sent, doneUs, server, failure } = failed;
      const isServer = (machine: string): boolean => machine === server;
      // Search for faults from the time when the code made the call, because a fault that targets a
      // request acts before the request reaches its server.
      const asked = facts.findLast(
        ({ call, atUs }) => call && call === sent.site && atUs <= sent.atUs,
      );
      const isReal = !!context.processes.of(origin)?.log;
      const from = { ...sent, atUs: asked?.atUs ?? sent.atUs - (isReal ? arrivesWithinUs : 0) };
      if (failure?.fate === 'lost' && !failure.hasFailed) this.#truncation(sent.atUs, server!);
      else
        tellFault(
          context,
          this.story,
          from,
          Number.isFinite(doneUs) ? doneUs : sent.atUs,
          isServer,
        );
    } else if (wait !== undefined) {
      const isSend = effectsIn(given).sendingSites.has(keyOfSite(wait.call));
      const from = { ...origin, atUs: wait.atUs, ...(wait.call && { site: wait.call }) };
      tellFault(context, this.story, from, wait.endUs, (machine) => isSend && isCluster(machine));
    }
  }

  /**
   * Adds to the story the fault that presumably destroyed a stored write: the first one that hit
   * `server` after `storedUs`.
   */
  #truncation(storedUs: Micros, server: string): void {
    const { disturbances, now } = this.journey.given.context;
    const fault = disturbances(storedUs, now()).find(({ machines }) => machines.includes(server));
    if (fault !== undefined) this.story.fault(fault, server);
  }
}

/**
 * Works out how one delivery of a record to a process ended (with an error, unfinished work or a
 * discarded buffer), from the steps that code instrumentation recorded.
 */

import { isSameCall } from '../../node-runtime/probe/call-chain.ts';
import type { SourceSite } from '../../node-runtime/probe/probe.ts';
import { elementsOf, stateOf } from '../../node-runtime/probe/values.ts';
import type { WorkStep } from '../../node-runtime/probe/work.ts';
import { oncePer } from '../context/end.ts';
import type { EventOrigin } from '../observed/effects.ts';
import { handlingsOf } from '../observed/handlings.ts';
import { isHarmless } from './arrived.ts';
import { effectsIn, type FlowCase, keyOfSite, workOf } from './effects.ts';
import type { Attempt } from './journey.ts';

export interface Fact extends WorkStep {
  /** The number of records in the batch for which this step ran. */
  readonly batch: number;
  /** For a step that put a value in a collection: the value was removed without being used. */
  isGone?: boolean;
}

export interface Outcome {
  /** What the code did for this delivery of the record (awaits, branches, errors), in order. */
  readonly facts: readonly Fact[];
  /**
   * The steps that postponed work with a timer or a buffer. A line counts only if, for at least one
   * record, a write followed once that delay had ended.
   */
  readonly deferred: readonly Fact[];
  /** The awaits, promises, timers and buffered values still pending when the process ended. */
  readonly open: readonly Fact[];
  readonly release: SourceSite | undefined;
  /** The line that removed the record from a buffer without using it. */
  readonly discard: Fact | undefined;
  /**
   * The last `throw` or `catch` for the record. Errors that the code recovered from, here or for a
   * record that reached its output, do not count.
   */
  readonly error: Fact | undefined;
  /** The last statement that ran for the record. */
  readonly last: Fact | undefined;
}

/**
 * The source lines that postpone a write with a timer or a buffer: for some record, a write
 * followed once the timer had fired or the value was taken out. That excludes timeouts and sets of
 * seen ids, which also outlive a handler run but never lead to a write.
 */
const deferringSites = oncePer((given: FlowCase): Set<string> => {
  const { byWork, outputs } = effectsIn(given);
  const writtenUs = new Map<object, number>();
  const writes = [...byWork].flatMap(([work, all]) =>
    all.flatMap(({ origin, isWrite }) => (isWrite ? { work, atUs: origin.atUs } : [])),
  );
  const written = outputs.flatMap(({ origin }) => {
    const work = workOf(given, origin);
    return work ? { work, atUs: origin.atUs } : [];
  });
  const latest = new Map(
    [...writes, ...written].sort((a, b) => a.atUs - b.atUs).map((one) => [one.work, one.atUs]),
  );
  for (const [{ handlings }, atUs] of latest)
    for (const one of handlings) writtenUs.set(one, Math.max(atUs, writtenUs.get(one) ?? 0));
  const sites = new Set<string>();
  for (const handling of given.context.processes.all.flatMap(handlingsOf)) {
    for (const { did, site, atUs, endUs } of handling.works[0]!.steps) {
      const isDeferred = (did === 'timer' || did === 'store') && endUs > atUs;
      if (isDeferred && (writtenUs.get(handling) ?? -1) >= endUs) sites.add(keyOfSite(site));
    }
  }
  return sites;
});

/**
 * Summarises what the code did with one delivery of a record, and what it left unfinished.
 * `release` is the source line that acknowledged the record, for example by a commit.
 */
export function outcomeOf(given: FlowCase, attempt: Attempt, release?: SourceSite): Outcome {
  const byOrder = (a: Fact, b: Fact): number => a.order - b.order;
  const works = [...attempt.works];
  const facts = works
    .flatMap(([{ steps }, batch]) => steps.map((step): Fact => ({ ...step, batch })))
    .sort(byOrder);
  const lasts = works.flatMap(([{ last }, batch]): Fact[] => (last ? [{ ...last, batch }] : []));
  const last = lasts.sort(byOrder).findLast(({ batch }) => batch === 1) ?? lasts.at(-1);
  const isReached = facts.some(({ batch }) => batch === 1);
  // Whether a timer only belongs to an `await sleep()`, and so postpones no work.
  const isSlept = (timer: Fact): boolean =>
    facts.some(
      ({ did, atUs, endUs }) => did === 'await' && atUs === timer.atUs && endUs === timer.endUs,
    );
  const deferred = facts.filter(
    (one) =>
      (one.did === 'store' || (one.did === 'timer' && !isSlept(one))) &&
      one.endUs > one.atUs &&
      deferringSites(given).has(keyOfSite(one.site)),
  );
  const unused = deferred.filter(({ did, endUs }) => did === 'store' && endUs === Infinity);
  const discard = facts.findLast(
    ({ did, order }) => did === 'discard' && unused.some((one) => one.order < order),
  );
  for (const one of unused)
    one.isGone =
      discard !== undefined ||
      (one.held !== undefined && !elementsOf(one.held[0]).includes(one.held[1]));
  /**
   * Whether an `await` or a promise is part of this record's work. What its batch waits for
   * afterwards, such as the next poll, is not.
   */
  const isForIt = ({ batch, isForOther, call }: Fact): boolean =>
    batch === 1 ||
    !isReached ||
    (!isForOther && effectsIn(given).writingSites.has(keyOfSite(call)));
  const awaits = facts.filter(
    (one) => one.did === 'await' && one.endUs === Infinity && isForIt(one),
  );
  const promises = facts.filter(
    (one) =>
      one.did === 'promise' &&
      (one.isDropped || awaits.length === 0) &&
      isForIt(one) &&
      stateOf(one) === 'pending',
  );
  const waits = [...awaits, ...promises];
  const isReleasing =
    release !== undefined && waits.some(({ call }) => keyOfSite(call) === keyOfSite(release));
  const isDone = isReleasing && !awaits.some(({ isLast }) => isLast === false);
  const open = [
    ...deferred.filter(({ endUs, isGone }) => endUs === Infinity && !isGone),
    ...(isDone ? [] : waits),
  ];
  return {
    facts,
    deferred,
    discard,
    release,
    open: open.sort(byOrder),
    error: errorOf(given, attempt, facts),
    last,
  };
}

function errorOf(given: FlowCase, { effects }: Attempt, facts: readonly Fact[]): Fact | undefined {
  const error = facts.findLast((one) => /throw|catch/.test(one.did) && !isHarmless(given, one));
  if (error === undefined) return undefined;
  const isChoice = ({ did, batch, isInHelper }: Fact): boolean =>
    did === 'branch' && batch === 1 && !isInHelper;
  // Ignore an error of the whole batch if this record had already taken an early exit before it.
  if (error.batch > 1 && facts.some((one) => isChoice(one) && one.order < error.order))
    return undefined;
  const later = facts.filter(({ order }) => order > error.order);
  const failed = facts.findLast(({ did, isOk }) => did === 'await' && isOk === false);
  if (later.some(({ site, isOk }) => isOk && site === failed?.site)) return undefined;
  // The code handled the error if a later call succeeded (say, a query after a cache error), and
  // the code then took an early exit.
  const fallback = effects.find(
    ({ effect }) => !effect.isFailed && effect.origin.atUs >= error.atUs,
  );
  const hasDecided =
    fallback && later.some((one) => isChoice(one) && one.atUs >= fallback.effect.doneUs);
  return hasDecided ? undefined : error;
}

/** Whether a write or call is a retry: the same line had already failed for this delivery. */
export const isRetry = (given: FlowCase, attempt: Attempt, { site, atUs }: EventOrigin): boolean =>
  attempt.effects.some(
    ({ effect }) =>
      effect.isFailed && isSameCall(effect.origin.site, site) && effect.origin.atUs < atUs,
  ) ||
  outcomeOf(given, attempt).facts.some(
    (one, _, all) =>
      one.isOk === false &&
      one.endUs <= atUs &&
      (isSameCall(one.call, site) ||
        all.some(
          (next) =>
            next.site === one.site &&
            next.order > one.order &&
            next.atUs <= atUs &&
            next.endUs >= atUs &&
            next.did === 'await',
        )),
  );

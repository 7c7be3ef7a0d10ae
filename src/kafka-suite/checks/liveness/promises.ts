/**
 * Verifies the latency and availability bounds in a scenario's `promises`. It does not verify any
 * bound that the scenario does not state.
 */

import type { Micros } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { microsToMs, msToMicros } from '../../../base/time.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { TimePromise } from '../../config/promises.ts';
import type { History } from '../../history/history.ts';
import type { Checker, Report } from '../contract.ts';
import { type Evidence, operationEvidence, sendEvidence } from '../evidence.ts';
import { availabilityPromised, latencyPromised } from './properties.ts';

/** A send or another operation, as far as time goes. */
interface Timed {
  readonly invokedUs: Micros;
  readonly completedUs: Micros;
  readonly outcome: string;
  readonly evidence: () => Evidence;
}

/** `calmUs`: from when on all was well again; Infinity where that never came. */
export function promisesChecker(promises: readonly TimePromise[], calmUs: () => Micros): Checker {
  return ({ history, endUs }, report) => {
    for (const promise of promises) {
      const timed = timedOf(history, promise.of);
      const calm = timed.filter(({ invokedUs }) => invokedUs >= calmUs());
      if (promise.promise === 'latency' && calm.length > 0) checkLatency(promise, calm, report);
      if (promise.promise === 'availability' && timed.length > 0)
        checkAvailability(promise, timed, endUs, report);
    }
  };
}

/** Names the first promise that had no operation to measure, and the remedy. */
export function whyUnchecked(
  promises: readonly TimePromise[],
  history: History,
  calmUs: Micros,
): string | null {
  for (const [index, { promise, of }] of promises.entries()) {
    const timed = timedOf(history, of);
    const field = `promises.${index} was not checked`;
    if (timed.length === 0)
      return `${field}: no operation of the kind "${of}" began. Correct its field of`;
    if (promise === 'latency' && !timed.some(({ invokedUs }) => invokedUs >= calmUs))
      return `${field}: no "${of}" began after the cluster had recovered. Raise phases.calmMs`;
  }
  return null;
}

function timedOf({ sends, operations }: History, of: string): readonly Timed[] {
  if (of === 'produce')
    return sends.map((send) => ({
      invokedUs: send.invokedUs,
      completedUs: send.completedUs,
      outcome: send.outcome,
      evidence: () => sendEvidence(send),
    }));
  return operations.all
    .filter(({ kind }) => kind === of)
    .map((operation) => ({
      invokedUs: operation.invokedUs,
      completedUs: operation.completedUs,
      outcome: operation.outcome,
      evidence: () => operationEvidence(operation),
    }));
}

/** What was never done counts as longer than anything. */
function checkLatency(
  { of, percentile, withinMs }: Extract<TimePromise, { promise: 'latency' }>,
  calm: readonly Timed[],
  report: Report,
): void {
  const tookUs = ({ invokedUs, completedUs, outcome }: Timed): Micros =>
    outcome === 'ok' ? completedUs - invokedUs : Number.MAX_SAFE_INTEGER;
  atRisk(latencyPromised);
  const sorted = calm.toSorted((a, b) => tookUs(a) - tookUs(b));
  const last = sorted[Math.ceil((percentile * sorted.length) / 100) - 1]!;
  if (tookUs(last) <= msToMicros(withinMs)) return holds;
  const tookMs = microsToMs(tookUs(last));
  report(latencyPromised, {
    about: { of, percentile, withinMs, tookMs, count: sorted.length },
    atUs: last.invokedUs,
    partition: null,
    evidence: [last.evidence()],
  });
}

/** A time in which somebody tried, and nothing was done. */
interface Silence {
  /** Who tried first, or was still trying when something was done last. */
  readonly by: Timed;
  readonly fromUs: Micros;
  readonly untilUs: Micros;
}

function checkAvailability(
  { of, withinMs }: TimePromise,
  timed: readonly Timed[],
  endUs: Micros,
  report: Report,
): void {
  atRisk(availabilityPromised);
  const longest = new Silences(timed, endUs, msToMicros(withinMs)).longest();
  if (longest === null) return holds;
  const silentUs = longest.untilUs - longest.fromUs;
  if (silentUs <= msToMicros(withinMs)) return holds;
  report(availabilityPromised, {
    about: { of, withinMs, silentMs: microsToMs(silentUs) },
    atUs: longest.untilUs,
    partition: null,
    evidence: [longest.by.evidence()],
  });
}

/**
 * Who was refused at once tries again after a while, and wants it done all the time: only when
 * nobody has tried for `restUs` nobody wants anything.
 */
class Silences {
  /** In the order in which they began. */
  readonly #timed: readonly Timed[];
  readonly #endUs: Micros;
  readonly #restUs: Micros;
  #longest: Silence | null = null;
  #present: Silence | null = null;
  /** Of all that have begun, the one that takes longest. */
  #last: Silence | null = null;

  constructor(timed: readonly Timed[], endUs: Micros, restUs: Micros) {
    this.#timed = timed;
    this.#endUs = endUs;
    this.#restUs = restUs;
  }

  longest(): Silence | null {
    const done = this.#timed
      .filter(({ outcome }) => outcome === 'ok')
      .map(({ completedUs }) => completedUs)
      .sort((a, b) => a - b);
    let next = 0;
    for (const one of this.#timed) {
      for (; next < done.length && done[next]! <= one.invokedUs; next++) this.#isDone(done[next]!);
      this.#begins(one);
    }
    for (; next < done.length; next++) this.#isDone(done[next]!);
    this.#ends(this.#last?.untilUs ?? 0);
    return this.#longest;
  }

  #begins(by: Timed): void {
    const { completedUs, invokedUs: fromUs, outcome } = by;
    const triedUntilUs = this.#last?.untilUs ?? 0;
    if (fromUs > triedUntilUs + this.#restUs) this.#ends(triedUntilUs);
    const own = { by, fromUs, untilUs: outcome === 'pending' ? this.#endUs : completedUs };
    this.#present ??= own;
    if (this.#last === null || own.untilUs > triedUntilUs) this.#last = own;
  }

  /** Who is still trying has been waiting since then. */
  #isDone(atUs: Micros): void {
    this.#ends(atUs);
    if (this.#last !== null && this.#last.untilUs > atUs)
      this.#present = { ...this.#last, fromUs: atUs };
  }

  #ends(untilUs: Micros): void {
    const [present, longest] = [this.#present, this.#longest];
    this.#present = null;
    if (present === null) return noCase;
    const isLonger =
      longest === null || untilUs - present.fromUs > longest.untilUs - longest.fromUs;
    if (isLonger) this.#longest = { ...present, untilUs };
  }
}

/** Tries the candidates of a shrink, each once, within a number of runs and a time. */

import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { Attempts, Failing } from '../../harness/search/shrink/attempts.ts';
import { breaks } from '../../trial/search/shrink/signature.ts';
import { scriptedRecordsOf } from '../../trial/search/shrink/story.ts';
import type { TrialRequest, TrialRunner } from '../trial/request.ts';
import { share } from '../trial/sweep.ts';
import { type Examined, examine } from './examine.ts';
import { timingOf } from './start.ts';

/** The request of each candidate, without its plan. */
export type Attempt = Pick<TrialRequest, 'scenario' | 'seed' | 'bug'> &
  Required<Pick<TrialRequest, 'candidate' | 'options'>>;

/** Resolves to null unless the plan fails in the same way. */
export async function attempt(
  runner: TrialRunner,
  request: Attempt,
  plan: BasePlan,
): Promise<Failing | null> {
  const { signature } = request.candidate;
  // A plan that lists its records does not need them again.
  const facts =
    scriptedRecordsOf(plan) === null ? (['chaosUs', 'sent'] as const) : (['chaosUs'] as const);
  const { record, chaosUs, sent = [] } = await runner.run({ ...request, plan, facts });
  if (!breaks(record, signature, request.options.callSites)) return null;
  return { plan, result: record, sent, ...timingOf(record, chaosUs, signature.property) };
}

/** A failing candidate. `examined` is set if its run has confirmed it too. */
export type Found = Failing & { readonly examined?: Examined };

/** As `attempt`, but with the full wait and all checks. */
async function finalAttempt(
  runner: TrialRunner,
  { candidate, options: { callSites = false }, ...request }: Attempt,
  plan: BasePlan,
): Promise<Found | null> {
  const subject = { ...request, plan, candidate: { ...candidate, isFinal: true as const } };
  const examined = await examine(runner, subject, { callSites });
  const { record, sent } = examined;
  if (!breaks(record, candidate.signature, callSites)) return null;
  return { plan, result: record, sent, ...examined.timing, examined };
}

export interface Limits {
  readonly runs: number;
  readonly wallMs: number;
  readonly interrupted: AbortSignal;
}

interface AttemptLimits extends Limits {
  /** Whether the remaining time is needed for other work. */
  isLate?(): boolean;
  /**
   * Whether the first list of candidates runs with the full wait and all checks. That costs a
   * passing candidate little, and saves confirming the failing one if no smaller plan is found.
   */
  readonly confirmsFirst?: boolean;
}

export class WorkerAttempts implements Attempts {
  readonly #runner: TrialRunner;
  readonly #request: Attempt;
  readonly #limits: AttemptLimits;
  readonly #onRun: (runs: number) => void;
  readonly #beganMs = performance.now();
  /** By the text of its plan, each result. Some were tried ahead and never needed. */
  readonly #tried = new Map<string, Promise<Failing | null>>();
  readonly #needed = new Set<string>();

  constructor(
    runner: TrialRunner,
    request: Attempt,
    limits: AttemptLimits,
    onRun: (runs: number) => void,
  ) {
    this.#runner = runner;
    this.#request = request;
    this.#limits = limits;
    this.#onRun = onRun;
  }

  /** The plans that had to be tried, which does not depend on the number of workers. */
  get runs(): number {
    return this.#needed.size;
  }

  /** Whether no run or no time is left. */
  get isOver(): boolean {
    return this.runs >= this.#limits.runs || this.#isLate;
  }

  get #isLate(): boolean {
    const { interrupted, wallMs, isLate } = this.#limits;
    return interrupted.aborted || isLate?.() === true || performance.now() - this.#beganMs > wallMs;
  }

  /** The first failing candidate in order, with any number of workers. */
  async first(candidates: readonly BasePlan[]): Promise<Failing | null> {
    const texts = this.#affordable(candidates.map((plan) => JSON.stringify(plan)));
    const run = this.#limits.confirmsFirst && this.runs === 0 ? finalAttempt : attempt;
    let started = 0;
    let found = texts.length;
    const results: (Failing | null)[] = [];
    const stopped = (): boolean => started >= found || this.#isLate;
    await share(this.#runner, texts, stopped, async (text, at) => {
      started++;
      const tried = this.#tried.get(text) ?? this.#try(run, candidates[at]!);
      this.#tried.set(text, tried);
      results[at] = await tried;
      if (results[at] !== null) found = Math.min(found, at);
    });
    for (const text of texts.slice(0, Math.min(found + 1, started))) this.#needed.add(text);
    const result = results[found];
    return result ? { ...result, plan: candidates[found]! } : null;
  }

  /** As many as there are runs left for. */
  #affordable(texts: readonly string[]): readonly string[] {
    let left = this.#limits.runs - this.runs;
    const end = texts.findIndex((text) => !this.#needed.has(text) && --left < 0);
    return end < 0 ? texts : texts.slice(0, end);
  }

  /** A plan that is rejected, throws or loses its worker does not show the same failure. */
  async #try(run: typeof attempt, plan: BasePlan): Promise<Failing | null> {
    try {
      return await run(this.#runner, this.#request, plan);
    } catch {
      return null;
    } finally {
      this.#onRun(this.#tried.size);
    }
  }
}

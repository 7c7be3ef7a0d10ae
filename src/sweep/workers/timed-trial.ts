/** Runs one trial for a task: under the determinism guard, and with its wall time measured. */

import type { Micros } from '../../base/ids.ts';
import { swapped } from '../../kafka-suite/bugs/exhibit.ts';
import { exhibitOf } from '../../kafka-suite/bugs/registry.ts';
import type { RunRecord } from '../../kafka-suite/run/result.ts';
import { strikesOf } from '../../kafka-suite/run/result.ts';
import type { RulesOnTrial } from '../../kafka-suite/search/coverage/decisions.ts';
import { installGuard, sealProcess, throwIfEscaped } from '../../sim/guard.ts';
import { type Redact, redactFor } from '../credentials.ts';
import { UsageError } from '../exit.ts';
import type { loadScenario } from '../scenarios.ts';
import { workerFlag } from '../self.ts';
import type { AnyOptions, AnyOutcome, AnyScenario } from '../systems.ts';
import { isKafka, isRealTime, runAnyTrial } from '../systems.ts';
import { freeLargeTrials } from './engine-flags.ts';
import { memoryGauge } from './memory-gauge.ts';

/** Is given a way to ask for virtual time as soon as a trial has one. */
export type Watch = (now: () => Micros) => void;

export interface TimedTrial {
  readonly record: RunRecord;
  readonly outcome: AnyOutcome;
}

/** Runs a trial with the ambient world locked away; the clock is read before and after. */
export async function timedTrial(
  scenario: AnyScenario,
  seed: string,
  options: AnyOptions,
  locates = false,
): Promise<TimedTrial> {
  if (isKafka(scenario) && Object.keys(scenario.machines).length > 0) freeLargeTrials();
  const begun = performance.now();
  const sourceRoot = process.cwd();
  const run = (): Promise<AnyOutcome> =>
    runAnyTrial(scenario, seed, { sourceRoot, memory: memoryGauge, ...options }, locates);
  // In real time, the scenario's own functions use real drivers.
  const raw = await (isRealTime(scenario, options) ? run() : guarded(run));
  const outcome = withoutCredentials(raw, redactFor(scenario));
  const wallMs = Math.round(performance.now() - begun);
  const strikes = strikesOf(outcome.result.faults);
  return { record: { ...outcome.result, wallMs, strikes }, outcome };
}

function withoutCredentials(outcome: AnyOutcome, redact: Redact): AnyOutcome {
  const { result, history, survey } = outcome;
  // A token that a request carried is then known when a log line repeats it.
  if (result.verdict !== 'pass' || result.warnings?.length)
    for (const kind of ['http', 'request'] as const) redact(history?.observed.of(kind));
  return { ...outcome, result: redact(result), ...(survey && { survey: redact(survey) }) };
}

/** Throws an EscapeError if simulated code tried to reach the real machine. */
export async function guarded<T>(run: () => Promise<T>): Promise<T> {
  if (process.argv.includes(workerFlag)) sealProcess(true);
  const lift = installGuard();
  try {
    return await run();
  } finally {
    lift();
    throwIfEscaped();
  }
}

/** Throws a UsageError. */
export function rulesOf(bug: string | null): Partial<RulesOnTrial> {
  if (bug === null) return {};
  const exhibit = exhibitOf(bug);
  if (exhibit === undefined) throw new UsageError(`--bug: unknown bug "${bug}": see ordeal bugs`);
  const { nodes, clients } = swapped(exhibit.rules);
  return { rules: nodes, clientRules: clients };
}

/** Loads a task's scenario: from its file in a worker, from memory in the library. */
export type Load = typeof loadScenario;

/** Runs one trial under the guard, measures its wall time and redacts its credentials. */

import { portablePath } from '../../base/paths.ts';
import { installGuard, sealProcess, throwIfEscaped } from '../../sim/guard.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import { runRecord } from '../../trial/run/result.ts';
import { type Redact, redactFor } from '../credentials.ts';
import { workerFlag } from '../self.ts';
import type { AnyOptions, AnyOutcome, AnyScenario } from '../systems.ts';
import { hasProcesses, isKafka, runAnyTrial } from '../systems.ts';
import { freeLargeTrials } from '../workers/engine-flags.ts';
import { memoryGauge } from '../workers/memory-gauge.ts';

export type { Watch } from '../../harness/run/options.ts';

export interface TimedTrial {
  readonly record: RunRecord;
  readonly outcome: AnyOutcome;
  /** Set by `advisedTrial` if the result has source lines. `trace` is a path. */
  readonly replay?: { readonly trace: string | null };
}

/** With `locates`, the failure of a service is run again to find its source lines. */
export async function timedTrial(
  scenario: AnyScenario,
  seed: string,
  options: AnyOptions,
  locates = false,
): Promise<TimedTrial> {
  if (isKafka(scenario) && Object.keys(scenario.machines).length > 0) freeLargeTrials();
  const startedMs = performance.now();
  const sourceRoot = portablePath(process.cwd());
  const run = (): Promise<AnyOutcome> =>
    runAnyTrial(scenario, seed, { sourceRoot, memory: memoryGauge, ...options }, locates);
  // Beside real processes, the scenario's own functions use real drivers.
  const raw = await (hasProcesses(scenario, options) ? run() : guarded(run));
  const outcome = withoutCredentials(raw, redactFor(scenario));
  const wallMs = Math.round(performance.now() - startedMs);
  return { record: runRecord(outcome.result, wallMs), outcome };
}

export function withoutCredentials(outcome: AnyOutcome, redact: Redact): AnyOutcome {
  const { result, history, survey } = outcome;
  // Redacting the requests first finds their tokens, which a log line may repeat.
  if (result.verdict !== 'pass' || result.warnings?.length)
    for (const kind of ['http', 'request'] as const) redact(history?.observed.of(kind));
  return { ...outcome, result: redact(result), ...(survey && { survey: redact(survey) }) };
}

/** Throws an EscapeError if simulated code tried to reach the real machine. */
export async function guarded<T>(run: () => Promise<T>): Promise<T> {
  if (process.argv.includes(workerFlag)) sealProcess(true);
  const removeGuard = installGuard();
  try {
    return await run();
  } finally {
    removeGuard();
    throwIfEscaped();
  }
}

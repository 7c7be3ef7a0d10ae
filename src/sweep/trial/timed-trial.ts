/** Runs one trial, measures its wall time and redacts its credentials. */

import { portablePath } from '../../base/paths.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import { runRecord } from '../../trial/run/result.ts';
import { type Redact, redactFor } from '../credentials.ts';
import type { AnyOptions, AnyOutcome, AnyScenario } from '../systems.ts';
import { isKafka } from '../systems.ts';
import { freeLargeTrials } from '../workers/engine-flags.ts';
import { memoryGauge } from '../workers/memory-gauge.ts';
import { runAnyTrial } from './any-trial.ts';
import type { Located } from './replay.ts';
import type { Wanted } from './steps.ts';

export type { Watch } from '../../harness/run/options.ts';

export interface TimedTrial extends Located {
  readonly record: RunRecord;
  readonly outcome: AnyOutcome;
}

export async function timedTrial(
  scenario: AnyScenario,
  seed: string,
  options: AnyOptions,
  wanted?: Wanted,
): Promise<TimedTrial> {
  if (isKafka(scenario) && Object.keys(scenario.machines).length > 0) freeLargeTrials();
  const startedMs = performance.now();
  const sourceRoot = portablePath(process.cwd());
  const all = { sourceRoot, memory: memoryGauge, ...options };
  const { replay, ...raw } = await runAnyTrial(scenario, seed, all, wanted);
  const outcome = withoutCredentials(raw, redactFor(scenario));
  const wallMs = Math.round(performance.now() - startedMs);
  return { record: runRecord(outcome.result, wallMs), outcome, ...(replay && { replay }) };
}

export function withoutCredentials(outcome: AnyOutcome, redact: Redact): AnyOutcome {
  const { result, history, survey } = outcome;
  // Redacting the requests first finds their tokens, which a log line may repeat.
  if (result.verdict !== 'pass' || result.warnings?.length)
    for (const kind of ['http', 'request'] as const) redact(history?.observed.of(kind));
  return { ...outcome, result: redact(result), ...(survey && { survey: redact(survey) }) };
}

/** A trial of a sweep. One replay of a service's failure gives its source lines and its trace. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { traceVersion } from '../../harness/trace/record.ts';
import { isCovered } from '../../trial/generate/cover.ts';
import type { TrialResult, ViolationReport } from '../../trial/run/result.ts';
import { breaks, failureOf, type Signature } from '../../trial/search/shrink/signature.ts';
import { redactFor } from '../credentials.ts';
import { makeFolder } from '../files/make-folder.ts';
import { pageTraceName } from '../results/output.ts';
import { openTraceFile, type TraceFile } from '../results/trace-file.ts';
import { type AnyOptions, type AnyScenario, isKafka, isRealTime } from '../systems.ts';
import { type TimedTrial, timedTrial } from './timed-trial.ts';

/** What a sweep knows about the scenario's earlier failures. */
export interface Advice {
  /** The failures of the scenario that have been replayed. */
  readonly known: readonly Signature[];
  /** The failures with snapshots that need no further trial with real starts. */
  readonly confirmed?: readonly Signature[];
  /** Records source lines in the first run, so that a known failure needs no replay. */
  readonly callSites: boolean;
  /** The trial's folder, if the replay of a new failure is to leave a trace for its page. */
  readonly traceIn: string | null;
}

export async function advisedTrial(
  scenario: AnyScenario,
  seed: string,
  given: AnyOptions,
  { known, confirmed = [], callSites, traceIn }: Advice,
): Promise<TimedTrial> {
  const isConfirmed = (result: TrialResult): boolean =>
    hasCauseOf(failureOf(result, scenario.mayBreak)!, confirmed);
  const options = { ...given, isConfirmed };
  // The first seed finds a plain bug, so it records everything and is printed without a replay.
  if (
    seed === '1' &&
    !options.plan &&
    isKafka(scenario) &&
    isCovered(scenario) &&
    !isRealTime(scenario, options)
  ) {
    const recorded = { ...options, callSites: true, brokerChecks: true };
    return { ...(await timedTrial(scenario, seed, recorded, true)), replay: { trace: null } };
  }
  const folder = traceIn ?? '';
  let trace = null as TraceFile | null;
  const replayWith = (result: TrialResult): { trace?: TraceFile | null } | null => {
    const violations = [failureOf(result, scenario.mayBreak)!];
    const isKnown = known.some((one) => breaks({ violations }, one, callSites));
    if (isKnown) return callSites ? null : {};
    if (traceIn !== null && result.verdict === 'fail') trace = tryTrace(folder, scenario, seed);
    return { trace };
  };
  const path = join(folder, pageTraceName);
  let isTraced = false;
  try {
    const trial = await timedTrial(
      scenario,
      seed,
      { ...options, callSites, brokerChecks: false, replayWith },
      true,
    );
    if (trial.outcome.replayDigest !== trial.record.digest) return trial;
    isTraced = trace?.close() === null;
    return { ...trial, replay: { trace: isTraced ? path : null } };
  } finally {
    if (trace !== null && !isTraced) {
      trace.close();
      rmSync(path, { force: true });
    }
  }
}

/** Whether one of `signatures` has the property, the service and the cause of `failure`. */
export function hasCauseOf(failure: ViolationReport, signatures: readonly Signature[]): boolean {
  // Otherwise any failure of a flow would match, whatever its cause.
  const comparesCause = true;
  return signatures.some((one) => breaks({ violations: [failure] }, one, comparesCause));
}

function tryTrace(folder: string, scenario: AnyScenario, seed: string): TraceFile | null {
  try {
    makeFolder(folder);
    const header = { is: 'trace', version: traceVersion, scenario: scenario.name, seed } as const;
    return openTraceFile(join(folder, pageTraceName), header, redactFor(scenario));
  } catch {
    // The verdict must not be lost. Writing the page reports the problem.
    return null;
  }
}

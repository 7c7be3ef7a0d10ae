/**
 * The step that replays a failure with instrumented service code and with the broker checks on. The
 * replay adds source lines to the failure's explanation, and records a trace for the HTML report.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Tests } from '../../explain/explain.ts';
import { needsReplay, replayed } from '../../explain/story-replay.ts';
import { traceVersion } from '../../harness/trace/record.ts';
import { KeptTrace } from '../../trial/once/kept-trace.ts';
import type { FinishedTrial } from '../../trial/run/experiment.ts';
import type { TrialResult } from '../../trial/run/result.ts';
import { breaks, failureOf, type Signature } from '../../trial/search/shrink/signature.ts';
import type { Course } from '../../trial/steps/plan.ts';
import { redactFor } from '../credentials.ts';
import { makeFolder } from '../files/make-folder.ts';
import { pageTraceName } from '../results/output.ts';
import { openTraceFile, type TraceFile } from '../results/trace-file.ts';

/** What a multi-seed run knows about the scenario's earlier failures, to avoid repeated work. */
export interface Advice {
  /** The failures of the scenario that have been replayed. */
  readonly known: readonly Signature[];
  /** The failures already confirmed without JVM snapshots, which need no second confirmation. */
  readonly confirmed?: readonly Signature[];
  /** Whether the first run records source lines, so that a known failure needs no replay. */
  readonly callSites: boolean;
  /** The folder in which the replay of a new failure writes the HTML report's trace, or null. */
  readonly traceIn: string | null;
}

export interface Located {
  /**
   * Set in a multi-seed run if the result already has source lines. `trace` is the path of the
   * trace file for the HTML report, if one was written.
   */
  readonly replay?: { readonly trace: string | null };
}

interface Replayed extends Located {
  readonly result: TrialResult;
  /** Which extra runs `explain` should make to verify the explanations of the violations. */
  readonly tests: Tests;
}

export async function replay(
  done: FinishedTrial,
  result: TrialResult,
  { recordsAll }: Course,
  advice?: Advice,
): Promise<Replayed> {
  const isKnown = advice !== undefined && isAmong(advice, result, done);
  const folder = isKnown || result.verdict !== 'fail' ? null : (advice?.traceIn ?? null);
  if (result.realTime) return { result, tests: 'none', ...keptTraceIn(folder, done, result) };
  const need = needsReplay(done, result);
  if (need !== 'replay') {
    if (!recordsAll) return { result, tests: need };
    const located = { replay: { trace: null }, ...keptTraceIn(folder, done, result) };
    return { result, tests: isKnown ? 'none' : need, ...located };
  }
  if (isKnown && advice.callSites) return { result, tests: 'none' };

  const trace = openPageTrace(folder, done);
  const second = await replayed(done, result, trace);
  const isExact = second.digest === result.digest;
  const path = trace?.finish(isExact) ?? null;
  return {
    result: second.result,
    // A failure that an earlier seed had is not printed again, so skip verifying its explanation.
    tests: second.digest === null || isKnown ? 'none' : 'all',
    ...(advice && isExact && { replay: { trace: path } }),
  };
}

function isAmong({ known, callSites }: Advice, result: TrialResult, done: FinishedTrial): boolean {
  const failure = failureOf(result, done.start.scenario.mayBreak);
  return failure !== null && known.some((one) => breaks({ violations: [failure] }, one, callSites));
}

/** Writes the trace for the report page, if the run has kept it in memory. */
function keptTraceIn(folder: string | null, done: FinishedTrial, result: TrialResult): Located {
  const { trace: kept } = done.trial.options;
  if (!(kept instanceof KeptTrace) || result.violations.length === 0) return {};
  // A replay has the whole trace, but a real-time run cannot be replayed.
  if (kept.isFull && !result.realTime) return {};
  const trace = openPageTrace(folder, done);
  if (trace === null) return {};
  kept.copyTo(trace);
  return { replay: { trace: trace.finish(true) } };
}

interface PageTrace extends Pick<TraceFile, 'write'> {
  /** Closes the file. Returns its path, or deletes an unwanted or bad file and returns null. */
  finish(isWanted: boolean): string | null;
}

function openPageTrace(folder: string | null, { start }: FinishedTrial): PageTrace | null {
  if (folder === null) return null;
  const { scenario, seed } = start;
  const path = join(folder, pageTraceName);
  const header = { is: 'trace', version: traceVersion, scenario: scenario.name, seed } as const;
  try {
    makeFolder(folder);
    const file = openTraceFile(path, header, redactFor(scenario));
    return {
      write: file.write,
      finish(isWanted) {
        if (file.close() === null && isWanted) return path;
        rmSync(path, { force: true });
        return null;
      },
    };
  } catch {
    // Ignore the error so that the verdict is not lost. Writing the page will report the problem.
    return null;
  }
}

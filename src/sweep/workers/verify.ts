/**
 * `--verify`: a seed runs a second time in another process, so that what a process has of its own
 * (a number drawn when a module was loaded, its id, its memory) shows as a difference. What is
 * compared is the digest after each event and the result; where the events differ, a third run
 * tells what the first of those that differ is.
 */
import { readFileSync } from 'node:fs';
import { recordOf } from '../../harness/trace/record.ts';
import type { RunRecord, TrialResult } from '../../kafka-suite/run/result.ts';
import type { Difference } from '../../report/reporter.ts';
import { traceLine } from '../../report/trace.ts';
import type { TraceEntry } from '../../sim/trace.ts';
import { DigestRecording } from '../../sim/trace.ts';
import { redactFor } from '../credentials.ts';
import { loadPlan } from '../results/plan-file.ts';
import { loadScenario } from '../scenarios.ts';
import type { AnyOutcome } from '../systems.ts';
import { runAnyTrial } from '../systems.ts';
import type { Watch } from './timed-trial.ts';
import { guarded, rulesOf, timedTrial } from './timed-trial.ts';

/** The second run of a seed: what it needs to know of the first. */
export interface Repetition {
  readonly scenario: string;
  readonly first: RunRecord;
  /** Where the first run left the digest after each event. */
  readonly digestsFile: string;
  /** Path of a plan in place of the seed's own. */
  readonly plan: string | null;
  /** The exhibit of the museum whose rules cluster and clients go by; null: the right ones. */
  readonly bug: string | null;
  /** Set if the first run was traced, which switches the brokers' checks on. */
  readonly brokerChecks?: boolean;
}

const mostLinesTold = 5;

/** Runs the seed again and says how it differs; null: not at all. */
export async function repeat(repetition: Repetition, watch?: Watch): Promise<Difference | null> {
  const { first, digestsFile, brokerChecks = false } = repetition;
  const { scenario } = await loadScenario(repetition.scenario);
  const { seed } = first;
  const plan = repetition.plan === null ? null : loadPlan(repetition.plan, scenario.name, seed);
  const options = { plan, watch, brokerChecks, isExact: brokerChecks, ...rulesOf(repetition.bug) };
  // As the first run, with its source lines and without credentials.
  const recorded = { ...options, recordDigests: true };
  const { outcome: again } = await timedTrial(scenario, seed, recorded, true);
  const digests = DigestRecording.fromBytes(readFileSync(digestsFile));
  const difference = compare({ result: first, digests }, again);
  if (difference === null) return null;
  const { event } = difference;
  const real = Object.keys(again.responses ?? {}).join(', ');
  const message = `${difference.message}${real && ` (the responses of the real server ${real} may be the cause)`}`;
  if (event === null) return { scenario: first.scenario, seed, message };
  const lines: string[] = [];
  const write = (entry: TraceEntry): void => {
    if (entry.event === event) lines.push(traceLine(redactFor(scenario)(recordOf(entry))));
  };
  await guarded(() => runAnyTrial(scenario, seed, { ...options, trace: { write } }));
  const told = lines.slice(0, mostLinesTold).join('\n    ') || 'missing: the run ends earlier';
  return {
    scenario: first.scenario,
    seed,
    message: `${message}; in a third run that event is\n    ${told}`,
  };
}

type Recorded = Pick<AnyOutcome, 'result' | 'digests'>;

/** How two recorded runs of a seed differ: in events, or only in what was made of them. */
export function compare(
  first: Recorded,
  second: Recorded,
): { readonly event: number | null; readonly message: string } | null {
  const event = first.digests!.firstDifference(second.digests!);
  if (event !== null) {
    const digests = `digest ${first.result.digest}, then ${second.result.digest}`;
    return { event, message: `${digests}; the first event that differs is number ${event}` };
  }
  const fields = Object.entries(second.result)
    .filter(([name, value]) => {
      const other: unknown = first.result[name as keyof TrialResult];
      return JSON.stringify(value) !== JSON.stringify(other);
    })
    .map(([name]) => name);
  if (fields.length === 0) return null;
  return {
    event: null,
    message: `the events are the same, but these fields differ: ${fields.join(', ')}`,
  };
}

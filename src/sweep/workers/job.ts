/** One run of one seed, in a worker process: trial, guard, wall time, files. */
import { createHash } from 'node:crypto';
import type { Micros } from '../../base/ids.ts';
import { type RunRecord, strikesOf } from '../../harness/run/result.ts';
import {
  checkTrial,
  runLocated,
  runTrial,
  type TrialOptions,
  type TrialOutcome,
} from '../../harness/run/trial.ts';
import { planOfScenario } from '../../harness/scenario/regression.ts';
import { Coverage, type Reached } from '../../harness/search/coverage/coverage.ts';
import { failureOf, type Signature, signatureOf } from '../../harness/search/shrink/signature.ts';
import { traceVersion } from '../../harness/trace/record.ts';
import { swapped } from '../../kafka-suite/bugs/exhibit.ts';
import { exhibitOf } from '../../kafka-suite/bugs/registry.ts';
import type { Plan } from '../../kafka-suite/config/plan.ts';
import { InvalidInputError, type Scenario } from '../../kafka-suite/config/scenario.ts';
import type { RulesOnTrial } from '../../kafka-suite/search/coverage/decisions.ts';
import type { Difference } from '../../report/reporter.ts';
import { installGuard } from '../../sim/guard.ts';
import { Dissent } from '../bugs/dissent.ts';
import { scenarioDigest } from '../code-digest.ts';
import { UsageError } from '../exit.ts';
import { runFolder, saveDigests, saveRun } from '../results/output.ts';
import { loadPlan } from '../results/plan-file.ts';
import { openTraceFile, type TraceFile } from '../results/trace-file.ts';
import { loadScenario, nameToGive, summaryOf } from '../scenarios.ts';
import type { DescribedScenario } from './tasks.ts';

/** Is given a way to ask for virtual time as soon as a trial has one. */
export type Watch = (now: () => Micros) => void;

/** Of which trials plan, result and history are kept: `failed` are those that broke anything. */
export type Keeps = 'all' | 'failed' | 'none';

export interface Job {
  /** Path of the scenario's file. */
  readonly scenario: string;
  /** Its name. */
  readonly name: string;
  readonly seed: string;
  readonly outputDirectory: string;
  /** Where to leave the digest after each event, to be compared; null: nowhere. */
  readonly digestsFile: string | null;
  /** Whether it is counted what the trial reaches. */
  readonly counts: boolean;
  readonly keeps: Keeps;
}

export interface ReplayJob {
  readonly scenario: string;
  readonly name: string;
  readonly seed: string;
  /** Path of a plan in place of the seed's own. */
  readonly plan: string | null;
  /** Where to leave the digest after each event, to be compared; null: nowhere. */
  readonly digestsFile: string | null;
  /** Where the trace goes. */
  readonly trace: string;
  /** Where results go. */
  readonly folder: string;
  /** The exhibit of the museum whose rules cluster and clients go by; null: the right ones. */
  readonly bug: string | null;
}

/** One trial of a search. */
export interface SearchJob {
  readonly scenario: string;
  readonly name: string;
  readonly seed: string;
  readonly plan: Plan | null;
  readonly bug: string | null;
  /** Without a bug: exhibits of which it is to be told whether they would decide otherwise. */
  readonly beside?: readonly string[];
}

export interface SearchResult {
  /** Those of `beside` that would. */
  readonly dissenting: readonly string[];
  readonly record: RunRecord;
  readonly failure: JobResult['failure'];
  readonly reached: Reached;
  readonly plan: Plan;
  readonly features: readonly (readonly [feature: string, count: number])[];
}

export interface JobResult {
  readonly record: RunRecord;
  /** What came of the second run of `--verify`, made in another process. */
  readonly difference: Difference | null;
  /** What it reached; null where that was not counted, or the trial did not come to its end. */
  readonly reached: Reached | null;
  /** What a failure is recognised by, and the plan that led to it; null where nothing failed. */
  readonly failure: { readonly signature: Signature; readonly plan: Plan } | null;
  /** Whether its files are there. */
  readonly isKept: boolean;
  /** Why its files could not be kept; null when they are, or were not to be. */
  readonly unsaved: string | null;
  /** What went wrong with us rather than with the cluster; null when nothing did. */
  readonly internal: string | null;
  /** The stack of what a node or a client threw; null when nothing did. */
  readonly thrown: string | null;
}

/** Throws a UsageError for a scenario that cannot be loaded, or asks for what cannot be. */
export async function describeScenario(asked: string): Promise<DescribedScenario> {
  const { file, scenario } = await loadScenario(asked);
  await checked(file, async () => checkTrial(scenario, '0'));
  const seed = planOfScenario(scenario)?.seed ?? null;
  const { name, breaks = null } = scenario;
  const summary = summaryOf(scenario);
  const configuration = configurationOf(scenario);
  const allowed = [...scenario.mayBreak, ...(breaks === null ? [] : [breaks])];
  const about = { asked, file, name, summary, seed, breaks, allowed, configuration };
  return { ...about, bringsCode: bringsCode(scenario), code: scenarioDigest(file, scenario) };
}

function configurationOf({ cluster, topics, workload, phases, network }: Scenario): string {
  const text = JSON.stringify([cluster, topics, workload, phases, network]);
  return createHash('sha256').update(text).digest('hex').slice(0, 12);
}

function bringsCode({ machines, load, faults, judge }: Scenario): boolean {
  const own = [Object.keys(machines), load, faults.kinds, ...Object.values(judge)];
  return own.some(({ length }) => length > 0);
}

/** Throws a UsageError for a scenario that asks for what cannot be. */
export async function runJob(job: Job, watch?: Watch): Promise<JobResult> {
  const { file, scenario } = await loadScenario(job.scenario);
  return checked(file, async () => {
    const coverage = job.counts ? new Coverage() : null;
    const options = { recordDigests: job.digestsFile !== null, watch, coverage };
    const { record, outcome } = await timedTrial(scenario, job.seed, options, runLocated);
    const folder = runFolder(job.outputDirectory, scenario.name, job.seed);
    const kept = { file: nameToGive(file), record, plan: outcome.plan };
    const brokeSomething = record.verdict !== 'pass' || record.violations.length > 0;
    const isWanted = job.keeps === 'all' || (job.keeps === 'failed' && brokeSomething);
    const unsaved = isWanted ? saveRun(folder, kept, outcome.history) : null;
    if (job.digestsFile !== null) saveDigests(job.digestsFile, outcome.digests!);
    const reached = coverage?.reached ?? null;
    const isKept = isWanted && unsaved === null;
    const failure = failureIn(record, outcome.plan, scenario);
    const rest = { difference: null, internal: null, thrown: stackOf(outcome) };
    return { record, reached, failure, isKept, unsaved, ...rest };
  });
}

/** Throws a UsageError for a plan that does not fit, or a trace that cannot be opened. */
export async function replayJob(job: ReplayJob, watch?: Watch): Promise<JobResult> {
  const { file, scenario } = await loadScenario(job.scenario);
  const plan = job.plan === null ? null : loadPlan(job.plan, scenario.name, job.seed);
  const blamed = job.plan === null ? file : `--plan: ${job.plan}`;
  await checked(blamed, async () => checkTrial(scenario, job.seed, { plan }));
  const trace = openTrace(job.trace, scenario.name, job.seed);
  try {
    const recordDigests = job.digestsFile !== null;
    const options = { plan, trace, watch, recordDigests, ...rulesOf(job.bug) };
    const { record, outcome } = await timedTrial(scenario, job.seed, options, runLocated);
    const kept = { file: nameToGive(file), record, plan: outcome.plan };
    const unsaved = saveRun(job.folder, kept, outcome.history);
    const unkept = trace.close() ?? unsaved;
    if (job.digestsFile !== null) saveDigests(job.digestsFile, outcome.digests!);
    const failure = failureIn(record, outcome.plan, scenario);
    const rest = { difference: null, reached: null, internal: null, thrown: stackOf(outcome) };
    return { record, failure, isKept: unkept === null, unsaved: unkept, ...rest };
  } finally {
    trace.close();
  }
}

/** What had to break and did not is a failure that nothing proves. */
function failureIn(record: RunRecord, plan: Plan, { mayBreak }: Scenario): JobResult['failure'] {
  if (record.verdict !== 'fail') return null;
  const violation = failureOf(record, mayBreak);
  if (violation !== null) return { signature: signatureOf(violation), plan };
  return { signature: { property: record.expected!, shape: 'did not break' }, plan };
}

const stackOf = ({ thrown }: TrialOutcome): string | null =>
  thrown === null ? null : (thrown.stack ?? thrown.message);

/** A trial that nobody keeps: what it reached, and whether it failed. */
export async function searchJob(job: SearchJob, watch?: Watch): Promise<SearchResult> {
  const { file, scenario } = await loadScenario(job.scenario);
  return checked(file, async () => {
    const { plan, seed, bug, beside = [] } = job;
    const coverage = new Coverage();
    const dissent = new Dissent(beside.map((id) => exhibitOf(id)!));
    // Nobody learns from what an exhibit reaches.
    const how = bug === null ? { coverage, ...dissent.rules } : rulesOf(bug);
    const options = { plan, watch, until: 'anything', ...how } as const;
    const { record, outcome } = await timedTrial(scenario, seed, options, runLocated);
    const { features, reached } = coverage;
    const failure = failureIn(record, outcome.plan, scenario);
    const dissenting = [...dissent.ids];
    return { record, failure, plan: outcome.plan, features: [...features], reached, dissenting };
  });
}

/** Throws a UsageError. */
export function rulesOf(bug: string | null): Partial<RulesOnTrial> {
  if (bug === null) return {};
  const exhibit = exhibitOf(bug);
  if (exhibit === undefined) throw new UsageError(`--bug: unknown bug "${bug}": see ordeal bugs`);
  const { nodes, clients } = swapped(exhibit.rules);
  return { rules: nodes, clientRules: clients };
}

/** What only cluster and plan together tell is the user's to mend in this file. */
async function checked<T>(file: string, act: () => Promise<T>): Promise<T> {
  try {
    return await act();
  } catch (error) {
    if (error instanceof InvalidInputError) throw new UsageError(`${file}: ${error.message}`);
    throw error;
  }
}

function openTrace(path: string, scenario: string, seed: string): TraceFile {
  try {
    return openTraceFile(path, { is: 'trace', version: traceVersion, scenario, seed });
  } catch (error) {
    throw new UsageError(`--trace: ${(error as Error).message}`);
  }
}

export interface TimedTrial {
  readonly record: RunRecord;
  readonly outcome: TrialOutcome;
}

/** Runs a trial with the ambient world locked away; the clock is read before and after. */
export async function timedTrial(
  scenario: Scenario,
  seed: string,
  options: TrialOptions,
  run: typeof runLocated = runTrial,
): Promise<TimedTrial> {
  const begun = performance.now();
  const sourceRoot = process.cwd();
  const outcome = await guarded(() => run(scenario, seed, { sourceRoot, ...options }));
  const wallMs = Math.round(performance.now() - begun);
  const strikes = strikesOf(outcome.result.faults);
  return { record: { ...outcome.result, wallMs, strikes }, outcome };
}

export async function guarded<T>(run: () => Promise<T>): Promise<T> {
  const lift = installGuard();
  try {
    return await run();
  } finally {
    lift();
  }
}

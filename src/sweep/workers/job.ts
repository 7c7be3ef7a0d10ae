/** One run of one seed, in a worker process: trial, guard, wall time, files. */

import { join } from 'node:path';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { Reached } from '../../harness/search/coverage/coverage.ts';
import { traceVersion } from '../../harness/trace/record.ts';
import { exhibitOf } from '../../kafka-suite/bugs/registry.ts';
import { hasCluster } from '../../kafka-suite/config/no-cluster.ts';
import type { RunRecord } from '../../kafka-suite/run/result.ts';
import type { Signature } from '../../kafka-suite/search/shrink/signature.ts';
import { failureOf, isOfService, signatureOf } from '../../kafka-suite/search/shrink/signature.ts';
import { realServers } from '../../processes/lock-step/servers.ts';
import type { Checked } from '../../report/checked.ts';
import type { Difference } from '../../report/reporter.ts';
import type { Survey } from '../../services/explore/experiments.ts';
import type { MixedFault } from '../../services/faults/disturbance.ts';
import { apacheKafkaIn } from '../apache-kafka.ts';
import { Dissent } from '../bugs/dissent.ts';
import { type Redact, redactFor } from '../credentials.ts';
import { UsageError } from '../exit.ts';
import { explorationPlan } from '../explore/plan.ts';
import { type Reads, readsOf } from '../read-files.ts';
import { type KeptRun, planName, runFolder, saveDigests, saveRun } from '../results/output.ts';
import { loadPlan } from '../results/plan-file.ts';
import { readResponses, responsesText } from '../results/responses-file.ts';
import type { TraceFile } from '../results/trace-file.ts';
import { openTraceFile } from '../results/trace-file.ts';
import { loadScenario, nameToGive } from '../scenarios.ts';
import { type Start, startOf } from '../shrink/attempt.ts';
import type { AnyOptions, AnyOutcome, AnyScenario } from '../systems.ts';
import { checkTrial, isKafka, systemOf } from '../systems.ts';
import { type Advice, sweepTrial } from './sweep-trial.ts';
import type { Load, TimedTrial, Watch } from './timed-trial.ts';
import { rulesOf, timedTrial } from './timed-trial.ts';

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
  /** For a trial of an exploration: the faults that replace the scenario's. */
  readonly explores?: readonly MixedFault[];
  readonly advice?: Advice;
  /** The folder of `--kafka`. */
  readonly kafka?: string | undefined;
}

export interface ReplayJob extends Pick<Job, 'kafka'> {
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
  readonly plan: BasePlan | null;
  readonly bug: string | null;
  /** Without a bug: exhibits of which it is to be told whether they would decide otherwise. */
  readonly beside?: readonly string[];
  readonly advice?: Advice;
}

export interface SearchResult extends Pick<JobResult, 'replay'> {
  /** Those of `beside` that would. */
  readonly dissenting: readonly string[];
  readonly record: RunRecord;
  readonly failure: JobResult['failure'];
  readonly reached: Reached;
  readonly plan: BasePlan;
  readonly features: readonly (readonly [feature: string, count: number])[];
}

export interface Failure {
  readonly signature: Signature;
  readonly plan: BasePlan;
  /** For the failure of a service, so that shrinking need not run the trial again. */
  readonly start?: Pick<Start, 'timing' | 'survives' | 'mayCrash'>;
}

export interface JobResult {
  /**
   * Set once a long sweep removes the counts from `record`: their sum since the last result that had
   * one, or null if a later result has it.
   */
  readonly counts?: Checked | null;
  readonly record: RunRecord;
  /** Only for a trial of a sweep with services. */
  readonly reads?: Reads;
  /** Only for a trial of an exploration. */
  readonly survey?: Survey;
  /** What came of the second run of `--verify`, made in another process. */
  readonly difference: Difference | null;
  /** What it reached; null where that was not counted, or the trial did not come to its end. */
  readonly reached: Reached | null;
  /** What a failure is recognised by, and the plan that led to it; null where nothing failed. */
  readonly failure: Failure | null;
  /** Set if the trial, or a replay with the same digest, has source lines. `trace` is a path. */
  readonly replay?: { readonly trace: string | null } | undefined;
  /** Whether its files are there. */
  readonly isKept: boolean;
  /** Why its files could not be kept; null when they are, or were not to be. */
  readonly unsaved: string | null;
  /** What went wrong with us rather than with the cluster; null when nothing did. */
  readonly internal: string | null;
  /** The stack of what a node or a client threw; null when nothing did. */
  readonly thrown: string | null;
}

/** Throws a UsageError for a scenario that asks for what cannot be. */
export async function runJob(
  job: Job,
  watch?: Watch,
  load: Load = loadScenario,
): Promise<JobResult> {
  const { file, scenario } = await load(job.scenario);
  return checked(file, async () => {
    const coverage = job.counts ? systemOf(scenario).createCoverage() : null;
    const hasMachines = isKafka(scenario) && Object.keys(scenario.machines).length > 0;
    const options = { recordDigests: job.digestsFile !== null, watch, coverage, ...apacheOf(job) };
    const explores = job.explores && {
      plan: explorationPlan(scenario, job.seed, job.explores),
      findsPoints: true,
    };
    const { record, outcome, replay } = await sweepTrial(scenario, job, {
      ...options,
      ...explores,
    });
    const folder = runFolder(job.outputDirectory, scenario.name, job.seed);
    const kept = keptRun(file, scenario, { record, outcome });
    const brokeSomething = record.verdict !== 'pass' || record.violations.length > 0;
    const isWanted = job.keeps === 'all' || (job.keeps === 'failed' && brokeSomething);
    const unsaved = isWanted ? saveRun(folder, kept, outcome.history, redactFor(scenario)) : null;
    if (job.digestsFile !== null) saveDigests(job.digestsFile, outcome.digests!);
    const reached = coverage?.reached ?? null;
    const isKept = isWanted && unsaved === null;
    const failure = failureIn(record, outcome, scenario);
    const rest = { difference: null, internal: null, thrown: stackOf(outcome, scenario) };
    return {
      record,
      reached,
      failure,
      isKept,
      unsaved,
      ...rest,
      replay,
      ...(explores && { survey: outcome.survey! }),
      ...(hasMachines && load === loadScenario && { reads: readsOf(file, scenario) }),
    };
  });
}

/** Throws a UsageError for a plan that does not fit, or a trace that cannot be opened. */
export async function replayJob(job: ReplayJob, watch?: Watch): Promise<JobResult> {
  const { file, scenario } = await loadScenario(job.scenario);
  const plan = job.plan === null ? null : loadPlan(job.plan, scenario.name, job.seed);
  const blamed = job.plan === null ? file : `--plan: ${job.plan}`;
  await checked(blamed, async () => checkTrial(scenario, job.seed, { plan }));
  const trace = openTrace(job.trace, scenario.name, job.seed, redactFor(scenario));
  try {
    const recordDigests = job.digestsFile !== null;
    const plans = [...(job.plan === null ? [] : [job.plan]), join(job.folder, '..', planName)];
    // `--verify` is to show whether the server's responses repeat.
    const servers = { ...realServers, recorded: recordDigests ? undefined : readResponses(plans) };
    const options = {
      plan,
      trace,
      watch,
      recordDigests,
      servers,
      ...rulesOf(job.bug),
      ...apacheOf(job),
    };
    const { record, outcome } = await checked(file, () =>
      timedTrial(scenario, job.seed, options, true),
    );
    const kept = keptRun(file, scenario, { record, outcome });
    const unsaved = saveRun(job.folder, kept, outcome.history, redactFor(scenario));
    const unkept = trace.close() ?? unsaved;
    if (job.digestsFile !== null) saveDigests(job.digestsFile, outcome.digests!);
    const failure = failureIn(record, outcome, scenario);
    const rest = {
      difference: null,
      reached: null,
      internal: null,
      thrown: stackOf(outcome, scenario),
    };
    return { record, failure, isKept: unkept === null, unsaved: unkept, ...rest };
  } finally {
    trace.close();
  }
}

const apacheOf = ({ kafka }: Pick<Job, 'kafka'>): Pick<AnyOptions, 'apache'> =>
  kafka === undefined ? {} : { apache: apacheKafkaIn(kafka) };

const keptRun = (
  file: string,
  scenario: AnyScenario,
  { record, outcome }: TimedTrial,
): KeptRun => ({
  file: nameToGive(file),
  record,
  plan: outcome.plan,
  nodeLogs: outcome.nodeLogs,
  responses:
    record.verdict === 'fail' ? responsesText(outcome.responses, redactFor(scenario)) : undefined,
});

/** What had to break and did not is a failure that nothing proves. */
function failureIn(record: RunRecord, outcome: AnyOutcome, scenario: AnyScenario): Failure | null {
  if (record.verdict !== 'fail') return null;
  const violation = failureOf(record, scenario.mayBreak);
  const signature =
    violation === null
      ? { property: record.expected!, shape: 'did not break' }
      : signatureOf(violation);
  if (!isOfService(record, signature)) return { signature, plan: outcome.plan };
  const { plan, timing, survives, mayCrash } = startOf(scenario, { record, outcome });
  return { signature, plan, start: { timing, survives, mayCrash } };
}

const stackOf = ({ thrown }: AnyOutcome, scenario: AnyScenario): string | null =>
  thrown === null ? null : redactFor(scenario)(thrown.stack ?? thrown.message);

/** A trial that nobody keeps: what it reached, and whether it failed. */
export async function searchJob(
  job: SearchJob,
  watch?: Watch,
  load: Load = loadScenario,
): Promise<SearchResult> {
  const { file, scenario } = await load(job.scenario);
  return checked(file, async () => {
    const { plan, bug, beside = [] } = job;
    const coverage = systemOf(scenario).createCoverage();
    const dissent = new Dissent(beside.map((id) => exhibitOf(id)!));
    // Nobody learns from what an exhibit reaches.
    const how =
      bug === null
        ? { coverage, ...(isKafka(scenario) && hasCluster(scenario) && dissent.rules) }
        : rulesOf(bug);
    const options = { plan, watch, until: 'anything', ...how } as const;
    const { record, outcome, replay } = await sweepTrial(scenario, job, options);
    const { features, reached } = coverage;
    const failure = failureIn(record, outcome, scenario);
    const dissenting = [...dissent.ids];
    return {
      record,
      failure,
      plan: outcome.plan,
      features: [...features],
      reached,
      dissenting,
      replay,
    };
  });
}

/** What only cluster and plan together tell is the user's to mend in this file. */
export async function checked<T>(file: string, act: () => Promise<T>): Promise<T> {
  try {
    return await act();
  } catch (error) {
    if (error instanceof InvalidInputError) throw new UsageError(`${file}: ${error.message}`);
    throw error;
  }
}

function openTrace(path: string, scenario: string, seed: string, redact: Redact): TraceFile {
  try {
    return openTraceFile(path, { is: 'trace', version: traceVersion, scenario, seed }, redact);
  } catch (error) {
    throw new UsageError(`--trace: ${(error as Error).message}`);
  }
}

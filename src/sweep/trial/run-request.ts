/** The worker's side of a trial request: loads the scenario, runs the trial, saves its files. */

import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { BaseOutcome } from '../../harness/run/execute.ts';
import type { BasePlan } from '../../harness/scenario/plan.ts';
import { recordOf, traceVersion } from '../../harness/trace/record.ts';
import { missingServer } from '../../processes/lock-step/find-program.ts';
import { realServers } from '../../processes/lock-step/servers.ts';
import { symptomOf } from '../../report/text/words.ts';
import { traceLine } from '../../report/trace.ts';
import type { TraceSink } from '../../sim/trace.ts';
import { hasServices } from '../../trial/scenario/service-fields.ts';
import { breaks, failureOf } from '../../trial/search/shrink/signature.ts';
import { apacheKafkaIn } from '../apache-kafka.ts';
import { scenarioDigest } from '../code-digest.ts';
import { redactFor } from '../credentials.ts';
import { UsageError } from '../exit.ts';
import { explorationPlan } from '../explore/plan.ts';
import { mostKeptEvents } from '../results/events-file.ts';
import { planName, saveDigests, saveRun } from '../results/output.ts';
import { loadPlan } from '../results/plan-file.ts';
import { readResponses, responsesText } from '../results/responses-file.ts';
import { saveNote } from '../results/reuse.ts';
import { openTraceFile, type TraceFile } from '../results/trace-file.ts';
import { inFile, loadScenario, nameToGive } from '../scenarios.ts';
import { candidateOptions } from '../shrink/start.ts';
import type { AnyOptions, AnyOutcome, AnyScenario } from '../systems.ts';
import { anyScenario, checkTrial, isKafka, systemOf } from '../systems.ts';
import { type Fact, type Failure, type FinishedTrial, factsOf, failureIn } from './facts.ts';
import { impliesStrict, injectedRules, shadowRules } from './injected-bugs.ts';
import type { Advice } from './replay.ts';
import {
  comparedFolder,
  type TrialFiles,
  type TrialRequest,
  type TrialResponse,
} from './request.ts';
import type { Wanted } from './steps.ts';
import { timedTrial, type Watch, withoutCredentials } from './timed-trial.ts';

/** Throws a UsageError for an invalid scenario or plan, or a trace that cannot be opened. */
export async function runRequest<F extends Fact = never>(
  request: TrialRequest<F>,
  watch?: Watch,
  report?: (verdict: string) => void,
): Promise<TrialResponse<F>> {
  const { seed, files, advice, traceEvent, facts = [] } = request;
  const { file, scenario } = await scenarioOf(request);
  const plan = await inFile(file, () => planOf(request, scenario));
  const hasCoverage = facts.some((name) => name === 'reached' || name === 'features');
  const coverage = hasCoverage ? systemOf(scenario).createCoverage() : null;
  const decidingBugs = new Set<string>();
  const eventLines: string[] = [];
  const options: AnyOptions = {
    plan,
    watch,
    ...(request.candidate && { purpose: 'a trial of the shrink' }),
    ...(files?.trace !== undefined && { purpose: 'the replay' }),
    coverage,
    ...optionsOf(request, scenario, plan),
    ...shadowRules(scenario, request.shadowBugs, decidingBugs),
    ...(traceEvent !== undefined && { trace: eventSink(scenario, traceEvent, eventLines) }),
    ...(advice && { callSites: advice.callSites, brokerChecks: false }),
  };
  const wanted: Wanted = {
    locates: request.locates || advice !== undefined,
    isOfSweep: advice !== undefined,
    advice,
    explained: request.explained,
    runsInFull: request.runsInFull,
    // A shrink confirms only its smallest plan.
    confirmed: request.candidate && !request.candidate.isFinal ? 'any' : advice?.confirmed,
    announce: request.announces && report ? announcer(scenario, report) : undefined,
  };
  const trace = files?.trace === undefined ? null : openTrace(files.trace, scenario, seed);
  try {
    const { outcome, replay, ...timed } = await inFile(file, () =>
      timedTrial(scenario, seed, trace ? { ...options, trace } : options, wanted),
    );
    const record = request.bug ? { ...timed.record, bug: request.bug } : timed.record;
    const trial = { file, scenario, record, outcome, coverage, decidingBugs, eventLines };
    const { thrown } = outcome;
    const [saved, failure] = [save(trial, files, trace), failureIn(trial)];
    if (saved.isKept && advice) noteExplained(trial, files!.folder, advice, failure);
    return {
      record,
      replay,
      ...saved,
      failure,
      thrown: thrown === null ? null : redactFor(scenario)(thrown.stack ?? thrown.message),
      internal: null,
      difference: null,
      ...factsOf(trial, facts),
    };
  } finally {
    trace?.close();
  }
}

/** It reports no cause that a replay or a control may still change. */
const announcer =
  (scenario: AnyScenario, report: (verdict: string) => void) =>
  (outcome: BaseOutcome): void => {
    if (outcome.result.verdict !== 'fail' || outcome.result.violations.length === 0) return;
    const { result } = withoutCredentials(outcome as AnyOutcome, redactFor(scenario));
    const failure = failureOf(result, scenario.mayBreak)!;
    const property = failure.property;
    if (failure.property === result.expected) return;
    report(`${result.scenario} seed ${result.seed} violates ${property}: ${symptomOf(failure)}`);
  };

async function scenarioOf({
  scenario: given,
  breaks: expected,
}: TrialRequest): Promise<{ file: string; scenario: AnyScenario }> {
  const { file, scenario } =
    typeof given === 'string'
      ? await loadScenario(given)
      : { file: given.name, scenario: anyScenario(given) };
  return {
    file,
    scenario: expected ? ({ ...scenario, breaks: expected } as AnyScenario) : scenario,
  };
}

/** Null if the seed generates the plan. */
async function planOf(request: TrialRequest, scenario: AnyScenario): Promise<BasePlan | null> {
  const { seed, explores } = request;
  const planFile = request.planFile ?? savedPlanOf(request, scenario);
  if (explores) return explorationPlan(scenario, seed, explores);
  if (planFile == null) return request.plan ?? null;
  const plan = loadPlan(planFile, scenario.name, seed);
  await inFile(`--plan: ${planFile}`, async () => checkTrial(scenario, seed, { plan }));
  return plan;
}

/** A replay from stored responses may lack the server for the baseline, which its plan holds. */
function savedPlanOf({ plan, files }: TrialRequest, scenario: AnyScenario): string | null {
  if (plan || files?.trace === undefined || !isKafka(scenario)) return null;
  const saved = join(files.folder, '..', planName);
  return missingServer(scenario) !== null && readResponses([saved]) ? saved : null;
}

function optionsOf(
  { options, explores, candidate, bug, kafka, strict, complete, planFile, files }: TrialRequest,
  scenario: AnyScenario,
  plan: BasePlan | null,
): AnyOptions {
  const recordDigests = files?.digests !== undefined;
  // `--verify` uses the real servers, to show whether their responses repeat.
  const recorded =
    files?.trace === undefined || recordDigests
      ? undefined
      : readResponses([...(planFile ? [planFile] : []), join(files.folder, '..', planName)]);
  const isStrict = strict || process.env.ORDEAL_STRICT === '1';
  const testsServices = isKafka(scenario) && hasServices(scenario) && !scenario.brokerChecks;
  return {
    ...(bug && !isStrict && !impliesStrict(bug) && testsServices && { guaranteesOnly: true }),
    ...options,
    recordDigests,
    ...(files && files.keeps !== 'none' && { keptDigests: mostKeptEvents }),
    ...(strict && { strict }),
    ...(complete !== undefined && { complete }),
    ...injectedRules(bug ?? null),
    ...(recorded && { servers: { ...realServers, recorded } }),
    ...(explores && { findsPoints: true }),
    ...(candidate && candidateOptions(scenario, plan!, candidate)),
    ...(kafka !== undefined && { apache: apacheKafkaIn(kafka) }),
  };
}

function save(
  { file, scenario, record, outcome }: FinishedTrial,
  files: TrialFiles | undefined,
  trace: TraceFile | null,
): Pick<TrialResponse, 'isKept' | 'unsaved'> {
  const saveIn = (folder: string): string | null => {
    const { plan, nodeLogs, history, digests } = outcome;
    const redact = redactFor(scenario);
    const responses =
      record.verdict === 'fail' ? responsesText(outcome.responses, redact) : undefined;
    const run = { file: nameToGive(file), record, plan, nodeLogs, responses, digests };
    const failedOn = record.verdict === 'fail' ? undefined : files?.failedOn;
    return saveRun(folder, { ...run, failedOn }, history, redact);
  };
  if (files?.digests !== undefined) {
    saveDigests(files.digests, outcome.digests!);
    saveIn(comparedFolder(files.digests));
  }
  const hasFailed = record.verdict !== 'pass' || record.violations.length > 0 || record.suspicions;
  if (!(files?.keeps === 'all' || (files?.keeps === 'failed' && hasFailed)))
    return { isKept: false, unsaved: null };
  const problem = saveIn(files.folder);
  const unsaved = trace?.close() ?? problem;
  return { isKept: unsaved === null, unsaved };
}

/** A sweep does not test the story of a failure that an earlier seed had. */
function noteExplained(
  { file, scenario, record, outcome }: FinishedTrial,
  folder: string,
  { known, callSites }: Advice,
  failure: Failure | null,
): void {
  if (record.violations.length === 0 || known.some((one) => breaks(record, one, callSites))) return;
  // A shrink starts from the saved plan only if that has the whole configuration.
  const { plan, ...start } = failure ?? {};
  const note = isDeepStrictEqual(plan, outcome.plan) ? start : {};
  saveNote({ folder, code: scenarioDigest(file, scenario) }, 'explained', note);
}

function openTrace(path: string, scenario: AnyScenario, seed: string): TraceFile {
  const header = { is: 'trace', version: traceVersion, scenario: scenario.name, seed } as const;
  try {
    return openTraceFile(path, header, redactFor(scenario));
  } catch (error) {
    throw new UsageError(`--trace: ${(error as Error).message}`);
  }
}

/** Formats the trace entries of one event into `lines`. */
const eventSink = (scenario: AnyScenario, event: number, lines: string[]): TraceSink => ({
  write(entry) {
    if (entry.event === event) lines.push(traceLine(redactFor(scenario)(recordOf(entry))));
  },
});

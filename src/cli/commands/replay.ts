/** `ordeal replay`: one seed again, with its plan if one is given, and with the full trace. */

import { dirname, join } from 'node:path';
import type { TraceRecord } from '../../harness/trace/record.ts';
import { anomalyLine, verdictInWords } from '../../report/anomalies.ts';
import { checkedOf } from '../../report/checked.ts';
import { hasSuspicions, notCheckedLines } from '../../report/checked-note.ts';
import { atSecond } from '../../report/format.ts';
import { identityOf, serviceTable, stepsOf, warningLines } from '../../report/services.ts';
import { describeFailure, differenceLine } from '../../report/terminal.ts';
import { faultInWords } from '../../report/text/words.ts';
import { clusterAt } from '../../report/walk.ts';
import { checkApacheKafka } from '../../sweep/apache-kafka.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { makeFolder } from '../../sweep/files/make-folder.ts';
import { firstDifferenceText } from '../../sweep/results/difference.ts';
import { foreignFailure, originText } from '../../sweep/results/foreign-failure.ts';
import { planName, replayFolder } from '../../sweep/results/output.ts';
import {
  pageName,
  type Replayed,
  writeFailurePage,
} from '../../sweep/results/pages/failure-file.ts';
import { traceLines } from '../../sweep/results/pages/run-files.ts';
import { summaryWith } from '../../sweep/results/pages/summary.ts';
import {
  compareRuns,
  comparisonText,
  type RecordedRun,
  ranInFull,
  runIn,
  runOfPlan,
  saveComparison,
  toolchainText,
} from '../../sweep/results/recorded-run.ts';
import { reproduceCommand, withFlagsOf } from '../../sweep/results/reproduce.ts';
import { currentNote } from '../../sweep/results/reuse.ts';
import { scenarioFile } from '../../sweep/scenarios.ts';
import { seedsOf } from '../../sweep/seeds.ts';
import { readStore, scenariosWithMute, storeFolder } from '../../sweep/triage/store.ts';
import { inconclusiveResponse } from '../../sweep/trial/inconclusive.ts';
import { impliesStrict } from '../../sweep/trial/injected-bugs.ts';
import { replayForeign } from '../../sweep/trial/replay-foreign.ts';
import type { TrialRequest, TrialResponse } from '../../sweep/trial/request.ts';
import { removeCompared, verify } from '../../sweep/trial/verify.ts';
import { describe } from '../../sweep/workers/describe.ts';
import type { DescribedScenario } from '../../sweep/workers/described.ts';
import { withWorkers } from '../../sweep/workers/with-workers.ts';
import { Workers } from '../../sweep/workers/workers.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import { runUnderDebugger } from '../debug-session.ts';
import { serviceLogs } from '../service-logs.ts';
import { traceTimeOf } from '../trace-time.ts';
import { walkTrace } from '../walk-trace.ts';

export interface ReplayFlags {
  readonly strict?: boolean;
  readonly complete?: boolean;
  readonly seed: string;
  readonly plan?: string;
  readonly trace?: string;
  readonly bug?: string;
  readonly kafka?: string;
  readonly verify?: boolean;
  readonly logs?: boolean;
  readonly inspect?: boolean;
  readonly step?: boolean;
  readonly debug?: boolean;
  readonly until?: string;
  readonly outputDir?: string;
}

export async function replay(name: string, flags: ReplayFlags): Promise<number> {
  const seed = seedsOf({ seed: [flags.seed] })[0]!;
  scenarioFile(name);
  if (flags.kafka !== undefined) await checkApacheKafka(flags.kafka);
  const ofPlan = flags.plan === undefined ? null : runOfPlan(flags.plan);
  const { strict = false } = flags;
  const pools = [
    new Workers(1, { strict, showsProgress: true }),
    new Workers(1, { strict, showsProgress: true, atOnce: flags.verify ? 1 : 0 }),
  ] as const;
  return withWorkers(pools, async (interrupted) =>
    replayIn(pools, await describe(pools[0], name, true), seed, flags, ofPlan, interrupted),
  );
}

async function replayIn(
  [workers, verifier]: readonly [Workers, Workers],
  described: DescribedScenario,
  seed: string,
  flags: ReplayFlags,
  ofPlan: RecordedRun | null,
  interrupted: AbortSignal,
): Promise<number> {
  const { file, name } = described;
  const { bug = null, kafka, complete } = flags;
  const folder = replayFolder(flags.outputDir ?? 'reports', name, seed, bug);
  const recorded = flags.plan === undefined ? runIn(dirname(folder)) : ofPlan;
  openFolder(folder);
  const trace = flags.trace ?? join(folder, 'trace.jsonl');
  const untilUs = traceTimeOf(flags.until, '--until', Number.POSITIVE_INFINITY);
  const foreign = foreignFailure(flags.plan ?? join(dirname(folder), planName));
  if (foreign !== null) process.stdout.write(`${originText(foreign)}\n`);
  const plan = flags.plan ?? foreign?.plan ?? null;
  const digests = flags.verify === true ? join(folder, '.digests') : undefined;
  // The sweep has already reported what is wrong with the store.
  const muted = scenariosWithMute(readStore(storeFolder(flags.outputDir ?? 'reports'), () => {}));
  const runsInFull = plan === null && (recorded ? ranInFull(recorded) : muted.has(name));
  const trial = { scenario: file, seed, planFile: plan, bug, runsInFull };
  if (flags.debug) await runUnderDebugger(trial, interrupted);
  const files = { folder, keeps: 'all', trace, digests } as const;
  // `--verify` compares the explanations of its two runs too.
  const explained = flags.verify ? undefined : explainedRecord(recorded, described.code);
  const request = { ...trial, kafka, complete, locates: true, announces: true, explained, files };
  const startedMs = performance.now();
  const run = (one: TrialRequest): Promise<TrialResponse> =>
    workers
      .run(one)
      .catch((error) => inconclusiveResponse({ name, seed }, error, performance.now() - startedMs));
  const crossed = foreign && (await replayForeign(foreign, request, run));
  const result = crossed?.result ?? (await run(request));
  if (interrupted.aborted) return exitCode.interrupted;
  const { record, unsaved, internal, thrown } = result;
  if (internal !== null) process.stderr.write(`ordeal: internal error: ${internal}\n`);
  if (thrown !== null) process.stderr.write(`ordeal: ${thrown}\n`);
  if (unsaved !== null) process.stderr.write(`ordeal: could not save the results: ${unsaved}\n`);
  const isKept = record.digest !== '' && unsaved === null;
  const kept = isKept ? join(folder, planName) : null;
  // Only the plan that was kept here replays a failure from another architecture exactly.
  const again = crossed && record.verdict === 'fail' ? (kept ?? plan) : (plan ?? kept);
  const outputDir = flags.outputDir ?? null;
  const reproduce = withFlagsOf(
    { ...record, strict: record.strict && !impliesStrict(bug) },
    reproduceCommand(described.asked, seed, again, outputDir, bug, kafka),
    complete,
  );
  if (flags.logs === true) printLogs(described, trace);
  process.stdout.write(`${told(record, reproduce)}results in ${folder}, trace in ${trace}\n`);
  if (recorded !== null && record.digest !== '') {
    const comparison = {
      ...compareRuns(recorded, record, bug),
      ...(crossed && { matches: crossed.matches, message: crossed.message }),
    };
    process.stdout.write(comparisonText(comparison, recorded));
    const parting = firstDifferenceText(
      { folder: dirname(recorded.source), digest: recorded.digest },
      { folder, digest: record.digest, trace },
    );
    if (parting !== '' && !crossed) process.stdout.write(`${parting}\n`);
    if (record.verdict === 'pass' && record.processes && !comparison.matches)
      process.stdout.write(
        'A plan that passes does not prove a fix, because an edit can move the moment of a bug. A regression tries other moments too: see `ordeal docs debug`.\n',
      );
    const problem = isKept ? saveComparison(folder, comparison) : null;
    if (problem !== null) process.stderr.write(`ordeal: could not save the results: ${problem}\n`);
  }
  if (record.snapshots && record.verdict === 'fail')
    process.stdout.write(
      'A JVM started from a snapshot. To replay with real starts, set "snapshots" to false in the plan.\n',
    );
  if (recorded === null && plan !== null && record.digest !== '')
    process.stdout.write(crossed ? `${crossed.message}\n` : toolchainText(plan, record));
  if (recorded === null && record.realTime && plan !== null && record.verdict !== 'inconclusive')
    process.stdout.write(
      `${record.verdict === 'fail' ? 'A failure recurred' : 'No failure recurred'} with this plan.\n`,
    );
  if (isKept && record.violations.length > 0)
    await explainOnPage({
      ...{ record, folder, trace, reproduce },
      summary: summaryWith(described.summary, bug),
    });
  if (digests !== undefined && record.digest !== '') {
    const difference = await verify(verifier, crossed?.request ?? request, record).finally(() =>
      removeCompared(digests),
    );
    process.stdout.write(
      difference === null
        ? 'verified: a run without tracing had the same events\n'
        : differenceLine(difference),
    );
    if (difference !== null) return exitCode.notDeterministic;
  }
  if (flags.inspect === true) process.stdout.write(inspected(trace, untilUs));
  if (flags.step === true)
    await walkTrace(recordsOf(trace), Number.isFinite(untilUs) ? untilUs : 0);
  return codeFor(result);
}

/** Undefined unless a sweep has explained the recorded failure, with the scenario code of today. */
function explainedRecord(recorded: RecordedRun | null, code: string): RunRecord | undefined {
  if (!recorded?.record || recorded.record.realTime) return undefined;
  const note = currentNote({ folder: dirname(recorded.source), code }, 'explained');
  return note === null ? undefined : recorded.record;
}

function printLogs({ machines }: DescribedScenario, trace: string): void {
  if (machines.length === 0) process.stderr.write('ordeal: --logs: no service ran in this trial\n');
  else for (const line of serviceLogs(traceLines(trace), machines)) process.stdout.write(line);
}

const recordsOf = (trace: string): TraceRecord[] =>
  traceLines(trace).map((line) => JSON.parse(line) as TraceRecord);

/** The cluster as the records up to a moment show it. */
function inspected(trace: string, untilUs: number): string {
  const records = recordsOf(trace);
  const end = records.findIndex(({ atUs }) => atUs > untilUs);
  return clusterAt(records, end < 0 ? records.length : end);
}

async function explainOnPage(replayed: Replayed): Promise<void> {
  const problem = await writeFailurePage(replayed);
  if (problem !== null) process.stderr.write(`ordeal: could not write the report: ${problem}\n`);
  else process.stdout.write(`report: ${join(replayed.folder, pageName)}\n`);
}

/** Throws a UsageError. */
function openFolder(folder: string): void {
  try {
    makeFolder(folder);
  } catch (error) {
    throw new UsageError(`--output-dir: ${(error as Error).message}`);
  }
}

function told(record: RunRecord, reproduce: string): string {
  const faults = record.faults.map(
    (fault) => `${fault.at < 0 ? 'never' : atSecond(fault.at)}  ${faultInWords(fault)}\n`,
  );
  const failed = record.violations.length > 0 || record.reason !== null || hasSuspicions(record);
  const failure = failed ? describeFailure(record, reproduce) : '';
  const { scenario, seed, digest } = record;
  const sum = digest === '' ? '' : `, ${identityOf(record)}`;
  // The story of a service has the faults that matter, and must fit the first screen.
  const isOfService = record.violations.some((one) => stepsOf(one).length > 0);
  const services = `${serviceTable([record])}${warningLines([record])}`;
  const records = [record];
  const anomalies =
    anomalyLine(checkedOf({ records }), records, 'result.json lists them') +
    notCheckedLines(records);
  return `${isOfService ? '' : faults.join('')}${failure}${services}${anomalies}${scenario} seed ${seed}: ${verdictInWords(record)}${sum}\n`;
}

function codeFor({ record: { verdict }, unsaved, internal }: TrialResponse): number {
  if (verdict === 'fail') return exitCode.violated;
  if (unsaved !== null || internal !== null) return exitCode.internal;
  return verdict === 'pass' ? exitCode.ok : exitCode.inconclusive;
}

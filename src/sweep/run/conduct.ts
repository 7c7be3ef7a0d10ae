/** A sweep from its first trial to its end: reports, triage, exit code. */

import { join } from 'node:path';
import type { Tally } from '../../harness/search/coverage/tally.ts';
import type { RunRecord } from '../../kafka-suite/run/result.ts';
import { tallyFor } from '../../kafka-suite/search/coverage/sorts.ts';
import type { CheckedSum } from '../../report/checked.ts';
import { outcomeOf } from '../../report/outcome.ts';
import type {
  Difference,
  Reproduce,
  SweepEnd,
  SweepProblem,
  SweepStart,
} from '../../report/reporter.ts';
import { type About, about } from '../about.ts';
import { exitCodeOf } from '../exit.ts';
import { progressLine } from '../progress.ts';
import { openEngine } from '../queue/engine.ts';
import { handOut } from '../queue/hand-out.ts';
import { planName, runFolder } from '../results/output.ts';
import { assetsFor, FailurePages, mostPagesUnasked } from '../results/pages/tell-why.ts';
import { Reports } from '../results/reports.ts';
import { reproduceCommand, resumeCommand } from '../results/reproduce.ts';
import { compareSeeds } from '../seeds.ts';
import { Failures } from '../triage/failures.ts';
import { replayKnown } from '../triage/replay-known.ts';
import { isUnshrunk, settle } from '../triage/settle.ts';
import { readStore, storeFolder } from '../triage/store.ts';
import { TimeBudget } from '../triage/time-budget.ts';
import type { DescribedScenario } from '../workers/described.ts';
import { HostLoad, mostRealTimeWorkers } from '../workers/host-load.ts';
import type { JobResult } from '../workers/job.ts';
import { runSweep, type Sweep } from '../workers/sweep.ts';
import type { Workers } from '../workers/workers.ts';
import { countsOf, shortener } from './brief.ts';
import { identityOf } from './identity.ts';
import { idleKinds } from './idle.ts';
import { countOf, type Extent, idOfJob, jobsOf } from './jobs.ts';
import { Journal, type Unfinished } from './journal.ts';
import { type FailedRun, lastFailedFile } from './last-failed.ts';
import { Replays } from './replays.ts';
import type { Settings } from './settings.ts';
import type { Troubles } from './troubles.ts';

export interface Prepared {
  readonly extents: readonly Extent[];
  readonly settings: Settings;
  readonly workers: Workers;
  readonly repeaters: Workers | null;
  readonly interrupted: AbortSignal;
  readonly troubles: Troubles;
  /** What a sweep that is resumed has done, and what this one would be resumed by. */
  readonly unfinished: Unfinished;
  /** With `--last-failed`, what had failed. It stays on that list until it passes. */
  readonly failedBefore: readonly FailedRun[];
  /** When the command began, by `performance.now()`. */
  readonly begunMs: number;
}

export async function conduct(prepared: Prepared): Promise<number> {
  const { extents, settings, workers, interrupted, troubles, unfinished } = prepared;
  const { directory, shrinks } = settings;
  const scenarios = new Map(extents.map(({ scenario }) => [scenario.name, scenario]));
  const made = about();
  const { commit } = made;
  const sum = new Sum(
    settings.counts ? tallyFor(extents.map(({ scenario }) => scenario)) : null,
    unfinished.results,
  );
  const reproduce = reproducer(scenarios, settings, sum);
  const assets = await assetsFor(settings.reporters);
  const reports = new Reports(settings.reporters, directory, reproduce, assets);
  const folder = storeFolder(directory);
  // The store replays its failures on the simulated cluster.
  const isStored = settings.kafka === undefined;
  const known = isStored ? readStore(folder, troubles.tell) : [];
  const journal = new Journal(directory, unfinished, (problem) => troubles.notKept(problem));
  const start = startOf(made, prepared);
  reports.begin(start);
  for (const result of unfinished.results) if (result.internal !== null) troubles.add(result);
  const { tell: onTrouble } = troubles;
  const usedMs = (): number => performance.now() - prepared.begunMs;
  const time = new TimeBudget(settings.budget.wallMs, usedMs);
  const triage = { workers, scenarios, folder, known, commit, interrupted, onTrouble, time };
  const { replayed, problems } = await replayKnown(triage, troubles.error);
  reports.replayed(replayed);
  const replays = new Replays();
  const hasTime = (): boolean =>
    time.allowsTrial(
      shrinks && sum.failures.all.some((one) => !one.record.realTime && isUnshrunk(one, known)),
    );
  await runAll(prepared, { sum, reports, journal, replays, time, hasTime });
  const records = inOrder(sum.records, [...scenarios.keys()]);
  const { traces, located } = replays;
  const pages = new FailurePages(prepared, { records, traces, located, reproduce, time });
  await pages.replay();
  const [failures] = await Promise.all([
    settle(isStored ? sum.failures.all : [], { ...triage, shrinks }),
    pages.fromTraces().finally(() => replays.removeTraces()),
  ]);
  const found: SweepEnd = {
    records,
    differences: settings.verifies ? sum.differences : null,
    failures,
    replayed,
    idle: idleKinds(records),
    coverage: sum.tally?.sum() ?? null,
    checked: sum.checked.total,
    wallMs: usedMs(),
    outputDirectory: directory,
    ...(Object.keys(sum.reads).length > 0 && { reads: sum.reads }),
    cut: cutOf(prepared, sum),
    problems: [...troubles.problems, ...problems, ...untested(prepared, sum)],
  };
  const { end, problem } = reports.end(found, lastFailedFile(start, found, prepared.failedBefore));
  troubles.notKept(problem);
  // Not before all is told and written: a night's work could be lost in between.
  if (end.cut === null && problem === null) journal.end();
  else process.stderr.write(`to resume: ${resumeCommand(settings.outputDir)}\n`);
  pages.announce();
  return exitCodeOf[outcomeOf(end)];
}

/** What came of the trials so far. */
class Sum {
  readonly records: RunRecord[] = [];
  readonly differences: Difference[] = [];
  readonly failures = new Failures();
  readonly checked: CheckedSum;
  readonly tally: Tally | null;
  /** Runs whose files are there. */
  readonly #kept = new Set<string>();
  /** The scenarios that get no further seed, because they check nothing. */
  readonly bailed = new Set<string>();
  readonly reads: Record<string, string> = {};
  failed = 0;

  constructor(tally: Tally | null, results: readonly JobResult[]) {
    this.tally = tally;
    this.checked = countsOf(results);
    for (const result of results) this.add(result);
  }

  add(result: JobResult): void {
    const { record, difference, internal, reached, isKept } = result;
    this.records.push(record);
    this.failures.add(result);
    Object.assign(this.reads, result.reads);
    if (isKept) this.#kept.add(idOfJob(record.scenario, record.seed));
    if (reached !== null) this.tally?.add(reached);
    if (difference !== null) this.differences.push(difference);
    if (record.verdict === 'fail' || difference !== null || internal !== null) this.failed++;
  }

  /** Whether its first trials were all inconclusive, which other seeds will not change. */
  isFruitless(scenario: string): boolean {
    const own = this.records.filter((one) => one.scenario === scenario);
    return own.length >= 3 && own.every(({ verdict }) => verdict === 'inconclusive');
  }

  isKept({ scenario, seed }: RunRecord): boolean {
    return this.#kept.has(idOfJob(scenario, seed));
  }
}

interface Telling {
  readonly sum: Sum;
  readonly reports: Reports;
  readonly journal: Journal;
  readonly replays: Replays;
  readonly time: TimeBudget;
  hasTime(): boolean;
}

async function runAll(
  prepared: Prepared,
  { sum, reports, journal, replays, time, hasTime }: Telling,
): Promise<void> {
  const { extents, settings, workers, repeaters, interrupted, troubles } = prepared;
  const { bail, keeps } = settings;
  const done = new Set(sum.records.map(({ scenario, seed }) => idOfJob(scenario, seed)));
  const total = countOf(extents);
  const runs = total === null ? null : total - done.size;
  const progress = progressLine({ runs, wallMs: time.leftMs });
  const brief = shortener();
  try {
    const sweep = {
      jobs: jobsOf(extents, settings, done, sum.bailed),
      interrupted,
      stopped: () => sum.failed >= bail || !hasTime(),
      onResult(whole: JobResult) {
        const result = keeps === 'all' ? whole : brief(whole);
        sum.add(result);
        replays.add(result);
        time.addTrial(result.record);
        const { scenario } = result.record;
        if (settings.bailsEach && sum.isFruitless(scenario)) sum.bailed.add(scenario);
        sum.checked.addTrial(whole.record);
        journal.add(result);
        progress.clear();
        troubles.add(result);
        reports.record(result.record);
        progress.add(result.record, sum.failed);
      },
    };
    const codeOf = (name: string): string => prepared.unfinished.code[name]!;
    if (settings.queue === null)
      await runSweep({
        ...sweep,
        jobs: replays.advise(sweep.jobs, mostPagesUnasked),
        ...workersFor(prepared),
        repeaters,
        cancel: (worker) => sum.failed >= bail && workers.cancel(worker),
      });
    else await handOut(await openEngine(settings.queue, interrupted), sweep, codeOf);
  } finally {
    progress.clear();
  }
}

/** Trials in real time mostly wait, so the host's load decides how many run at once. */
function workersFor({ extents, settings, workers }: Prepared): Pick<Sweep, 'workers' | 'admit'> {
  const areReal =
    settings.kafka !== undefined || extents.every(({ scenario }) => scenario.realTime);
  if (settings.namesWorkers || !areReal) return { workers };
  const load = new HostLoad();
  return {
    workers: { count: mostRealTimeWorkers(), ask: workers.ask.bind(workers) },
    admit: (running) => load.admit(running),
  };
}

/** Where only the budget ends it, its end is no cut. */
function cutOf({ extents, interrupted, settings }: Prepared, sum: Sum): SweepEnd['cut'] {
  if (interrupted.aborted) return 'interrupted';
  if (
    (sum.failed >= settings.bail || sum.bailed.size > 0) &&
    sum.records.length !== countOf(extents)
  )
    return 'enough failures';
  const count = countOf(extents);
  return count === null || sum.records.length >= count ? null : 'out of time';
}

function startOf(made: About, { extents, settings, begunMs }: Prepared): SweepStart {
  const described = extents.map(({ scenario }) => scenario);
  return {
    ...made,
    scenarios: described.map(({ name }) => name),
    startedMs: Math.round(Date.now() - (performance.now() - begunMs)),
    runs: countOf(extents),
    identity: identityOf(described, settings),
  };
}

/** A budget may end a sweep early, but a scenario without any trial has not passed. */
function untested({ extents, interrupted, settings }: Prepared, sum: Sum): SweepProblem[] {
  if (interrupted.aborted || sum.failed >= settings.bail) return [];
  const { shard } = settings;
  if (shard !== null && countOf(extents) === 0) {
    const message = `no trial ran: shard ${shard.index}/${shard.count} has no seed. Use fewer shards or more seeds`;
    return [{ kind: 'incomplete', message }];
  }
  const tested = new Set(sum.records.map(({ scenario }) => scenario));
  return extents
    .filter(({ scenario, seeds }) => seeds?.length !== 0 && !tested.has(scenario.name))
    .map(({ scenario }) => ({
      kind: 'incomplete',
      message: `no trial of ${scenario.name} ran within the budget. Raise --budget`,
    }));
}

function reproducer(
  scenarios: ReadonlyMap<string, DescribedScenario>,
  { directory, outputDir, kafka }: Settings,
  sum: Sum,
): Reproduce {
  return (record, anywhere = false) => {
    const { scenario, seed } = record;
    const { asked } = scenarios.get(scenario)!;
    if (anywhere) return reproduceCommand(asked, seed, null, null, null, kafka);
    const plan = join(runFolder(directory, scenario, seed), planName);
    return reproduceCommand(asked, seed, sum.isKept(record) ? plan : null, outputDir, null, kafka);
  };
}

/** By scenario, as they were named, then by seed. */
export function inOrder(records: readonly RunRecord[], scenarios: readonly string[]): RunRecord[] {
  const order = new Map(scenarios.map((name, index) => [name, index]));
  return records.toSorted(
    (a, b) => order.get(a.scenario)! - order.get(b.scenario)! || compareSeeds(a.seed, b.seed),
  );
}

/** One sweep: replays the known failures, runs the trials, triages the failures, and reports. */

import { whyRealTime } from '../../processes/engine.ts';
import { outcomeOf } from '../../report/outcome.ts';
import { printableLines } from '../../report/printable.ts';
import {
  runKey,
  type SweepEnd,
  type SweepProblem,
  type SweepStart,
} from '../../report/reporter.ts';
import { describeFailure } from '../../report/terminal.ts';
import { about } from '../about.ts';
import { exitCodeOf } from '../exit.ts';
import { progressLine } from '../progress.ts';
import { openEngine } from '../queue/engine.ts';
import { QueueRunner } from '../queue/queue-runner.ts';
import { assetsFor, defaultPageCount, FailurePages } from '../results/pages/failure-pages.ts';
import { Reports } from '../results/reports.ts';
import { resumeCommand } from '../results/reproduce.ts';
import { replayKnown } from '../triage/replay-known.ts';
import { isUnshrunk, triageFailures } from '../triage/settle.ts';
import { readStore, scenariosWithMute, storeFolder } from '../triage/store.ts';
import { TimeBudget } from '../triage/time-budget.ts';
import { isWorthShrinking, triageUnstored } from '../triage/unstored.ts';
import type { TrialResponse } from '../trial/request.ts';
import { runSweep, type Sweep } from '../trial/sweep.ts';
import { verifying } from '../trial/verify.ts';
import { HostLoad, mostRealTimeWorkers } from '../workers/host-load.ts';
import type { Workers } from '../workers/workers.ts';
import { shortener } from './brief.ts';
import { identityOf } from './identity.ts';
import { idleKinds } from './idle.ts';
import { Journal, type Unfinished } from './journal.ts';
import { type FailedRun, lastFailedFile } from './last-failed.ts';
import type { Problems } from './problems.ts';
import { Replays } from './replays.ts';
import { countOf, requestsOf, type Selection } from './requests.ts';
import type { Settings } from './settings.ts';
import { inOrder, Totals } from './totals.ts';

export interface Prepared {
  readonly selections: readonly Selection[];
  readonly settings: Settings;
  readonly workers: Workers;
  /** Other processes, for the second runs of `--verify`. */
  readonly verifiers: Workers | null;
  readonly interrupted: AbortSignal;
  readonly problems: Problems;
  /** The start of the journal. It has results if the sweep is resumed. */
  readonly unfinished: Unfinished;
  /** With `--last-failed`, the earlier failures. They stay on that list until they pass. */
  readonly failedBefore: readonly FailedRun[];
  /** When the command started, by `performance.now()`. */
  readonly startedMs: number;
  /** With `--watch`, a known failure's story is printed at once, whichever seed has it. */
  readonly isWatched?: boolean;
}

/** Returns the exit code. */
export async function runAndReport(prepared: Prepared): Promise<number> {
  const { selections, settings, workers, interrupted, problems, unfinished } = prepared;
  const { directory, shrinks } = settings;
  const scenarios = new Map(selections.map(({ scenario }) => [scenario.name, scenario]));
  const usedMs = (): number => performance.now() - prepared.startedMs;
  const time = new TimeBudget(settings.budget.wallMs, usedMs);
  const totals = new Totals(selections, settings, unfinished.results);
  const { reproduce, commandFor } = totals;
  const assets = await assetsFor(settings.reporters);
  const reports = new Reports(settings.reporters, directory, reproduce, assets, commandFor);
  const folder = storeFolder(directory);
  // The store replays its failures on the default cluster, so `--kafka` and `--bug` do not use it.
  const usesStore = settings.kafka === undefined && settings.bug === null;
  const known = usesStore ? readStore(folder, problems.warn) : [];
  const journal = new Journal(directory, unfinished, (problem) => problems.notSaved(problem));
  const start: SweepStart = {
    ...about(),
    scenarios: [...scenarios.keys()],
    startedMs: Math.round(Date.now() - usedMs()),
    runs: countOf(selections),
    identity: identityOf([...scenarios.values()], settings),
  };
  reports.begin(start);
  for (const response of unfinished.results) if (response.internal !== null) problems.add(response);

  const [commit, onWarning] = [start.commit, problems.warn];
  const triage = { workers, scenarios, folder, known, commit, interrupted, onWarning, time };
  const { replayed, problems: notReplayed } = await replayKnown(
    triage,
    problems.error,
    (record, again) => {
      if (prepared.isWatched)
        process.stderr.write(`${printableLines(describeFailure(record, again))}\n`);
    },
  );
  reports.replayed(replayed);

  const replays = new Replays();
  const done = new Set(totals.records.map(runKey));
  const muted = scenariosWithMute(known);
  const runs = start.runs === null ? null : start.runs - done.size;
  const progress = progressLine({ runs, wallMs: time.leftMs });
  const shorten = shortener();
  const willShrink = (): boolean =>
    shrinks &&
    totals.failures.all.some((one) =>
      usesStore ? !one.record.realTime && isUnshrunk(one, known) : isWorthShrinking(one, triage),
    );
  await runTrials(prepared, totals, replays, {
    interrupted,
    requests: requestsOf(selections, settings, done, totals.bailed, muted),
    stopped: () => totals.hasReachedBail || !time.allowsTrial(willShrink()),
    onResponse(full: TrialResponse) {
      const response = settings.keeps === 'all' ? full : shorten(full);
      const { record } = response;
      totals.add(response);
      totals.checked.addTrial(full.record);
      if (settings.bailsEach) totals.bailIfInconclusive(record.scenario);
      replays.add(response);
      time.addTrial(record);
      journal.add(response);
      progress.clear();
      problems.add(response);
      reports.record(record);
      progress.add(record, totals.failed);
      if (workers.slow)
        workers.slow.prefix = `${totals.records.length} done, ${totals.failed} failed; `;
    },
  }).finally(progress.clear);

  const records = inOrder(totals.records, start.scenarios);
  const { traces, located } = replays;
  const pages = new FailurePages(prepared, { records, traces, located, reproduce, time });
  await pages.replay();
  const [failures] = await Promise.all([
    usesStore
      ? triageFailures(totals.failures.all, { ...triage, shrinks })
      : triageUnstored(totals.failures.all, { ...settings, ...triage }),
    pages.fromTraces().finally(() => replays.removeTraces()),
  ]);

  const found: SweepEnd = {
    records,
    differences: settings.verifies ? totals.differences : null,
    failures,
    replayed,
    idle: idleKinds(records),
    coverage: totals.coverage?.sum() ?? null,
    checked: totals.checked.total,
    wallMs: usedMs(),
    outputDirectory: directory,
    ...(Object.keys(totals.reads).length > 0 && { reads: totals.reads }),
    cut: totals.whyIncomplete(interrupted),
    ...((settings.shard?.count ?? 1) > 1 && { isShard: true }),
    problems: [
      ...problems.errors,
      ...notReplayed,
      ...totals.untested(interrupted),
      ...totals.withoutRealStarts(),
      ...(interrupted.aborted ? workers.unreported.map(stoppedTrial) : []),
    ],
  };
  const { end, problem } = reports.end(found, lastFailedFile(start, found, prepared.failedBefore));
  problems.notSaved(problem);
  // The journal is deleted last, so that a crash before this line loses no result.
  if (end.cut === null && problem === null) journal.end();
  else if (journal.canResume)
    process.stderr.write(`to resume: ${resumeCommand(settings.outputDir)}\n`);
  pages.announce();
  return exitCodeOf[outcomeOf(end)];
}

const stoppedTrial = (found: string): SweepProblem => ({
  kind: 'interrupted',
  message: `a trial was stopped after it had found that ${found}`,
});

/** Chooses the runner: the Redis queue, or the workers of this machine. */
async function runTrials(
  { selections, settings, workers, verifiers, interrupted, unfinished }: Prepared,
  totals: Totals,
  replays: Replays,
  sweep: Omit<Sweep, 'runner'>,
): Promise<void> {
  if (settings.queue !== null) {
    const engine = await openEngine(settings.queue, interrupted);
    const runner = new QueueRunner(engine, interrupted, (name) => unfinished.code[name]!);
    return runSweep({ ...sweep, runner }).finally(() => runner.close());
  }
  // Trials in real time mostly wait, so the host's load decides how many run at once.
  const isRealTime =
    (settings.kafka !== undefined && whyRealTime({ machines: {} }) !== null) ||
    selections.every(({ scenario }) => scenario.realTime);
  const load = isRealTime && !settings.namesWorkers ? new HostLoad() : null;
  const runner = load === null ? workers : workers.growingTo(mostRealTimeWorkers());
  await runSweep({
    ...sweep,
    runner: verifiers === null ? runner : verifying(runner, verifiers),
    requests: replays.advise(sweep.requests, defaultPageCount),
    ...(load && { admit: (running) => load.admit(running) }),
    cancel() {
      if (totals.hasReachedBail) for (const pool of [workers, verifiers]) pool?.cancel();
      return totals.hasReachedBail;
    },
  });
}

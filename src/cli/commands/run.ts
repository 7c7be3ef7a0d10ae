/** `ordeal run`: scenarios over seeds, a verdict for each, files and reports. */

import { isCommit } from '../../report/format.ts';
import { about } from '../../sweep/about.ts';
import { checkApacheKafka } from '../../sweep/apache-kafka.ts';
import {
  builtInScenarios,
  checkBuiltIn,
  ownScenarios,
  regressions,
} from '../../sweep/default-scenarios.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { interruption } from '../../sweep/interruption.ts';
import { changedOf } from '../../sweep/read-files.ts';
import { claimFolder } from '../../sweep/results/folder-claim.ts';
import { checkLatest } from '../../sweep/results/output.ts';
import { conduct } from '../../sweep/run/conduct.ts';
import { type Extent, extentsOf } from '../../sweep/run/jobs.ts';
import { checkJournalVersion, readJournal, type Unfinished } from '../../sweep/run/journal.ts';
import {
  failedExtents,
  filesOfFailed,
  type LastFailed,
  readLastFailed,
} from '../../sweep/run/last-failed.ts';
import { type ExtentFlags, type RunFlags, settingsOf } from '../../sweep/run/settings.ts';
import { Troubles } from '../../sweep/run/troubles.ts';
import { changeIn } from '../../sweep/run/watch.ts';
import { scenarioFile } from '../../sweep/scenarios.ts';
import { isCheckout } from '../../sweep/self.ts';
import { describe } from '../../sweep/workers/describe.ts';
import type { DescribedScenario } from '../../sweep/workers/described.ts';
import type { JobResult } from '../../sweep/workers/job.ts';
import { startSpares } from '../../sweep/workers/spare-workers.ts';
import { Workers } from '../../sweep/workers/workers.ts';
import { workersOf } from './hunt.ts';

/** Runs and returns the exit code. Throws a UsageError. */
export async function run(names: readonly string[], flags: RunFlags): Promise<number> {
  checkBuiltIn(names, flags);
  let code = await runOnce(names, flags, 0);
  while (flags.watch === true && code !== exitCode.interrupted) {
    // In a checkout the change may be to Ordeal itself, which a spare has already loaded.
    if (!isCheckout) startSpares(workersOf(flags.workers));
    process.stderr.write('waiting for changes; press Ctrl-C to stop\n');
    if (!(await changeIn(process.cwd(), flags.outputDir ?? 'reports'))) return code;
    code = await runOnce(names, flags, performance.now()).catch(told);
  }
  return code;
}

/** A file that is wrong for now is mended by the next change. */
function told(error: unknown): number {
  if (!(error instanceof UsageError)) throw error;
  process.stderr.write(`ordeal: ${error.message}\n`);
  return exitCode.usage;
}

async function runOnce(
  names: readonly string[],
  asked: RunFlags,
  begunMs: number,
): Promise<number> {
  const directory = asked.outputDir ?? 'reports';
  const isResumed = asked.resume === true;
  const journal = isResumed ? resumed(directory, names, asked) : null;
  if (!isResumed) checkJournalVersion(directory);
  const isBare = names.length === 0 && !(isResumed || asked.lastFailed || asked.builtIn);
  const own = isBare ? ownScenarios() : [];
  const flags = { ...asked, ...journal?.flags, ...(own.length > 0 && firstVerdict(asked)) };
  const settings = settingsOf(flags);
  if (settings.kafka !== undefined) await checkApacheKafka(settings.kafka);
  const last = settings.isLastFailed ? readLastFailed(directory) : null;
  const wanted =
    journal?.names ?? (names.length > 0 ? names : await defaultNames(last, own, flags));
  for (const nameOrPath of wanted) scenarioFile(nameOrPath);
  const claim = claimFolder(directory);
  const atOnce = wanted.length * (settings.seeds?.length ?? settings.workers);
  const workers = new Workers(settings.workers, { atOnce });
  const repeaters = settings.verifies ? new Workers(settings.workers, { atOnce }) : null;
  const interrupt = interruption();
  interrupt.signal.addEventListener('abort', () => {
    workers.kill();
    repeaters?.kill();
  });
  try {
    checkLatest(directory);
    const scenarios = await chosenScenarios(workers, wanted);
    const extents =
      last === null
        ? extentsOf(scenarios, settings)
        : failedExtents(last, scenarios, settings.shard);
    if (last !== null && extents.length === 0) return nothingFailed(last);
    const unfinished: Unfinished = {
      commit: about().commit,
      names: wanted,
      flags: extentOf(flags),
      code: Object.fromEntries(scenarios.map(({ name, code }) => [name, code])),
      results: journal === null ? [] : stillValid(journal, extents),
    };
    const troubles = new Troubles(claim.problem);
    const { signal: interrupted } = interrupt;
    const parts = { extents, settings, workers, repeaters, interrupted, troubles, unfinished };
    return await conduct({ ...parts, begunMs, failedBefore: last?.failed ?? [] });
  } catch (error) {
    if (interrupt.signal.aborted) return exitCode.interrupted;
    throw error;
  } finally {
    workers.end();
    repeaters?.end();
    interrupt.release();
    claim.release();
  }
}

const extentFlags = [
  'seed',
  'seeds',
  'runs',
  'shard',
  'lastFailed',
  'verify',
  'coverage',
  'kafka',
] as const satisfies readonly (keyof ExtentFlags)[];

function extentOf(flags: RunFlags): ExtentFlags {
  const given = extentFlags.filter((name) => flags[name] !== undefined);
  return Object.fromEntries(given.map((name) => [name, flags[name]]));
}

async function defaultNames(
  last: LastFailed | null,
  own: readonly string[],
  { builtIn }: RunFlags,
): Promise<readonly string[]> {
  if (last !== null) return filesOfFailed(last);
  return [...(own.length > 0 ? own : await builtInScenarios()), ...(builtIn ? [] : regressions())];
}

/** The defaults for a project's own scenarios. A shard must run all of its seeds to be merged. */
function firstVerdict({ seed, seeds, runs, budget, bail, shard }: RunFlags): RunFlags {
  if ((seed ?? seeds ?? runs ?? budget) !== undefined) return {};
  return { runs: '10', bailsEach: (bail ?? shard) === undefined };
}

/** `--last-failed` found no trial to run. That is a pass only if the last sweep was one. */
function nothingFailed({ failed, isComplete }: LastFailed): number {
  const others = [...new Set(failed.map(({ scenario }) => scenario))];
  if (others.length === 0 && isComplete) {
    process.stdout.write('there is nothing to run: the last sweep passed\n');
    return exitCode.ok;
  }
  const why =
    others.length > 0
      ? `the last failures are in ${others.join(', ')}. Omit the scenario names to run them`
      : 'no trial failed, but the last sweep did not pass. Run it again without --last-failed';
  process.stderr.write(`ordeal: --last-failed: no trial ran: ${why}\n`);
  return exitCode.inconclusive;
}

/** The results that this very code produced. The other trials run again. */
function stillValid({ results, code }: Unfinished, extents: readonly Extent[]): JobResult[] {
  return extents.flatMap(({ scenario, seeds }) => {
    const wanted = seeds === null ? null : new Set(seeds);
    const own = results.filter(
      ({ record }) => record.scenario === scenario.name && (wanted?.has(record.seed) ?? true),
    );
    const isSame =
      code[scenario.name] === scenario.code &&
      changedOf(Object.assign({}, ...own.map(({ reads }) => reads))) === undefined;
    if (own.length === 0 || isSame)
      return [...new Map(own.map((one) => [one.record.seed, one])).values()];
    process.stderr.write(
      `ordeal: --resume: ${scenario.name} starts again, because its code or Ordeal has changed\n`,
    );
    return [];
  });
}

/** What was left unfinished; nothing may be asked for that was not asked for then. */
function resumed(directory: string, names: readonly string[], flags: RunFlags): Unfinished {
  const unfinished = readJournal(directory);
  const given = extentOf(flags);
  const isOther = (name: keyof ExtentFlags): boolean =>
    JSON.stringify(given[name]) !== JSON.stringify(unfinished.flags[name]);
  const other = extentFlags.find((name) => given[name] !== undefined && isOther(name));
  if (other !== undefined || names.some((name) => !unfinished.names.includes(name)))
    throw new UsageError(
      '--resume: the interrupted run had different scenarios or seeds: omit them, or start ' +
        'again without --resume',
    );
  const { commit } = about();
  if (commit === unfinished.commit) return unfinished;
  if (isCommit(unfinished.commit))
    process.stderr.write(`ordeal: the earlier part of this run used commit ${unfinished.commit}\n`);
  // In a checkout this is the commit of Ordeal itself, so no earlier result counts.
  return isCheckout ? { ...unfinished, code: {} } : unfinished;
}

/** The scenarios named, each once. Two of one name would share a folder of results. */
async function chosenScenarios(
  workers: Workers,
  asked: readonly string[],
): Promise<DescribedScenario[]> {
  const chosen = new Map<string, DescribedScenario>();
  for (const nameOrPath of asked) {
    const described = await describe(workers, nameOrPath);
    const same = chosen.get(described.name);
    if (same !== undefined && same.file !== described.file) {
      const both = `${same.file} and ${described.file}`;
      throw new UsageError(`two scenarios are named "${described.name}": ${both}`);
    }
    chosen.set(described.name, described);
  }
  return [...chosen.values()];
}

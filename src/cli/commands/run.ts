/** `ordeal run`: scenarios over seeds, a verdict for each, files and reports. */
import { about } from '../about.ts';
import { exitCode, UsageError } from '../exit.ts';
import { claimFolder } from '../folder-claim.ts';
import { interruption } from '../interruption.ts';
import { checkLatest } from '../output.ts';
import { scenarioFile, scenariosOfProject } from '../scenarios.ts';
import { conduct } from '../sweep/conduct.ts';
import { countOf, type Extent, extentsOf } from '../sweep/jobs.ts';
import { readJournal, type Unfinished } from '../sweep/journal.ts';
import { lastFailed } from '../sweep/last-failed.ts';
import { type ExtentFlags, type RunFlags, settingsOf } from '../sweep/settings.ts';
import { Troubles } from '../sweep/troubles.ts';
import { changeIn } from '../sweep/watch.ts';
import { describe } from '../work/describe.ts';
import type { DescribedScenario } from '../work/tasks.ts';
import { Workers } from '../work/workers.ts';

/** Runs and returns the exit code. Throws a UsageError. */
export async function run(names: readonly string[], flags: RunFlags): Promise<number> {
  let code = await runOnce(names, flags);
  while (flags.watch === true && code !== exitCode.interrupted) {
    process.stderr.write('waiting for changes; press Ctrl-C to stop\n');
    if (!(await changeIn(process.cwd(), flags.outputDir ?? 'reports'))) return code;
    code = await runOnce(names, flags).catch(told);
  }
  return code;
}

/** A file that is wrong for now is mended by the next change. */
function told(error: unknown): number {
  if (!(error instanceof UsageError)) throw error;
  process.stderr.write(`ordeal: ${error.message}\n`);
  return exitCode.usage;
}

async function runOnce(names: readonly string[], asked: RunFlags): Promise<number> {
  const directory = asked.outputDir ?? 'reports';
  const unfinished = asked.resume === true ? resumed(directory, names, asked) : begun(names, asked);
  const flags = { ...asked, ...unfinished.flags };
  const settings = settingsOf(flags);
  for (const nameOrPath of unfinished.names) scenarioFile(nameOrPath);
  const claim = claimFolder(directory);
  const atOnce = unfinished.names.length * (settings.seeds?.length ?? settings.workers);
  const workers = new Workers(settings.workers, { atOnce });
  const repeaters = settings.verifies ? new Workers(settings.workers, { atOnce }) : null;
  const interrupt = interruption();
  interrupt.signal.addEventListener('abort', () => {
    workers.kill();
    repeaters?.kill();
  });
  try {
    checkLatest(directory);
    const scenarios = await chosenScenarios(workers, unfinished.names);
    const extents: Extent[] =
      flags.lastFailed === true ? lastFailed(directory, scenarios) : extentsOf(scenarios, settings);
    if (countOf(extents) === 0) {
      process.stdout.write('there is nothing to run\n');
      return exitCode.ok;
    }
    const troubles = new Troubles(claim.problem);
    const { signal: interrupted } = interrupt;
    const parts = { extents, settings, workers, repeaters, interrupted, troubles, unfinished };
    return await conduct(parts);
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
] as const satisfies readonly (keyof ExtentFlags)[];

function extentOf(flags: RunFlags): ExtentFlags {
  const given = extentFlags.filter((name) => flags[name] !== undefined);
  return Object.fromEntries(given.map((name) => [name, flags[name]]));
}

function begun(names: readonly string[], flags: RunFlags): Unfinished {
  const all = names.length > 0 ? names : scenariosOfProject();
  return { commit: about().commit, names: all, flags: extentOf(flags), results: [] };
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
  if (commit !== unfinished.commit)
    process.stderr.write(`ordeal: the earlier part of this run used commit ${unfinished.commit}\n`);
  return unfinished;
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

/** `ordeal shrink`: the smallest plan that still breaks the same property in the same way. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { counted, duration, grouped } from '../../report/format.ts';
import { describeFailure } from '../../report/terminal.ts';
import { onApacheKafka } from '../../sweep/apache-kafka.ts';
import { parseBudget } from '../../sweep/budget.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { writeAside } from '../../sweep/files/write-aside.ts';
import { foreignFailure, notRecurredText } from '../../sweep/results/foreign-failure.ts';
import { planName, runFolder, smallestName } from '../../sweep/results/output.ts';
import { loadPlan, planText } from '../../sweep/results/plan-file.ts';
import { failureNotRepeated, ranInFull, runIn } from '../../sweep/results/recorded-run.ts';
import { reproduceCommand, strictIf } from '../../sweep/results/reproduce.ts';
import { responsesFile } from '../../sweep/results/responses-file.ts';
import { type KeptTrial, keptTrial } from '../../sweep/results/result-folder.ts';
import { regressionsFolder, scenarioFile } from '../../sweep/scenarios.ts';
import { parseCount, seedsOf } from '../../sweep/seeds.ts';
import { shrinkingLine } from '../../sweep/shrink/progress.ts';
import { recordedFailure } from '../../sweep/shrink/recorded.ts';
import { regressionFile } from '../../sweep/shrink/regression-file.ts';
import { type Shrunk, shrinkFailure } from '../../sweep/shrink/shrink-failure.ts';
import { isKafkaPlan } from '../../sweep/systems.ts';
import { TimeBudget } from '../../sweep/triage/time-budget.ts';
import { impliesStrict } from '../../sweep/trial/injected-bugs.ts';
import { describe } from '../../sweep/workers/describe.ts';
import { withWorkers, workersOf } from '../../sweep/workers/with-workers.ts';
import { Workers } from '../../sweep/workers/workers.ts';
import { scriptedRecordsOf } from '../../trial/search/shrink/story.ts';

export interface ShrinkFlags {
  readonly strict?: boolean;
  readonly seed?: string;
  readonly plan?: string;
  readonly bug?: string;
  readonly kafka?: string;
  readonly workers?: string;
  readonly runs: string;
  readonly budget?: string;
  readonly outputDir?: string;
}

export async function shrink(asked: string, flags: ShrinkFlags): Promise<number> {
  const kept = keptTrial(asked);
  const { scenario, seed, plan: planFile } = kept ?? named(asked, flags);
  const budget = parseBudget(flags.budget ?? '2m');
  const runs = Math.min(parseCount(flags.runs, '--runs'), budget.trials);
  // The default limits only the search, so that a slow service still gets a confirmed plan.
  const [wallMs, totalMs] =
    flags.budget === undefined ? [budget.wallMs, Infinity] : [Infinity, budget.wallMs];
  const time = new TimeBudget(totalMs);
  scenarioFile(scenario);
  const workers = new Workers(workersOf(flags.workers), {
    strict: flags.strict ?? kept?.strict ?? false,
  });
  const progress = shrinkingLine();
  const work = async (interrupted: AbortSignal): Promise<number> => {
    const { file, name, bringsCode, code } = await describe(workers, scenario);
    const plan = planFile === null ? null : loadPlan(planFile, name, seed);
    const bug = flags.bug ?? (flags.kafka ? null : kept?.bug) ?? null;
    const limits = { runs, wallMs, time, interrupted };
    const trial = kept === null ? runFolder(flags.outputDir ?? 'reports', name, seed, bug) : asked;
    const runsInFull = plan === null && ranInFull(runIn(trial));
    const subject = { scenario: file, seed, plan, bug, runsInFull, locates: true, counts: false };
    const isSame = !flags.kafka && (kept === null ? plan === null : bug === (kept.bug ?? null));
    const known = isSame ? recordedFailure({ folder: trial, code }, workers.isStrict) : undefined;
    const runner = await onApacheKafka(workers, flags.kafka, kept);
    const shrunk = await shrinkFailure(runner, subject, limits, progress.tell, known);
    progress.clear();
    if (shrunk === null) {
      const folder = runFolder(flags.outputDir ?? 'reports', name, seed, bug);
      const foreign = foreignFailure(planFile ?? join(folder, planName));
      if (foreign !== null) {
        process.stdout.write(notRecurredText(foreign, scenario, seed));
        return exitCode.inconclusive;
      }
      process.stdout.write(
        `${name} seed ${seed}: no property was violated, so there is nothing to shrink\n`,
      );
      if (kept !== null) process.stdout.write(failureNotRepeated(asked));
      return exitCode.ok;
    }
    if (!shrunk.isConfirmed && shrunk.plan === shrunk.before.plan)
      return outOfTime('a smaller plan had failed');
    // Beside the result of another architecture, the new plan would count as that one's.
    const folder = foreignFailure(join(trial, planName)) ? join(trial, 'shrunk') : trial;
    const { isConfirmed } = shrunk;
    const saved = isConfirmed ? smallestName : 'plan.unconfirmed.json';
    const smallest = join(folder, saved);
    const regression = regressionFile(shrunk, bringsCode ? file : null);
    const problem = writeAside(folder, {
      [saved]: planText(shrunk.plan, isConfirmed ? shrunk.record.digest : ''),
      ...responsesFile(saved, shrunk.responses),
      ...(isConfirmed && { [`${regression.name}.ts`]: regression.text }),
    });
    if (problem !== null) process.stderr.write(`ordeal: could not save the plan: ${problem}\n`);
    const outputDir = flags.outputDir ?? null;
    const again = strictIf(
      shrunk.record.strict && !impliesStrict(bug),
      reproduceCommand(scenario, seed, smallest, outputDir, bug, flags.kafka),
    );
    if (!isConfirmed) {
      process.stdout.write(
        `${sum(shrunk)}the budget ended before the plan was confirmed. To confirm it: ${again}\n`,
      );
      return problem === null ? exitCode.inconclusive : exitCode.internal;
    }
    process.stdout.write(`${describeFailure(shrunk.record, again)}${sum(shrunk)}`);
    if (problem === null && (bug ?? flags.kafka) === undefined)
      process.stdout.write(keeping(join(folder, `${regression.name}.ts`)));
    return problem === null ? exitCode.ok : exitCode.internal;
  };
  return withWorkers([workers], (interrupted) =>
    time.bound(workers, work(interrupted)).catch((error) => {
      if (time.leftMs > 0 || interrupted.aborted) throw error;
      progress.clear();
      return outOfTime('the failing trial had run');
    }),
  ).finally(progress.clear);
}

function outOfTime(event: string): number {
  process.stdout.write(`the budget ended before ${event}. Raise --budget\n`);
  return exitCode.inconclusive;
}

function named(
  scenario: string,
  { seed, plan }: ShrinkFlags,
): Omit<KeptTrial, 'plan'> & {
  readonly plan: string | null;
} {
  if (seed === undefined)
    throw new UsageError(
      `--seed: ${scenario} is not a result directory, so the failing seed is required`,
    );
  return { scenario, seed: seedsOf({ seed: [seed] })[0]!, plan: plan ?? null };
}

/** A command to be pasted: in a young project the folder is not there yet. */
function keeping(file: string): string {
  const make = existsSync(regressionsFolder) ? '' : `mkdir -p ${regressionsFolder} && `;
  return (
    `to keep it as a regression test, which a plain \`ordeal run\` includes:\n  ${make}mv ` +
    `${file} ${regressionsFolder}/\n`
  );
}

function sum({ before, plan, runs, cut }: Shrunk): string {
  const faults = `${plan.faults.length} of ${counted(before.plan.faults.length, 'fault')}`;
  const scripted = scriptedRecordsOf(plan);
  const records = scripted === null ? 'all' : grouped(scripted);
  const hasProducers = isKafkaPlan(plan) && plan.workload.producers > 0;
  const left = hasProducers ? ` and ${records} of ${counted(before.records, 'record')}` : '';
  const early = cut ? '; a higher --runs or --budget may find a smaller plan' : '';
  return `shrunk to ${faults}${left}, in ${counted(runs, 'run')} and ${duration(performance.now())}${early}\n`;
}

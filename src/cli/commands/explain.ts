/**
 * `ordeal explain`: the story of a failure, what it needs and when it became inevitable. It works on
 * the smallest plan, which it makes where there is none yet.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { microsToMs } from '../../base/time.ts';
import { explanationInWords } from '../../report/explanation.ts';
import { atSecond, counted, duration } from '../../report/format.ts';
import { momentInWords } from '../../report/story/words.ts';
import type { Plan } from '../../trial/plan/plan.ts';
import { headlineOf, violationInWords } from '../../trial/words.ts';
import { exitCode, UsageError } from '../exit.ts';
import { explainFailure } from '../explain/explain-failure.ts';
import { interruption } from '../interruption.ts';
import { runFolder, smallestName } from '../output.ts';
import { pageName, storyFrom, writeFailurePage } from '../pages/failure-file.ts';
import { summaryWith } from '../pages/summary.ts';
import { loadPlan } from '../plan-file.ts';
import { reproduceCommand } from '../reproduce.ts';
import { keptTrial } from '../result-folder.ts';
import { parseCount, seedsOf } from '../seeds.ts';
import { shrinkingLine } from '../shrink/progress.ts';
import { shrinkFailure } from '../shrink/shrink-failure.ts';
import { describe } from '../work/describe.ts';
import type { DescribedScenario } from '../work/tasks.ts';
import { Workers } from '../work/workers.ts';
import { writeAside } from '../write-aside.ts';
import { workersOf } from './hunt.ts';

export interface ExplainFlags {
  readonly seed?: string;
  readonly bug?: string;
  readonly futures: string;
  readonly workers?: string;
  readonly outputDir?: string;
}

/** For a plan that nobody has shrunk yet. */
const shrinkLimits = { runs: 1000, wallMs: 60_000 };

export async function explain(asked: string, flags: ExplainFlags): Promise<number> {
  const futures = flags.futures === '0' ? 0 : parseCount(flags.futures, '--futures');
  const about = subjectOf(asked, flags);
  const workers = new Workers(workersOf(flags.workers));
  const interrupt = interruption();
  interrupt.signal.addEventListener('abort', () => workers.kill());
  try {
    const described = await describe(workers, about.scenario);
    const bug = flags.bug ?? null;
    const folder =
      about.folder ?? runFolder(flags.outputDir ?? 'reports', described.name, about.seed, bug);
    const given = { ...about, folder, bug };
    const plan = await smallestPlan(workers, described, given, interrupt.signal);
    if (plan === null) {
      process.stdout.write(
        `${described.name} seed ${about.seed}: nothing broke, so there is nothing to explain\n`,
      );
      return exitCode.ok;
    }
    await tell(workers, described, { ...given, plan, futures });
    return exitCode.ok;
  } catch (error) {
    if (interrupt.signal.aborted) return exitCode.interrupted;
    throw error;
  } finally {
    workers.end();
    interrupt.release();
  }
}

interface Given {
  readonly scenario: string;
  readonly seed: string;
  /** Path of its plan; null for the seed's own. */
  readonly plan: string | null;
  readonly folder: string;
  readonly bug: string | null;
}

function subjectOf(
  asked: string,
  { seed }: ExplainFlags,
): Pick<Given, 'scenario' | 'seed' | 'plan'> & { readonly folder: string | null } {
  const kept = keptTrial(asked);
  if (kept !== null) return { ...kept, folder: asked };
  if (seed === undefined)
    throw new UsageError(`${asked} is no folder of results: with a scenario name its --seed too`);
  return { scenario: asked, seed: seedsOf({ seed: [seed] })[0]!, plan: null, folder: null };
}

/** Null where nothing broke. */
async function smallestPlan(
  workers: Workers,
  { file, name }: DescribedScenario,
  { seed, plan, folder, bug }: Given,
  interrupted: AbortSignal,
): Promise<Plan | null> {
  const smallest = join(folder, smallestName);
  if (existsSync(smallest)) return loadPlan(smallest, name, seed);
  const given = plan === null ? null : loadPlan(plan, name, seed);
  const subject = { scenario: file, seed, plan: given, bug };
  const progress = shrinkingLine();
  const limits = { ...shrinkLimits, interrupted };
  const shrunk = await shrinkFailure(workers, subject, limits, progress.tell);
  progress.clear();
  if (shrunk === null) return null;
  writeAside(folder, { [smallestName]: `${JSON.stringify(shrunk.plan, null, 2)}\n` });
  return shrunk.plan;
}

interface Told extends Omit<Given, 'plan'> {
  readonly plan: Plan;
  readonly futures: number;
}

async function tell(workers: Workers, described: DescribedScenario, told: Told): Promise<void> {
  const begun = performance.now();
  const { seed, plan, bug, futures } = told;
  const folder = join(told.folder, 'why');
  const trace = join(folder, 'trace.jsonl');
  const problem = writeAside(folder, { 'plan.json': JSON.stringify(plan) });
  if (problem !== null) throw new UsageError(`${folder}: ${problem}`);
  const { file: scenario, name } = described;
  const summary = summaryWith(described.summary, bug);
  const planFile = join(folder, 'plan.json');
  const job = { scenario, name, seed, plan: planFile, trace, folder, bug, digestsFile: null };
  const { record } = await workers.ask(0, 'replay', job);
  const [violation] = record.violations;
  if (violation === undefined)
    throw new UsageError(
      `${planFile} breaks nothing any more: remove ${join(told.folder, smallestName)}, ` +
        'and the trial is looked at anew',
    );
  const story = storyFrom(violation, trace);
  const subject = { scenario, seed, plan, bug, property: violation.property };
  const momentsUs = [...new Set(story.moments.map(({ atUs }) => atUs))];
  const explanation = await explainFailure(workers, subject, { momentsUs, futures });
  const reproduce = reproduceCommand(described.asked, seed, planFile, null, bug);
  writeAside(folder, { 'explanation.json': `${JSON.stringify(explanation, null, 2)}\n` });
  const unwritten = await writeFailurePage({
    ...{ record, folder, trace, reproduce, summary, explanation },
  });
  const lines = story.moments.map((moment, at) => {
    const turn = at === story.turn ? ' From here on the promise cannot be kept.' : '';
    return `  ${atSecond(microsToMs(moment.atUs)).padEnd(13)} ${momentInWords(moment)}${turn}\n`;
  });
  const needs = explanationInWords(explanation, record.faults).map((line) => `  ${line}\n`);
  const runs = `${counted(explanation.runs, 'run')} in ${duration(performance.now() - begun)}`;
  process.stdout.write(
    `${headlineOf(violation)}: ${violationInWords(violation)}\n\nWhat happened\n${lines.join('')}\n` +
      `What it needs\n${needs.join('')}\n${runs}; ` +
      `${unwritten === null ? `report: ${join(folder, pageName)}` : `no page: ${unwritten}`}\n`,
  );
}

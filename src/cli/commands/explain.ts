/**
 * `ordeal explain`: the story of a failure, what it needs and when it became inevitable. It works on
 * the smallest plan, which it makes where there is none yet.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { microsToMs } from '../../base/time.ts';
import { OutOfTime } from '../../harness/search/explain/needs.ts';
import { whyRealTime } from '../../processes/engine.ts';
import { explanationInWords } from '../../report/explanation.ts';
import { atSecond, counted, duration } from '../../report/format.ts';
import { printable } from '../../report/printable.ts';
import type { Story } from '../../report/story/moment.ts';
import { momentInWords } from '../../report/story/words.ts';
import { describeFailure } from '../../report/terminal.ts';
import { headlineOf, violationInWords } from '../../report/text/words.ts';
import { resultVersion } from '../../stored/result.ts';
import { onApacheKafka } from '../../sweep/apache-kafka.ts';
import { parseBudget } from '../../sweep/budget.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import {
  explainFailure,
  hitsNodes,
  needsExactReplays,
} from '../../sweep/explain/explain-failure.ts';
import { ExplainProgress } from '../../sweep/explain/progress.ts';
import { type Reduced, shrinkWithin } from '../../sweep/explain/shrink-within.ts';
import { TimedWorkers } from '../../sweep/explain/timed-workers.ts';
import { writeAside } from '../../sweep/files/write-aside.ts';
import { foreignFailure, notRecurredText } from '../../sweep/results/foreign-failure.ts';
import { planName, runFolder, smallestName } from '../../sweep/results/output.ts';
import { pageName, storyFrom, writeFailurePage } from '../../sweep/results/pages/failure-file.ts';
import { summaryWith } from '../../sweep/results/pages/summary.ts';
import { loadPlan, planText } from '../../sweep/results/plan-file.ts';
import { failureNotRepeated, ranInFull, runIn } from '../../sweep/results/recorded-run.ts';
import { reproduceCommand, strictIf } from '../../sweep/results/reproduce.ts';
import { keptTrial } from '../../sweep/results/result-folder.ts';
import { parseCount, seedsOf } from '../../sweep/seeds.ts';
import { impliesStrict } from '../../sweep/trial/injected-bugs.ts';
import type { TrialRunner } from '../../sweep/trial/request.ts';
import { describe } from '../../sweep/workers/describe.ts';
import type { DescribedScenario } from '../../sweep/workers/described.ts';
import { withWorkers, workersOf } from '../../sweep/workers/with-workers.ts';
import { Workers } from '../../sweep/workers/workers.ts';
import type { ViolationReport } from '../../trial/run/result.ts';

export interface ExplainFlags {
  readonly strict?: boolean;
  readonly seed?: string;
  readonly bug?: string;
  readonly kafka?: string;
  readonly futures: string;
  readonly budget: string;
  readonly workers?: string;
  readonly outputDir?: string;
}

/** Shrinking gets this share of the time budget; the analysis gets the rest. */
const shrinkShare = 0.5;

/** What the steps of one command share. */
interface Session {
  readonly runner: TrialRunner;
  readonly kafka: string | undefined;
  readonly progress: ExplainProgress;
  readonly budgetMs: number;
  readonly interrupted: AbortSignal;
  /** The failure as the first trial found it, for when time runs out before the replay ends. */
  known: string | null;
}

export async function explain(asked: string, flags: ExplainFlags): Promise<number> {
  const futures = flags.futures === '0' ? 0 : parseCount(flags.futures, '--futures');
  const budgetMs = budgetOf(flags.budget);
  const about = subjectOf(asked, flags);
  const strict = flags.strict ?? keptTrial(asked)?.strict ?? false;
  const workers = new Workers(workersOf(flags.workers), { strict });
  return withWorkers([workers], async (interrupted) => {
    const progress = new ExplainProgress(budgetMs);
    const timed = new TimedWorkers(
      workers,
      Math.max(0, budgetMs - performance.now()),
      () => progress.runs++,
    );
    const session: Session = {
      runner: await onApacheKafka(timed, flags.kafka, keptTrial(asked)).catch((error) => {
        progress.end();
        timed.end();
        throw error;
      }),
      kafka: flags.kafka,
      progress,
      budgetMs,
      interrupted,
      known: null,
    };
    try {
      progress.step('loading the scenario');
      const described = await timed.inTime(describe(workers, about.scenario));
      if (described.realTime || (flags.kafka && whyRealTime({ machines: {} })))
        throw new UsageError(needsExactReplays);
      const bug = flags.bug ?? (flags.kafka ? null : keptTrial(asked)?.bug) ?? null;
      const folder =
        about.folder ?? runFolder(flags.outputDir ?? 'reports', described.name, about.seed, bug);
      const given = { ...about, folder, bug };
      const reduced = await smallestPlan(session, described, given);
      if (reduced === null) {
        progress.clear();
        if (saysForeign(given, planName)) return exitCode.inconclusive;
        process.stdout.write(
          `${described.name} seed ${about.seed}: no property was violated, so there is nothing to explain\n`,
        );
        if (about.folder !== null) process.stdout.write(failureNotRepeated(about.folder));
        return exitCode.ok;
      }
      return await tell(session, described, { ...given, ...reduced, futures });
    } catch (error) {
      progress.clear();
      if (interrupted.aborted) return exitCode.interrupted;
      if (!(error instanceof OutOfTime)) throw error;
      if (session.known !== null) process.stdout.write(`${session.known}\n`);
      process.stdout.write(
        `The time budget of ${flags.budget} ran out before the failure was replayed. ` +
          'Run explain with a longer --budget.\n',
      );
      return exitCode.inconclusive;
    } finally {
      progress.end();
      timed.end();
    }
  });
}

function budgetOf(text: string): number {
  if (!/^[1-9]\d{0,5}[smh]$/.test(text))
    throw new UsageError(`--budget: "${text}" is not a time. Use a value such as 90s, 10m or 2h`);
  return parseBudget(text).wallMs;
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
    throw new UsageError(`${asked} is not a result directory. To explain a scenario, add --seed`);
  return { scenario: asked, seed: seedsOf({ seed: [seed] })[0]!, plan: null, folder: null };
}

/** Null if the trial passes. A plan that was not shrunk to the end is not saved. */
async function smallestPlan(
  session: Session,
  { asked, file, name }: DescribedScenario,
  { seed, plan, folder, bug }: Given,
): Promise<Reduced | null> {
  const { runner, progress, budgetMs, interrupted } = session;
  const smallest = join(folder, smallestName);
  if (existsSync(smallest)) return { plan: loadPlan(smallest, name, seed), isSmallest: true };
  const given = plan === null ? null : loadPlan(plan, name, seed);
  const runsInFull = given === null && ranInFull(runIn(folder));
  const subject = { scenario: file, seed, plan: given, bug, runsInFull };
  progress.step('shrinking the plan');
  const untilMs = budgetMs * shrinkShare;
  const reduced = await shrinkWithin(runner, subject, untilMs, interrupted, (record) => {
    session.known = describeFailure(
      record,
      strictIf(
        record.strict && !impliesStrict(bug),
        reproduceCommand(asked, seed, plan, null, bug, session.kafka),
      ),
    );
  });
  if (reduced?.isSmallest === true) writeAside(folder, { [smallestName]: planText(reduced.plan) });
  return reduced;
}

/** For a plan that violated nothing. True if it is that of a failure from another architecture. */
function saysForeign({ scenario, seed, folder }: Omit<Given, 'plan'>, plan: string): boolean {
  const foreign = foreignFailure(join(folder, plan));
  if (foreign !== null) process.stdout.write(notRecurredText(foreign, scenario, seed));
  return foreign !== null;
}

interface Told extends Omit<Given, 'plan'>, Reduced {
  readonly futures: number;
}

async function tell(session: Session, described: DescribedScenario, told: Told): Promise<number> {
  const { runner, progress } = session;
  const { seed, plan, bug, futures } = told;
  const folder = join(told.folder, 'why');
  const trace = join(folder, 'trace.jsonl');
  const problem = writeAside(folder, { 'plan.json': planText(plan) });
  if (problem !== null) throw new UsageError(`${folder}: ${problem}`);
  const { file: scenario } = described;
  const summary = summaryWith(described.summary, bug);
  const planFile = join(folder, 'plan.json');
  const files = { folder, keeps: 'all', trace } as const;
  progress.step('replaying the failure');
  const { record } = await runner.run({ scenario, seed, planFile, bug, locates: true, files });
  const [violation] = record.violations;
  progress.clear();
  if (violation === undefined && saysForeign(told, smallestName)) return exitCode.inconclusive;
  if (violation === undefined)
    throw new UsageError(
      `${planFile} no longer fails. Delete ${join(told.folder, smallestName)} and run explain again`,
    );
  const story = storyFrom(violation, trace);
  progress.clear();
  process.stdout.write(storyInWords(violation, story));
  const found = await explainFailure(
    runner,
    {
      scenario,
      seed,
      plan,
      bug,
      property: violation.property,
      isExpected: record.expected !== null,
    },
    {
      momentsUs: [...new Set(story.moments.map(({ atUs }) => atUs))],
      futures,
      hitsNodes: hitsNodes(record),
      onStep: (step) => progress.step(step),
    },
  );
  const unfinished = [...(told.isSmallest ? [] : ['shrink' as const]), ...found.unfinished];
  const explanation = { ...found, unfinished };
  progress.clear();
  const needs = explanationInWords(explanation, record.faults).map((line) => `  ${line}\n`);
  process.stdout.write(`What the failure depends on\n${needs.join('')}\n`);
  const reproduce = strictIf(
    record.strict && !impliesStrict(bug),
    reproduceCommand(described.asked, seed, planFile, null, bug, session.kafka),
  );
  writeAside(folder, {
    'explanation.json': `${JSON.stringify({ version: resultVersion, ...explanation }, null, 2)}\n`,
  });
  const unwritten = await writeFailurePage({
    ...{ record, folder, trace, reproduce, summary, explanation },
  });
  const runs = `${counted(progress.runs, 'trial')} in ${duration(performance.now())}`;
  const page = unwritten === null ? `report: ${join(folder, pageName)}` : `no report: ${unwritten}`;
  process.stdout.write(`${runs}; ${page}\n`);
  return exitCode.ok;
}

function storyInWords(violation: ViolationReport, { moments, turn }: Story): string {
  const lines = moments.map((moment, at) => {
    const note = at === turn ? '  <- look here first' : '';
    const text = momentInWords(moment)
      .split('\n')
      .map(printable)
      .join(`\n${' '.repeat(18)}`);
    return `  ${atSecond(microsToMs(moment.atUs)).padEnd(13)} ${text}${note}\n`;
  });
  const headline = `${headlineOf(violation)}: ${violationInWords(violation)}`;
  return `${printable(headline)}\n\nWhat happened\n${lines.join('')}\n`;
}

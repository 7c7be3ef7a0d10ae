/** Fills the matrix of guarantees and faults with the results of trials. */
import type { TrialResult } from '../trial/run/result.ts';
import type { AuditedFault } from './faults.ts';
import type { Input } from './files/entry.ts';
import { parseSets } from './files/read.ts';
import { findingOf, type Guarantee, isEffectOfLoss } from './guarantees.ts';
import { findRemedy, type Search, type Tested } from './remedy.ts';
import { askingFor, expectingBreach, saveReplay } from './replay-files.ts';
import {
  type AuditResult,
  auditVersion,
  type Breach,
  type Cell,
  type Outcome,
  type Step,
} from './report/result.ts';
import type { AuditJob, Runner } from './runner.ts';
import { isApplicable, type Selection, unmetRequirements } from './selection.ts';
import { type Model, modelOf } from './settings/model.ts';
import { shrinkBreach } from './shrink.ts';
import {
  evidenceOf,
  jobOf,
  type PlannedTrial,
  planTrials,
  tookEffect,
  whyUnusable,
} from './trials.ts';

export interface AuditOptions extends Selection {
  readonly inputs: readonly Input[];
  readonly topic: string | undefined;
  /** Trials of each situation. */
  readonly rounds: number;
  readonly shrinks: boolean;
  /** As the user gave it; null for the default. */
  readonly outputDirectory: string | null;
  /** Is told each step of the audit, in an order that does not depend on the workers. */
  readonly onStep?: (step: Step) => void;
}

interface Context extends Search {
  readonly model: Model;
  readonly shrinks: boolean;
  readonly outputDirectory: string | null;
}

type FinishedTrial = PlannedTrial & { readonly result: TrialResult };

/** The result does not depend on the number of workers. Throws a UsageError for wrong input. */
export async function runAudit(runner: Runner, options: AuditOptions): Promise<AuditResult> {
  const { inputs, topic, rounds, shrinks, guarantees, faults, outputDirectory } = options;
  const modelWith = (settings: readonly string[]): Model =>
    modelOf([...inputs, parseSets(settings)], topic);
  const model = modelWith([]);
  const context = { runner, rounds, shrinks, modelWith, model, outputDirectory };
  const started = faults.map((fault) => {
    const trials = trialsOf(context, fault);
    return {
      fault,
      trials,
      column: trials.then((all) => columnOf(context, fault, guarantees, all)),
    };
  });
  const tellSteps = async (): Promise<void> => {
    for (const { fault, trials } of started) {
      const all = await trials;
      const broken = guarantees.filter((one) => breaksIn(context, one, all)).map(({ id }) => id);
      options.onStep?.({ is: 'tried', fault: fault.id, trials: all.length, broken });
    }
    for (const { column } of started)
      for (const cell of (await column).cells)
        if (cell.status === 'breaks') options.onStep?.({ is: 'remedied', cell });
  };
  const [columns] = await Promise.all([
    Promise.all(started.map(({ column }) => column)),
    tellSteps(),
  ]);
  const cells = guarantees.flatMap((_, row) => columns.map((column) => column.cells[row]!));
  const { given } = model;
  return {
    version: auditVersion,
    guarantees: guarantees.map(({ id, title, meaning }) => ({
      id,
      title,
      meaning: meaning(model),
    })),
    faults: faults.map(({ id, title }) => ({ id, title })),
    cells,
    settings: given.all.map(({ role, name, value, source }) => ({ role, name, value, source })),
    unmodelled: given.unmodelled,
    assumptions: given.assumptions,
    warnings: columns.flatMap(({ warnings }) => warnings),
    trials: runner.finished,
    required:
      options.required === null ? null : { unmet: unmetRequirements(options.required, cells) },
  };
}

const trialsOf = (
  { model, rounds, runner }: Context,
  fault: AuditedFault,
): Promise<FinishedTrial[]> =>
  Promise.all(
    planTrials(model, fault, rounds).map(async (trial) => ({
      ...trial,
      result: (await runner.run(jobOf(trial))).record,
    })),
  );

async function columnOf(
  context: Context,
  fault: AuditedFault,
  guarantees: readonly Guarantee[],
  trials: readonly FinishedTrial[],
): Promise<{ cells: Cell[]; warnings: string[] }> {
  const cells = await Promise.all(
    guarantees.map(async (guarantee) => ({
      ...{ guarantee: guarantee.id, fault: fault.id },
      ...(await outcomeOf(context, guarantee, fault, trials)),
    })),
  );
  const warnings = trials.flatMap((trial) => {
    const reason = whyUnusable(trial.result);
    if (reason === null) return [];
    const replay = saveReplay(fault.id, trial, trial.result.digest, context.outputDirectory);
    return [`${fault.title}: a trial counts for no cell, because ${reason}: ${replay}`];
  });
  return { cells, warnings };
}

const breaksIn = (
  { model }: Context,
  guarantee: Guarantee,
  trials: readonly FinishedTrial[],
): boolean =>
  (guarantee.whyUntestable?.(model) ?? null) === null &&
  trials.some(({ result }) => findingOf(result, guarantee) !== null);

async function outcomeOf(
  context: Context,
  guarantee: Guarantee,
  fault: AuditedFault,
  trials: readonly FinishedTrial[],
): Promise<Outcome> {
  const untestable = guarantee.whyUntestable?.(context.model) ?? null;
  const tested = trials.map((trial) => ({
    trial,
    evidence: evidenceOf(trial, trial.result, guarantee),
  }));
  if (breaksIn(context, guarantee, trials)) return breachOf(context, guarantee, fault, tested);
  if (!isApplicable(guarantee, fault)) return { status: 'not-applicable' };
  const held = tested.filter(({ evidence }) => evidence === 'held').length;
  if (untestable === null && held > 0) return { status: 'held', trials: held };
  return { status: 'untested', reason: untestable ?? whyNoEvidence(trials, guarantee) };
}

function whyNoEvidence(trials: readonly FinishedTrial[], guarantee: Guarantee): string {
  const results = trials.map(({ result }) => result).filter(tookEffect);
  if (results.length === 0) return 'the fault had no effect in any trial';
  if (results.every((result) => whyUnusable(result) !== null)) return 'no trial was usable';
  return results.some((result) => isEffectOfLoss(result, guarantee))
    ? 'lost writes hide the result'
    : 'no trial exercised the check';
}

async function breachOf(
  context: Context,
  guarantee: Guarantee,
  fault: AuditedFault,
  tested: readonly Tested[],
): Promise<Breach> {
  const { runner, outputDirectory } = context;
  const broken = tested.filter(({ evidence }) => evidence === 'breaks').map(({ trial }) => trial);
  // The situation with the fewest faults is the likeliest in production.
  const simplest = broken.toSorted((a, b) => a.plan.faults.length - b.plan.faults.length)[0]!;
  const replayOf = async (): Promise<AuditJob> => {
    const job = await askingFor(runner, jobOf(simplest), guarantee);
    return context.shrinks ? { ...job, plan: await shrinkBreach(runner, job, guarantee) } : job;
  };
  const [job, remedy] = await Promise.all([
    replayOf(),
    findRemedy(context, guarantee, fault, tested),
  ]);
  const { record } = await runner.run(job);
  const { property, message } =
    findingOf(record, guarantee) ??
    findingOf((await runner.run(jobOf(simplest))).record, guarantee)!;
  const expecting = expectingBreach(job, record, guarantee);
  return {
    ...{ status: 'breaks', trials: broken.length, situation: simplest.situation.description },
    ...{ property, message, remedy, digest: record.digest },
    replay: saveReplay(`${guarantee.id}-${fault.id}`, expecting, record.digest, outputDirectory),
  };
}

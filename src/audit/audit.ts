/** Fills the matrix of guarantees and faults with the results of trials. */
import type { TrialResult } from '../trial/run/result.ts';
import type { AuditedFault } from './faults.ts';
import type { Input } from './files/entry.ts';
import { parseSets } from './files/read.ts';
import { findingOf, type Guarantee, isEffectOfLoss } from './guarantees.ts';
import { findRemedy, type Search } from './remedy.ts';
import { expectingBreach, saveReplay } from './replay-files.ts';
import {
  type AuditResult,
  auditVersion,
  type Breach,
  type Cell,
  type Outcome,
} from './report/result.ts';
import type { Runner } from './runner.ts';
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
  const columns = await Promise.all(faults.map((fault) => columnOf(context, fault, guarantees)));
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

async function columnOf(
  context: Context,
  fault: AuditedFault,
  guarantees: readonly Guarantee[],
): Promise<{ cells: Cell[]; warnings: string[] }> {
  const trials = await Promise.all(
    planTrials(context.model, fault, context.rounds).map(async (trial) => ({
      ...trial,
      result: (await context.runner.run(jobOf(trial))).record,
    })),
  );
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

async function outcomeOf(
  context: Context,
  guarantee: Guarantee,
  fault: AuditedFault,
  trials: readonly FinishedTrial[],
): Promise<Outcome> {
  const untestable = guarantee.whyUntestable?.(context.model) ?? null;
  const evidence = trials.map((trial) => evidenceOf(trial, trial.result, guarantee));
  const broken = [...evidence.keys()].filter((index) => evidence[index] === 'breaks');
  if (untestable === null && broken.length > 0)
    return breachOf(context, guarantee, fault, trials, broken);
  if (!isApplicable(guarantee, fault)) return { status: 'not-applicable' };
  const held = evidence.filter((one) => one === 'held').length;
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
  trials: readonly FinishedTrial[],
  broken: readonly number[],
): Promise<Breach> {
  const { runner, outputDirectory } = context;
  // The situation with the fewest faults is the likeliest in production.
  const simplest = broken
    .map((index) => trials[index]!)
    .toSorted((a, b) => a.plan.faults.length - b.plan.faults.length)[0]!;
  const [plan, remedy] = await Promise.all([
    context.shrinks ? shrinkBreach(runner, simplest, guarantee) : simplest.plan,
    findRemedy(context, guarantee, fault, broken),
  ]);
  const job = { scenario: simplest.scenario, plan };
  const { property, message } = findingOf((await runner.run(job)).record, guarantee)!;
  const { record, ...expecting } = await expectingBreach(runner, job, guarantee);
  return {
    ...{ status: 'breaks', trials: broken.length, situation: simplest.situation.description },
    ...{ property, message, remedy, digest: record.digest },
    replay: saveReplay(`${guarantee.id}-${fault.id}`, expecting, record.digest, outputDirectory),
  };
}

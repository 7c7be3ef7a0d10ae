/** Shrinks a failure of the simulation, and runs its plan and the variants on Apache Kafka. */

import { join } from 'node:path';
import { microsToMs } from '../../base/time.ts';
import type { BasePlan } from '../../harness/scenario/plan.ts';
import { coarsePasses, finePasses } from '../../harness/search/shrink/passes.ts';
import { counted } from '../../report/format.ts';
import { writeAside } from '../files/write-aside.ts';
import { planName, runFolder } from '../results/output.ts';
import { planText } from '../results/plan-file.ts';
import { reproduceCommand } from '../results/reproduce.ts';
import { shrinkFailure } from '../shrink/shrink-failure.ts';
import type { TrialRunner } from '../trial/request.ts';
import type { DescribedScenario } from '../workers/described.ts';
import { type Variant, variantsOf } from './variants.ts';

const bug = 'current-kafka';
/** The other passes would reset the placement of replicas and the size of the internal topics. */
const passes = [...coarsePasses, ...finePasses];
const mostShrinkRuns = 100;

/** Its trials have Kafka's unsafe rules, and fail only if they violate a guarantee. */
export const withKafkaRules = (runner: TrialRunner): TrialRunner => ({
  count: runner.count,
  run: (request) =>
    runner.run({ ...request, bug, options: { ...request.options, guaranteesOnly: true } }),
});

export interface SimulatedFailure {
  readonly scenario: Pick<DescribedScenario, 'asked' | 'file' | 'name' | 'allowed'>;
  /** The number of its trial in the hunt. */
  readonly number: number;
  readonly property: string;
  readonly plan: BasePlan;
}

export interface ConfirmOptions {
  readonly runner: TrialRunner;
  /** The value of `--kafka`. */
  readonly kafka: string;
  readonly outputDir: string | null;
  /** The time limit of the shrink; 0 skips it. */
  readonly shrinkMs: number;
  readonly interrupted: AbortSignal;
  print(line: string): void;
}

/** A failure gets the first of these that any of its variants has. */
export const outcomes = ['confirmed', 'failed differently', 'not confirmed', 'undecided'] as const;
export type Outcome = (typeof outcomes)[number];

/** Never rejects: it prints an error, and keeps the outcome of the variants that have run. */
export async function confirm(
  failure: SimulatedFailure,
  options: ConfirmOptions,
): Promise<Outcome> {
  const { scenario, number, property } = failure;
  const folder = runFolder(options.outputDir ?? 'reports', scenario.name, `hunt-${number}`);
  const seen = new Set<Outcome>();
  options.print(`trial ${number} of ${scenario.name} violates ${property}`);
  try {
    for (const variant of await prepare(failure, folder, options)) {
      seen.add(await runOnKafka(failure, variant, `${folder}-${variant.name}`, options));
      if (seen.has('confirmed')) break;
    }
  } catch (error) {
    const why = options.interrupted.aborted ? 'the hunt has ended' : (error as Error).message;
    options.print(`  stopped: ${why}`);
    seen.delete('not confirmed');
  }
  return outcomes.find((one) => seen.has(one)) ?? 'undecided';
}

async function prepare(
  { scenario, plan: found }: SimulatedFailure,
  folder: string,
  { runner, outputDir, shrinkMs, interrupted, print }: ConfirmOptions,
): Promise<Variant[]> {
  const simulation = withKafkaRules(runner);
  const subject = { scenario: scenario.file, seed: found.seed, plan: found };
  // The budget can end during the shrink, so the plan is saved before it too.
  const file = save(folder, found);
  print(`    ${reproduceCommand(scenario.asked, found.seed, file, outputDir, bug)}`);
  const limits = { runs: mostShrinkRuns, wallMs: shrinkMs, interrupted, passes };
  const shrunk = shrinkMs > 0 ? await shrinkFailure(simulation, subject, limits) : null;
  const plan = shrunk?.plan ?? found;
  if (shrunk !== null) {
    save(folder, plan);
    print(`  shrunk to ${plan.faults.length} of ${counted(found.faults.length, 'fault')}`);
  }
  const { record, chaosUs } = await simulation.run({ ...subject, plan, facts: ['chaosUs'] });
  return variantsOf(plan, record.faults, microsToMs(chaosUs));
}

function save(folder: string, plan: BasePlan): string {
  const problem = writeAside(folder, { [planName]: planText(plan) });
  if (problem !== null) throw new Error(`could not save the plan: ${problem}`);
  return join(folder, planName);
}

async function runOnKafka(
  { scenario, property }: SimulatedFailure,
  { name, plan }: Variant,
  folder: string,
  { runner, kafka, outputDir, print }: ConfirmOptions,
): Promise<Outcome> {
  const { seed } = plan;
  const { record, unsaved } = await runner.run({
    scenario: scenario.file,
    seed,
    plan,
    kafka,
    options: { guaranteesOnly: true },
    files: { folder, keeps: 'all' },
  });
  const report = (outcome: Outcome, why: string): Outcome => {
    const again = reproduceCommand(
      scenario.asked,
      seed,
      join(folder, planName),
      outputDir,
      null,
      kafka,
    );
    print(`  Apache Kafka, ${name} plan: ${outcome} (${why})`);
    print(`    ${unsaved === null ? again : `could not save the results: ${unsaved}`}`);
    return outcome;
  };
  const violated: string[] = record.violations
    .filter((one) => !scenario.allowed.includes(one.property))
    .flatMap((one) => [one.property, ...(one.brokeWith ?? [])]);
  const names = [...new Set(violated)].join(', ');
  if (violated.length > 0)
    return report(
      violated.includes(property) ? 'confirmed' : 'failed differently',
      `it violates ${names}`,
    );
  if (record.verdict === 'inconclusive') return report('undecided', record.reason!);
  if (record.apacheKafka?.notChecked.some((one) => one === property))
    return report('undecided', `${property} is not checked there`);
  return report('not confirmed', 'no guarantee was violated');
}

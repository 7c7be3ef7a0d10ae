/** Saves the scenario and the plan that replay a breach. */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { UsageError } from '../sweep/exit.ts';
import { writeAside } from '../sweep/files/write-aside.ts';
import { planName } from '../sweep/results/output.ts';
import { planText } from '../sweep/results/plan-file.ts';
import { reproduceCommand } from '../sweep/results/reproduce.ts';
import type { RunRecord } from '../trial/run/result.ts';
import { findingOf, type Guarantee } from './guarantees.ts';
import type { AuditJob, Runner } from './runner.ts';
import { scenarioName } from './settings/model.ts';

export const auditFolder = (outputDirectory: string | null): string =>
  join(outputDirectory ?? 'reports', scenarioName);

/** Throws a UsageError. */
export function saveFiles(folder: string, files: Readonly<Record<string, string>>): void {
  const problem = writeAside(folder, files);
  if (problem !== null) throw new UsageError(`--output-dir: cannot write to ${folder}: ${problem}`);
}

/**
 * The job with the breach as its expected violation. A replay then shows its evidence, also where
 * the configuration allows it. Checks do not change the events of a trial.
 */
export async function askingFor(
  runner: Runner,
  job: AuditJob,
  guarantee: Guarantee,
): Promise<AuditJob> {
  const { reportedAs } = findingOf((await runner.run(job)).record, guarantee)!;
  return { ...job, scenario: { ...job.scenario, breaks: reportedAs } };
}

/** The job whose replay passes with the violations of `record`, the result of a job of `askingFor`. */
export function expectingBreach(job: AuditJob, record: RunRecord, guarantee: Guarantee): AuditJob {
  // The property can be listed under a cause, once it is a violation.
  const breaks = findingOf(record, guarantee)?.reportedAs ?? job.scenario.breaks;
  const others = new Set(record.violations.map(({ property }) => property));
  const mayBreak = [...others].filter((property) => property !== breaks);
  return { plan: job.plan, scenario: { ...job.scenario, breaks, mayBreak } };
}

/** Returns the replay command. The folder is named by content, so later audits leave it alone. */
export function saveReplay(
  cell: string,
  { scenario, plan }: AuditJob,
  digest: string,
  outputDirectory: string | null,
): string {
  const hash = createHash('sha256')
    .update(JSON.stringify([scenario, plan]))
    .digest('hex');
  const folder = join(auditFolder(outputDirectory), `${cell}-${hash.slice(0, 8)}`);
  const file = `${scenarioName}.mjs`;
  saveFiles(folder, {
    [file]: `export default ${JSON.stringify(scenario, null, 2)};\n`,
    [planName]: planText(plan, digest),
  });
  return reproduceCommand(join(folder, file), plan.seed, join(folder, planName), outputDirectory);
}

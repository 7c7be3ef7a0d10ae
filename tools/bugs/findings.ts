/** `findings.json`: the progress of searches and shrinks, from which a later run resumes. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { UsageError } from '../../src/sweep/exit.ts';
import { writeAside } from '../../src/sweep/files/write-aside.ts';

const count = z.int().min(0);

/** The progress of one search method with one bug. */
const progressSchema = z.strictObject({
  /** The number of the first trial that failed; null where none did. */
  trial: count.nullable(),
  trials: count,
  /** The trials in which the bug changed a decision. */
  decided: count,
  /** What its trials took, one after the other. */
  wallMs: count,
  /** What broke first; null where nothing did. */
  property: z.string().nullable(),
  seed: z.string().nullable(),
  scenario: z.string().nullable(),
  /** The plan is not the seed's own: it is kept. */
  varied: z.boolean(),
});

/** What is left of a failure. */
const shrunkSchema = z.strictObject({
  /** The id of the bug, or the name of a scenario with `breaks`. */
  id: z.string(),
  property: z.string(),
  faults: z.strictObject({ before: count, after: count }),
  /** `after` is null where all are left. */
  records: z.strictObject({ before: count, after: count.nullable() }),
  runs: count,
  wallMs: z.number().min(0),
  /** The command that shows it again. */
  again: z.string(),
});

const findingsSchema = z.strictObject({
  seed: count,
  searched: z.record(
    z.string(),
    z.strictObject({ generated: progressSchema, hunted: progressSchema }),
  ),
  shrunk: z.record(z.string(), shrunkSchema),
});

export type Progress = z.output<typeof progressSchema>;
export type ShrunkFailure = z.output<typeof shrunkSchema>;
export type Findings = z.output<typeof findingsSchema>;

export const unsearched: Progress = {
  trial: null,
  trials: 0,
  decided: 0,
  wallMs: 0,
  property: null,
  seed: null,
  scenario: null,
  varied: false,
};

const fileName = 'findings.json';

/** Those of an earlier run, or the fresh ones. Throws a UsageError for those of another search. */
export function readFindings(folder: string, fresh: Findings): Findings {
  const file = join(folder, fileName);
  if (!existsSync(file)) return fresh;
  const found = parsed(file);
  if (found.seed === fresh.seed) return found;
  const flag = `--seed ${found.seed}`;
  throw new UsageError(
    `${file} belongs to another search: pass ${flag} to continue it, or remove the file`,
  );
}

/** Whether a search of `trials` trials would add nothing. */
export const isKnown = (progress: Progress, trials: number): boolean =>
  progress.trial !== null || progress.trials >= trials;

function parsed(file: string): Findings {
  try {
    return findingsSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
  } catch {
    throw new UsageError(`${file} is not a valid search result: remove it to start again`);
  }
}

/** Throws why they cannot be kept. */
export function keepFindings(folder: string, findings: Findings): void {
  const problem = writeAside(folder, { [fileName]: `${JSON.stringify(findings, null, 1)}\n` });
  if (problem !== null) throw new Error(`could not save the findings: ${problem}`);
}

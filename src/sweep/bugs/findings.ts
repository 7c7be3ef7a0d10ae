/**
 * What blind searches have found so far of the museum's exhibits, and what is left of it by
 * shrinking: a file beside the page, so that hours of searching can end at any time and go on.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { UsageError } from '../exit.ts';
import { writeAside } from '../files/write-aside.ts';

const count = z.int().min(0);

/** How one way of searching fared with one exhibit. */
const fateSchema = z.strictObject({
  /** The number of the first trial that failed; null where none did. */
  trial: count.nullable(),
  trials: count,
  /** In so many of them its rules decided something otherwise than the right ones. */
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
  /** Of the exhibit, or the name of a scenario that breaks something by design. */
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
  searched: z.record(z.string(), z.strictObject({ drawn: fateSchema, hunted: fateSchema })),
  shrunk: z.record(z.string(), shrunkSchema),
});

export type Fate = z.output<typeof fateSchema>;
export type ShrunkFailure = z.output<typeof shrunkSchema>;
export type Findings = z.output<typeof findingsSchema>;

export const unsearched: Fate = {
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

/** Whether so many trials would tell no more than what is known. */
export const isKnown = (fate: Fate, trials: number): boolean =>
  fate.trial !== null || fate.trials >= trials;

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

/**
 * What a sweep has done so far, a line for each trial, so that `--resume` goes on from there, also
 * after the process was killed. It goes when the sweep is whole.
 */

import { appendFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { upgradedResponse } from '../../stored/result.ts';
import { readFormatVersion } from '../../stored/version.ts';
import { packageVersion } from '../about.ts';
import { UsageError } from '../exit.ts';
import { problemOf } from '../files/problem.ts';
import { readLimited, readStart } from '../files/read-limited.ts';
import { writeAside } from '../files/write-aside.ts';
import type { TrialResponse } from '../trial/request.ts';
import { withAllCounts } from './brief.ts';
import { recordSchema } from './record-schema.ts';
import type { SelectionFlags } from './settings.ts';

/** Stored as `formatVersion`, because `version` is that of Ordeal. Version 1 added `code`, and version 2 has today's names. */
const formatVersion = 2;
const mostMiB = 256;

const headerSchema = z.object({
  is: z.literal('sweep'),
  version: z.string(),
  commit: z.string(),
  names: z.array(z.string()),
  flags: z.record(z.string(), z.unknown()),
  code: z.record(z.string(), z.string()).default({}),
});

const resultSchema = z.object({ record: recordSchema });

export interface Header {
  readonly commit: string;
  /** Scenarios as the user named them. */
  readonly names: readonly string[];
  readonly flags: SelectionFlags;
  /** By scenario name, the digest of the code that produced the results. */
  readonly code: Readonly<Record<string, string>>;
}

export interface Unfinished extends Header {
  readonly results: readonly TrialResponse[];
}

const fileName = '.unfinished.jsonl';
const fileIn = (directory: string): string => join(directory, fileName);

/** Throws a NewerFormatError if a later release wrote the journal, which must then be kept. */
export function checkJournalVersion(directory: string): void {
  const file = fileIn(directory);
  const [, found] = /"formatVersion":(\d+)/.exec(readStart(file)) ?? [];
  readFormatVersion({ version: Number(found ?? 0) }, file, formatVersion);
}

/** What there is to go on from. Throws a UsageError where there is nothing. */
export function readJournal(directory: string): Unfinished {
  const file = fileIn(directory);
  if (!statSync(file, { throwIfNoEntry: false })?.size)
    throw new UsageError(`--resume: no interrupted run in ${directory}`);
  checkJournalVersion(directory);
  const [first, ...lines] = readLimited(file, mostMiB).split('\n');
  const header = headerSchema.safeParse(parsed(first!));
  if (!header.success)
    throw new UsageError(`--resume: ${file} is damaged: delete it and start again`);
  const isOld = Object(parsed(first!)).formatVersion !== formatVersion;
  // The process may have been killed within its last line. A trial without a valid line runs again.
  const results = lines
    .map(parsed)
    .map((line) => (isOld ? upgradedResponse(line) : line))
    .filter((line) => resultSchema.safeParse(line).success);
  const { version, commit, names, flags } = header.data;
  // A seed means the same run only within one version.
  const code = version === packageVersion() ? header.data.code : {};
  return {
    commit,
    names,
    flags: flags as SelectionFlags,
    code,
    results: withAllCounts(results as TrialResponse[]),
  };
}

function parsed(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return null;
  }
}

export class Journal {
  /** False if the file is missing or of another sweep, because it could not be written. */
  readonly canResume: boolean;
  readonly #isWritten: boolean;
  /** A write that failed may have left half a line. */
  #isTorn = false;
  readonly #file: string;
  readonly #onWarning: (problem: string) => void;

  /** `results`: those of the sweep that is resumed. */
  constructor(
    directory: string,
    { results, ...header }: Unfinished,
    onWarning: (problem: string) => void,
  ) {
    this.#file = fileIn(directory);
    this.#onWarning = onWarning;
    const first = { is: 'sweep', formatVersion, version: packageVersion(), ...header };
    const lines = [first, ...results].map((one) => `${JSON.stringify(one)}\n`);
    // On a full disk, the journal that is being resumed stays as it is.
    const problem = writeAside(directory, { [fileName]: Buffer.from(lines.join('')) });
    if (problem !== null) onWarning(problem);
    this.#isWritten = problem === null;
    this.canResume = problem === null || results.length > 0;
  }

  add(result: TrialResponse): void {
    if (!this.#isWritten) return;
    try {
      appendFileSync(this.#file, `${this.#isTorn ? '\n' : ''}${JSON.stringify(result)}\n`);
      this.#isTorn = false;
    } catch (error) {
      this.#isTorn = true;
      this.#onWarning(problemOf(error));
    }
  }

  /** The sweep is whole. */
  end(): void {
    rmSync(this.#file, { force: true });
  }
}

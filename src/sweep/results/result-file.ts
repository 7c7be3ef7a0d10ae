/**
 * Writes a trial's `result.json`. Reads it and a sweep's `results.json`, in the format of any
 * release. Old files are converted in memory and never rewritten.
 */

import * as z from 'zod';
import { withTexts } from '../../report/json.ts';
import { givenProblems } from '../../report/outcome.ts';
import { printable } from '../../report/printable.ts';
import type { SweepEnd, SweepProblem } from '../../report/reporter.ts';
import { checkedSchema } from '../../report/results-schema.ts';
import { resultVersion, upgradedRecord, upgradedSweep } from '../../stored/result.ts';
import { NewerFormatError, readFormatVersion } from '../../stored/version.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import { packageVersion } from '../about.ts';
import { UsageError } from '../exit.ts';
import { problemOf } from '../files/problem.ts';
import { mebibyte, readTextFile } from '../files/text-file.ts';
import { storedRecordOf } from './stored-record.ts';

const mostResultBytes = 64 * mebibyte;
const mostSweepBytes = 256 * mebibyte;

/** The field `failedOn` of a replay's `result.json`, unless that replay failed. */
export const originSchema = z.object({
  architecture: z.enum(['x86-64', 'arm64']),
  property: z.string(),
});
export type Origin = z.output<typeof originSchema>;

/** `file` is the name or path by which the scenario is found again. */
export function resultText(file: string, record: RunRecord, failedOn?: Origin): string {
  const header = { version: resultVersion, ordealVersion: packageVersion(), file, failedOn };
  return `${JSON.stringify({ ...header, ...record, ...withTexts(record) }, null, 2)}\n`;
}

const headerSchema = z.object({ file: z.string(), ordealVersion: z.string() }).partial();

/** Format 1 has no `file`, and formats 1 and 2 have no `ordealVersion`. */
export type StoredResult = z.output<typeof headerSchema> & { readonly record: RunRecord };

/** Throws a UsageError. */
export function readResult(path: string): StoredResult {
  return read(path, 'trial', mostResultBytes, (json) => {
    const isNewest = readFormatVersion(json, path, resultVersion) === resultVersion;
    const record = storedRecordOf(isNewest ? json : upgradedRecord(json));
    return { ...headerSchema.parse(json), record };
  });
}

const listOf = <T>() => z.array(z.custom<T>()).default([]);

const sweepSchema = z.object({
  version: z.string(),
  commit: z.string(),
  runtime: z.string(),
  cut: z.custom<SweepEnd['cut']>().default(null),
  runs: z.array(z.unknown()),
  failures: listOf<SweepEnd['failures'][number]>(),
  replayed: listOf<SweepEnd['replayed'][number]>(),
  problems: listOf<SweepProblem>().transform(givenProblems),
  idle: z.array(z.string()).default([]),
  differences: z.custom<SweepEnd['differences']>().default(null),
  checked: checkedSchema.optional(),
  coverage: z.custom<SweepEnd['coverage']>().default(null),
});

export type StoredSweep = Omit<z.output<typeof sweepSchema>, 'runs'> & {
  readonly records: readonly RunRecord[];
};

/** Throws a UsageError. */
export function readSweepResults(path: string): StoredSweep {
  return read(path, 'sweep', mostSweepBytes, (json) => {
    // Here `version` has always been the version of the package.
    const { formatVersion: version } = Object(json) as { formatVersion?: unknown };
    if (version !== undefined) readFormatVersion({ version }, path, resultVersion);
    const { runs, ...sweep } = sweepSchema.parse(
      version === resultVersion ? json : upgradedSweep(json),
    );
    return { ...sweep, records: runs.map(storedRecordOf) };
  });
}

function read<T>(path: string, of: string, mostBytes: number, convert: (json: unknown) => T): T {
  let json: { version?: unknown; ordealVersion?: unknown } | null = null;
  try {
    json = JSON.parse(readTextFile(path, mostBytes));
    return convert(json);
  } catch (error) {
    if (error instanceof NewerFormatError || error instanceof RangeError)
      throw new UsageError(error.message, { cause: error });
    const release = json?.ordealVersion ?? json?.version;
    const by = typeof release === 'string' ? ` (written by ordeal ${printable(release)})` : '';
    throw new UsageError(`${path}: not a ${of} result${by}: ${problemOf(error)}`);
  }
}

/**
 * What a sweep has done so far, a line for each trial, so that `--resume` goes on from there, also
 * after the process was killed. It goes when the sweep is whole.
 */
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { packageVersion } from '../about.ts';
import { UsageError } from '../exit.ts';
import type { JobResult } from '../job.ts';
import { problemOf } from '../problem.ts';
import type { ExtentFlags } from './settings.ts';

const headerSchema = z.strictObject({
  is: z.literal('sweep'),
  version: z.string(),
  commit: z.string(),
  names: z.array(z.string()),
  flags: z.record(z.string(), z.unknown()),
});

export interface Header {
  readonly commit: string;
  /** Scenarios as the user named them. */
  readonly names: readonly string[];
  readonly flags: ExtentFlags;
}

export interface Unfinished extends Header {
  readonly results: readonly JobResult[];
}

const fileIn = (directory: string): string => join(directory, '.unfinished.jsonl');

/** What there is to go on from. Throws a UsageError where there is nothing. */
export function readJournal(directory: string): Unfinished {
  const file = fileIn(directory);
  if (!existsSync(file)) throw new UsageError(`--resume: no interrupted run in ${directory}`);
  const [first, ...lines] = readFileSync(file, 'utf8').split('\n');
  const header = headerSchema.safeParse(parsed(first!));
  if (!header.success)
    throw new UsageError(`--resume: ${file} is damaged: delete it and start again`);
  const { version } = header.data;
  if (version !== packageVersion())
    throw new UsageError(
      `--resume: ${file} was written by ordeal ${version}, but this is ${packageVersion()}: ` +
        'start again without --resume',
    );
  // The process may have been killed within its last line.
  const results = lines.map(parsed).filter((line) => line !== null) as JobResult[];
  const { commit, names, flags } = header.data;
  return { commit, names, flags: flags as ExtentFlags, results };
}

function parsed(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return null;
  }
}

export class Journal {
  readonly #file: string;
  readonly #onTrouble: (problem: string) => void;

  /** `results`: those of the sweep that is resumed. */
  constructor(
    directory: string,
    { results, ...header }: Unfinished,
    onTrouble: (problem: string) => void,
  ) {
    this.#file = fileIn(directory);
    this.#onTrouble = onTrouble;
    const first = { is: 'sweep', version: packageVersion(), ...header };
    const lines = [first, ...results].map((one) => `${JSON.stringify(one)}\n`);
    this.#write(() => writeFileSync(this.#file, lines.join('')));
  }

  add(result: JobResult): void {
    this.#write(() => appendFileSync(this.#file, `${JSON.stringify(result)}\n`));
  }

  /** The sweep is whole. */
  end(): void {
    rmSync(this.#file, { force: true });
  }

  #write(act: () => void): void {
    try {
      act();
    } catch (error) {
      this.#onTrouble(problemOf(error));
    }
  }
}

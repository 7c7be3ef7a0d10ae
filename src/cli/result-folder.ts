/** What a folder of results says of its trial: for commands that go on from there. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { UsageError } from './exit.ts';
import { planName, resultName } from './output.ts';
import { problemOf } from './problem.ts';

const resultSchema = z.object({ file: z.string(), seed: z.string() });

export interface KeptTrial {
  /** Name or path of its scenario. */
  readonly scenario: string;
  readonly seed: string;
  /** Path of its plan. */
  readonly plan: string;
}

/** Null where the path is no folder of results. Throws a UsageError for one that is damaged. */
export function keptTrial(folder: string): KeptTrial | null {
  const file = join(folder, resultName);
  if (!existsSync(file)) return null;
  try {
    const { file: scenario, seed } = resultSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
    return { scenario, seed, plan: join(folder, planName) };
  } catch (error) {
    throw new UsageError(`${file}: not a trial result: ${problemOf(error)}`);
  }
}

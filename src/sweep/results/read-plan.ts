/** Reads plan files, for the command and the library. */
import { fileURLToPath } from 'node:url';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import type { StoredPlan } from '../../harness/scenario/plan.ts';
import { readPlanText } from '../../harness/scenario/plan.ts';
import type { FileAddress } from '../../services/context/machines.ts';
import type { Plan } from '../../trial/scenario/plan.ts';
import { mebibyte, readTextFile } from '../files/text-file.ts';
import { schemaOfPlan } from '../systems.ts';

/** A plan with the most faults, activities and scripted records is smaller. */
const mostPlanBytes = 32 * mebibyte;

/** Throws InvalidInputError. */
export function readStoredPlan(path: string): StoredPlan {
  let text: string;
  try {
    text = readTextFile(path, mostPlanBytes);
  } catch (error) {
    throw new InvalidInputError((error as Error).message);
  }
  return readPlanText(schemaOfPlan, text, path);
}

/**
 * Reads a plan file of this or an earlier release. It may have comments and trailing commas. Throws
 * InvalidInputError, which names the line and the cause.
 */
export function readPlan(file: string | FileAddress): Plan {
  return readStoredPlan(typeof file === 'string' ? file : fileURLToPath(file.href)).plan as Plan;
}

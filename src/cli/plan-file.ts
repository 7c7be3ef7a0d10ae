/** Reads and writes plan files. */
import { fileURLToPath } from 'node:url';
import { type Plan, parseStoredPlan, planVersion, type StoredPlan } from '../trial/plan/plan.ts';
import type { FileAddress } from '../trial/processes/own-machines.ts';
import { InvalidInputError } from '../trial/scenario/scenario.ts';
import { packageVersion } from './about.ts';
import { UsageError } from './exit.ts';
import { mebibyte, readTextFile } from './text-file.ts';

/** A plan with the most faults, activities and scripted records is smaller. */
const mostPlanBytes = 32 * mebibyte;

/** The content of a plan file. `digest` is that of a complete run of the plan, if there was one. */
export function planText(plan: Plan, digest = ''): string {
  const recorded = { ordealVersion: packageVersion(), ...(digest === '' ? {} : { digest }) };
  return `${JSON.stringify({ version: planVersion, ...recorded, ...plan }, null, 2)}\n`;
}

/** Throws InvalidInputError. */
export function readStoredPlan(path: string): StoredPlan {
  let text: string;
  try {
    text = readTextFile(path, mostPlanBytes);
  } catch (error) {
    throw new InvalidInputError((error as Error).message);
  }
  return parseStoredPlan(text, path);
}

/**
 * Reads a plan file of this or an earlier release. It may have comments and trailing commas. Throws
 * InvalidInputError, which names the line and the cause.
 */
export function readPlan(file: string | FileAddress): Plan {
  return readStoredPlan(typeof file === 'string' ? file : fileURLToPath(file.href)).plan;
}

/** The plan kept in a file, which must be for this scenario and seed. Throws a UsageError. */
export function loadStoredPlan(path: string, scenario: string, seed: string): StoredPlan {
  try {
    const stored = readStoredPlan(path);
    const { plan } = stored;
    const differs = (field: string, there: string, here: string): UsageError =>
      new UsageError(`--plan: ${path}: ${field}: the plan is for "${there}", not "${here}"`);
    if (plan.scenario !== scenario) throw differs('scenario', plan.scenario, scenario);
    if (plan.seed !== seed) throw differs('seed', plan.seed, seed);
    return stored;
  } catch (error) {
    if (error instanceof InvalidInputError) throw new UsageError(`--plan: ${error.message}`);
    throw error;
  }
}

export const loadPlan = (path: string, scenario: string, seed: string): Plan =>
  loadStoredPlan(path, scenario, seed).plan;

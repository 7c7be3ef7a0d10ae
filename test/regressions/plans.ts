/**
 * Each file in `plans/` pins a seed under which its situation recurs, so a regression costs one
 * trial. A change of the code shifts the timing of trials. The test then tries the next seeds,
 * which is slower but passes. `npm run test:pin` writes the seeds that it finds into the files.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type Plan, parsePlan } from '../../src/trial/scenario/plan.ts';

export const mostSeeds = 30;

const fileOf = (name: string): string => resolve(import.meta.dirname, 'plans', `${name}.json`);

export const savedPlan = (name: string): Plan =>
  parsePlan(readFileSync(fileOf(name), 'utf8'), fileOf(name));

/** Calls `recurs` with the plan under its pinned seed and the next ones, until it returns true. */
export async function recursUnderSomeSeed(
  name: string,
  recurs: (plan: Plan) => Promise<boolean>,
): Promise<boolean> {
  const saved = savedPlan(name);
  for (let more = 0; more < mostSeeds; more++) {
    const seed = String(Number(saved.seed) + more);
    if (!(await recurs({ ...saved, seed }))) continue;
    if (more === 0) return true;
    if (process.env.PIN_SEEDS) pin(fileOf(name), seed);
    else console.warn(`${name} recurs under seed ${seed}, not ${saved.seed}: npm run test:pin`);
    return true;
  }
  return false;
}

function pin(file: string, seed: string): void {
  writeFileSync(file, readFileSync(file, 'utf8').replace(/"seed": "\d+"/, `"seed": "${seed}"`));
}

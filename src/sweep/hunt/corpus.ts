/** Corpora on disk: a folder with a file for each scenario, a plan in each of its lines. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import type { BasePlan } from '../../harness/scenario/plan.ts';
import { readPlanText } from '../../harness/scenario/plan.ts';
import { planVersion } from '../../stored/plan.ts';
import { NewerFormatError, readFormatVersion } from '../../stored/version.ts';
import { UsageError } from '../exit.ts';
import { readLimited } from '../files/read-limited.ts';
import { writeAside } from '../files/write-aside.ts';
import { stockFolder } from '../self.ts';
import { schemaOfPlan } from '../systems.ts';

/** Passing plans of `swarm`, chosen and ordered by `tools/corpus`. */
export const stockCorpus = join(stockFolder, 'corpus');

/** A file starts with a line that has this version. Earlier releases wrote only the plans. */
const corpusVersion = 1;
const header = `${JSON.stringify({ is: 'ordeal-corpus', version: corpusVersion })}\n`;
const mostMiB = 64;

const fileOf = (scenario: string): string => `${scenario}.jsonl`;

/** The plans kept for these scenarios, those of each in turn. Throws a UsageError. */
export function readCorpus(folder: string, scenarios: readonly string[]): BasePlan[] {
  const byScenario = scenarios.map((scenario) =>
    readPlans(join(folder, fileOf(scenario)), scenario),
  );
  const longest = Math.max(0, ...byScenario.map(({ length }) => length));
  return Array.from({ length: longest }, (_, index) =>
    byScenario.flatMap((plans) => plans[index] ?? []),
  ).flat();
}

function readPlans(path: string, scenario: string): BasePlan[] {
  if (!existsSync(path)) return [];
  try {
    const lines = readLimited(path, mostMiB).split('\n');
    return lines.flatMap((line, index) => {
      if (line.trim() === '') return [];
      if (/^\W*"is"\s*:\s*"ordeal-corpus"/.test(line)) {
        readFormatVersion(JSON.parse(line.trim()), path, corpusVersion);
        return [];
      }
      const source = `${path}, line ${index + 1}`;
      const { plan } = readPlanText(schemaOfPlan, line, source);
      if (plan.scenario === scenario) return [plan];
      throw new InvalidInputError(
        `plan ${source}: scenario: "${plan.scenario}" is a different scenario`,
      );
    });
  } catch (error) {
    if (error instanceof NewerFormatError || error instanceof UsageError) throw error;
    const remedy = 'fix or delete that line, or use another directory';
    throw new UsageError(`--corpus: ${(error as Error).message}; ${remedy}`);
  }
}

/** Returns why they could not be kept; null when they are. */
export function writeCorpus(folder: string, plans: readonly BasePlan[]): string | null {
  const lines = new Map<string, string>();
  for (const plan of plans) {
    const name = fileOf(plan.scenario);
    const line = JSON.stringify({ version: planVersion, ...plan });
    lines.set(name, `${lines.get(name) ?? header}${line}\n`);
  }
  return writeAside(folder, Object.fromEntries(lines));
}

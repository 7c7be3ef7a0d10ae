/** What a command runs when no scenario is named. What it leaves out is noted on standard error. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, parse, resolve } from 'node:path';
import { checkClient } from '../kafka-suite/run/foreign-clients.ts';
import { UsageError } from './exit.ts';
import { loadScenario, regressionsFolder, stockScenarioNames } from './scenarios.ts';
import { stockFolder } from './self.ts';
import { isKafka } from './systems.ts';

/** Built-in scenarios that run only when they are named. */
const slowScenarios: readonly string[] = ['hundred-brokers'];

export const ownScenarios = (): string[] =>
  resolve('scenarios') === stockFolder ? [] : scenariosIn('scenarios');

export const regressions = (): string[] => scenariosIn(regressionsFolder);

/** Those whose client is installed. */
export async function builtInScenarios(): Promise<string[]> {
  const names: string[] = [];
  for (const name of stockScenarioNames().filter((one) => !slowScenarios.includes(one))) {
    const { scenario } = await loadScenario(name);
    try {
      if (isKafka(scenario)) checkClient(scenario);
      names.push(name);
    } catch (error) {
      process.stderr.write(`ordeal: skipping ${name}: ${(error as Error).message}\n`);
    }
  }
  return names;
}

export function checkBuiltIn(names: readonly string[], { builtIn }: { builtIn?: boolean }): void {
  if (builtIn === true && names.length > 0)
    throw new UsageError('--built-in cannot be combined with scenario names: use one of them');
}

function scenariosIn(folder: string): string[] {
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory()) return [];
  const modules = readdirSync(folder)
    .filter((name) => /^[^.].*(?<!\.(d|test|spec))\.[cm]?[jt]s$/.test(name))
    .sort()
    .map((name) => join(folder, name));
  const scenarios = modules.filter(isScenario);
  const helpers = modules.filter((file) => !scenarios.includes(file)).join(', ');
  if (helpers !== '')
    process.stderr.write(`ordeal: taken for helper modules, and run only if named: ${helpers}\n`);
  return scenarios;
}

/** Checked by its text: a helper may be a service, which must not run outside the simulation. */
function isScenario(file: string): boolean {
  const text = readFileSync(file, 'utf8')
    .replace(/["`]/g, "'")
    .replace(/\b(module\.exports|exports\.default)\s*=/g, 'export default');
  const name = `'${parse(file).name.replace(/\W/g, '.')}'`;
  const has = (pattern: RegExp | string): boolean => new RegExp(pattern).test(text);
  const isNamed = has(`name'?:\\s*${name}`);
  const exportsCall = has(/export default\s+(?!function|async)(await )?[\w.]+(<.*>)?\(/);
  const exportsVariable = has(/export default\s+\w+;?\s*$|\bas default\b/m);
  if (has(/\bscenario(<.*>)?\(/)) return isNamed || exportsCall || exportsVariable;
  if (exportsCall) return has(name);
  return isNamed && has(/(export|as) default\b/) && has(/description|\.\.\./);
}

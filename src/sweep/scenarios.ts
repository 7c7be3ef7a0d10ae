/** Finds scenario files: the stock ones by name, a user's own by path. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, extname, join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { InvalidInputError } from '../harness/scenario/input-error.ts';
import { ownPath } from '../processes/container/host.ts';
import { installGuard } from '../sim/guard.ts';
import { UsageError } from './exit.ts';
import { placeCommands } from './processes.ts';
import { latest } from './results/output.ts';
import { stockExtension, stockFolder, stockModule, userModules } from './self.ts';
import type { AnyScenario, AnyScenarioInput } from './systems.ts';
import { anyScenario, isKafka } from './systems.ts';

export interface LoadedScenario {
  /** The name or path that the user gave. */
  readonly asked: string;
  readonly file: string;
  readonly scenario: AnyScenario;
}

export function stockScenarioNames(): string[] {
  return readdirSync(stockFolder)
    .filter((name) => name.endsWith(stockExtension) && !name.endsWith('.d.ts'))
    .map((name) => basename(name, stockExtension))
    .sort();
}

/** Where a user keeps scenarios that once failed, in the folder that the command is run in. */
export const regressionsFolder = join('scenarios', 'regressions');

/** The files that this process has tried to import, and whether that has succeeded. */
export const loadedScenarios = new Map<string, boolean>();

/**
 * Loads a stock scenario by its name, or any scenario by the path of its file. Throws UsageError.
 */
export async function loadScenario(nameOrPath: string): Promise<LoadedScenario> {
  const file = scenarioFile(nameOrPath);
  loadedScenarios.set(file, false);
  let loaded: unknown;
  try {
    loaded = defaultExportOf(await moduleOf(file));
    loadedScenarios.set(file, true);
  } catch (error) {
    if (error instanceof InvalidInputError) throw new UsageError(`${file}: ${error.message}`);
    const problem = error instanceof Error ? error.message : String(error);
    const remedy = file.endsWith('.cts') ? '. Rename it to .ts and use export default' : '';
    throw new UsageError(`${file}: cannot be loaded: ${problem}${remedy}`);
  }
  if (loaded === undefined) {
    throw new UsageError(`${file}: has no default export; write export default scenario({ … })`);
  }
  if (loaded instanceof Promise) {
    // Else one that rejects would end the process.
    loaded.catch(() => {});
    throw new UsageError(`${file}: its default export is a promise; write export default await …`);
  }
  const scenario = check(file, loaded);
  if (isKafka(scenario)) placeCommands(scenario, file);
  return { asked: nameOrPath, file, scenario };
}

/** An ES module that was compiled to CommonJS has its default export one level deeper. */
function defaultExportOf({ default: exported }: { readonly default?: unknown }): unknown {
  const compiled = exported as { __esModule?: unknown; default?: unknown } | null | undefined;
  return compiled?.__esModule === true ? compiled.default : exported;
}

/**
 * Loads under the guard: a module's random numbers and clock would differ in each process.
 */
async function moduleOf(file: string): Promise<{ readonly default?: unknown }> {
  const isStock = dirname(file) === stockFolder;
  const { href } = pathToFileURL(isStock ? stockModule(file) : file);
  const lift = installGuard('loading');
  try {
    // tsx opens a socket as it loads. After its first trial, a worker allows that only here.
    if (!isStock && userModules !== null) await import(pathToFileURL(userModules).href);
    return (await import(href)) as { default?: unknown };
  } finally {
    lift();
  }
}

/** The file meant, which is there. Throws a UsageError. */
export function scenarioFile(nameOrPath: string): string {
  const stock = join(stockFolder, `${nameOrPath}${stockExtension}`);
  if (/^[a-z0-9-]+$/.test(nameOrPath) && existsSync(stock)) return stock;
  const path = resolve(ownPath(nameOrPath));
  if (extname(path) !== '' && existsSync(path)) return path;
  if (nameOrPath !== '' && statSync(path, { throwIfNoEntry: false })?.isDirectory())
    throw new UsageError(
      `${nameOrPath} is a directory: list its files, as in ${join(nameOrPath, '*.ts')}`,
    );
  if (/[/\\]|\.[cm]?[jt]s$/.test(nameOrPath))
    throw new UsageError(`unknown scenario "${nameOrPath}": there is no such file`);
  throw new UsageError(
    `unknown scenario "${nameOrPath}": neither a file nor one of ${stockScenarioNames().join(', ')}`,
  );
}

/** By which the file is found again from the same folder: a stock scenario's name, or a path. */
export function nameToGive(file: string): string {
  if (dirname(file) === stockFolder) return basename(file, stockExtension);
  const path = relative('', file);
  return path.startsWith('..') ? file : path;
}

/** Turns an InvalidInputError of `act` into a UsageError that names the file. */
export async function inFile<T>(file: string, act: () => Promise<T>): Promise<T> {
  try {
    return await act();
  } catch (error) {
    throw error instanceof InvalidInputError ? new UsageError(`${file}: ${error.message}`) : error;
  }
}

/** The first sentence of its description. */
export function summaryOf({ description }: AnyScenario): string {
  const text = description.trim().replace(/\s+/g, ' ');
  return /^.*?\.(?=\s|$)/.exec(text)?.[0] ?? text;
}

function check(file: string, loaded: unknown): AnyScenario {
  try {
    const checked = anyScenario(loaded as AnyScenarioInput);
    if (checked.name === latest) {
      throw new UsageError(
        `${file}: name: "${latest}" is reserved for the directory of the latest results`,
      );
    }
    const expected = basename(file, extname(file));
    if (checked.name !== expected) {
      throw new UsageError(
        `${file}: name: "${checked.name}" should be "${expected}", to match the file name`,
      );
    }
    return checked;
  } catch (error) {
    if (error instanceof InvalidInputError) throw new UsageError(`${file}: ${error.message}`);
    throw error;
  }
}

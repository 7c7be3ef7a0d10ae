/**
 * `ordeal init [folder]`: writes a scenario, a test, a workflow and a section for agents into a
 * project. The scenario is for the project's own services, or for an example if it has none.
 */

import { existsSync, readFileSync } from 'node:fs';
import { quote } from 'shlex';
import { join, relative, resolve } from '../base/paths.ts';
import { signsOf } from '../dependencies/registry.ts';
import { packageAround } from '../node-runtime/loader/resolve.ts';
import { isUserFile } from '../node-runtime/source/sites.ts';
import { parseBudget } from '../sweep/budget.ts';
import { exitCode, UsageError } from '../sweep/exit.ts';
import { draftOf, usableName } from './draft.ts';
import { observe } from './observe.ts';
import type { Project } from './read/project.ts';
import { readProject } from './read/read-project.ts';
import { commandOf, prepareRealServices } from './real-services.ts';
import { readCapture } from './samples/captures.ts';
import { readSchemaFiles } from './samples/schema-files.ts';
import { type InitFlags, ordeal, withFlags } from './steps.ts';
import { exclusions } from './write/exclusions.ts';
import { type Extra, extrasOf, wanted } from './write/extras.ts';
import { obstaclesOf, summaryOf } from './write/findings.ts';
import { type Files, tarballNote, template, writeFiles } from './write/project-files.ts';
import { ScenarioFile } from './write/scenario-file.ts';

/**
 * Prints with `say`, and returns the exit code. If no service runs, it writes the scenario and then
 * throws a UsageError.
 */
export async function initCommand(
  folder: string,
  flags: InitFlags,
  say: (text: string) => void,
): Promise<number> {
  const { wallMs } = parseBudget(flags.budget ?? '30m');
  if (wallMs === Infinity) throw new UsageError('--budget: expected a time, such as 90s or 10m');
  const manifest = existsSync(join(folder, 'package.json')) ? manifestOf(folder) : '';
  const found = flags.example ? null : projectOf(folder, flags);
  if (found === null) {
    const extras = await wanted(extrasOf(folder, manifestOf(folder), 'orders', []), flags);
    say(init(folder, extras));
    return exitCode.ok;
  }
  const first = draftOf(
    found,
    flags.sample?.map(readCapture),
    await readSchemaFiles(flags.schema ?? []),
  );
  const file = new ScenarioFile(folder, manifest, first);
  const { name, path } = file;
  file.saveDraft(first);
  if (file.isNew) process.stderr.write(`Wrote a draft to ${path}. Ctrl-C keeps it.\n`);
  await prepareRealServices(first, flags, say);
  const observed = await observe(first, file, wallMs);
  if (observed === null) return exitCode.interrupted;
  const { draft, isEmpty, hasAllItNeeds, verdict } = observed;
  const { project, services } = draft;
  const folders = services
    .filter((one) => !one.isSetup && !one.command)
    .flatMap(({ entry, cwd }) =>
      isUserFile(entry) ? (packageAround(entry)?.directory ?? []) : cwd,
    )
    .map((one) => relative(project.root, one));
  const isReal = services.some(({ command }) => command !== undefined);
  const canRun = verdict !== null && !draft.isBlocked;
  say(`${summaryOf(draft, verdict)}\n`);
  const extras =
    canRun || hasAllItNeeds
      ? await wanted(extrasOf(folder, manifest, name, folders, draft), flags)
      : [];
  const steps = [
    canRun
      ? `# read ${path}, and complete the lines that it marks`
      : `# remove any obstacles and run init again, or complete ${path} by hand`,
    `${ordeal} docs ${isReal ? 'languages' : 'simulate-your-service'}`,
    ...(canRun
      ? [`# when try shows that each write is checked, add faults with ten seeds: ${ordeal} run`]
      : []),
    `${ordeal} try ${quote(join(relative('', folder), path))}   # shows what one input does`,
  ];
  file.removeUnedited();
  const text = file.textOf(draft);
  const obstacles = obstaclesOf(draft, (remedy) => withFlags(remedy, folder, flags));
  say(`${write(folder, manifest, [[path, text]], extras)}${obstacles}${nextSteps(steps)}`);
  if (isEmpty)
    throw new UsageError(
      'init: no service was seen to use a topic, so the scenario cannot run yet',
    );
  return exitCode.ok;
}

/** Writes the example, and returns what to print. */
export function init(
  project: string,
  extras = extrasOf(project, manifestOf(project), 'orders', []),
): string {
  const manifest = manifestOf(project);
  const example = ['scenarios/orders.ts', 'service/billing.ts'].map((path): [string, string] => [
    path,
    template(path),
  ]);
  const steps = [
    ...(manifest.includes('"kafkajs"')
      ? []
      : ['npm install kafkajs   # the example service uses it']),
    `${ordeal} run scenarios/orders.ts --runs 5   # it fails, and shows the line with the bug`,
    '# fix service/billing.ts: send the payment first, then commit the offset; run it again',
    ...extras.flatMap(({ step }) => step ?? []),
    `${ordeal} docs simulate-your-service`,
    `# for a service in another language: ${ordeal} init --command 'python3 main.py'`,
  ];
  return `${write(project, manifest, example, extras)}${nextSteps(steps)}`;
}

export function write(
  folder: string,
  manifest: string,
  own: readonly [string, string][],
  extras: readonly Extra[],
): string {
  const files: Files = new Map([...own, ...extras.flatMap((one) => [...one.files])]);
  const added = [...files.keys()].filter(
    (path) => path.startsWith('scenarios/') || !existsSync(join(folder, path)),
  );
  return (
    writeFiles(folder, files, exclusions(folder, manifest, added)) + tarballNote(folder, files)
  );
}

/** Null for a project without any service. */
function projectOf(folder: string, flags: InitFlags): Project | null {
  const located = (flag: 'entry' | 'sql'): string | undefined => {
    const path = flags[flag];
    if (path === undefined) return undefined;
    const found = [resolve(path), resolve(folder, path)].find(existsSync);
    if (found === undefined) throw new UsageError(`--${flag}: ${resolve(path)} is not a file`);
    return found;
  };
  const env = variablesOf(flags.env ?? []);
  const entry = located('entry');
  const command =
    flags.command === undefined ? undefined : commandOf(flags.command, resolve(folder));
  const project = readProject(folder, entry, command);
  if (project.services.length === 0) {
    if (entry !== undefined) throw new UsageError(`--entry: ${entry} is not a file`);
    if (project.obstacles.length > 0) return project;
    if (flags.real)
      throw new UsageError("--real: no Java, Python or Go service was found: use --command '…'");
    const flag = (['env', 'sql', 'sample', 'schema'] as const).find(
      (one) => flags[one] !== undefined,
    );
    if (flag === undefined) return null;
    throw new UsageError(`--${flag}: it needs --entry, the file to run`);
  }
  const database = project.servers.find((one) => signsOf(one)?.sqlLogin);
  if (flags.sql !== undefined && database === undefined)
    throw new UsageError('--sql: the service imports no PostgreSQL client: remove the option');
  const path = located('sql');
  const isAlone = (entry ?? command) !== undefined;
  const manifest = command && !existsSync(join(folder, 'package.json')) ? '' : undefined;
  const name = isAlone ? nameOf(manifest ?? manifestOf(folder)) : project.name;
  return {
    ...project,
    name,
    services: project.services.map((one) => ({
      ...one,
      name: !isAlone || one.isSetup ? one.name : name,
      env: { ...one.env, ...env },
      guessed: one.guessed?.filter((variable) => !(variable in env)) ?? [],
    })),
    servers: project.servers.map((one) => ({
      ...one,
      name: one.name === name ? `${name}-server` : one.name,
      migrations: one === database && path ? [{ path, database: null }] : one.migrations,
    })),
  };
}

export function manifestOf(project: string): string {
  const path = ['package.json', 'deno.json', 'deno.jsonc']
    .map((name) => join(project, name))
    .find(existsSync);
  if (path !== undefined) return readFileSync(path, 'utf8');
  throw new UsageError(`init: there is no package.json in ${project}: run npm init there first`);
}

/** The package's name, as far as a scenario and a machine can have it. */
function nameOf(manifest: string): string {
  const given = /"name"\s*:\s*"(?:@[^/"]*\/)?([^"]*)"/.exec(manifest)?.[1] ?? '';
  const name = given
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/^[^a-z]+/, '')
    .slice(0, 30);
  return name === '' || usableName(name) !== name ? 'service' : name;
}

export function variablesOf(pairs: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    pairs.map((pair, index) => {
      const at = pair.indexOf('=');
      if (at < 1) throw new UsageError(`--env: value ${index + 1} is not of the form NAME=value`);
      return [pair.slice(0, at), pair.slice(at + 1)];
    }),
  );
}

export const nextSteps = (steps: readonly string[]): string =>
  `\nNext:\n${steps.map((line) => `  ${line}\n`).join('')}`;

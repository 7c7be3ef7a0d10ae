/** Finds the names that a release offers, through its command and its entry points only. */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';

export interface Release {
  /** Runs the command. */
  ordeal(...words: string[]): Promise<{ readonly stdout: string; readonly stderr: string }>;
  /** Missing in a release without `ordeal/cluster`. */
  readonly cluster?: typeof import('ordeal/cluster').cluster | undefined;
}

const unique = (names: readonly string[]): string[] => [...new Set(names)].sort();
const matches = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map((match) => match[1]!);

/** `run`, `run --seed <>`, `run -j`, `run --reporter json`. */
export async function commandNames({ ordeal }: Release): Promise<string[]> {
  const help = (await ordeal('--help')).stdout;
  const names: string[] = [];
  for (const command of matches(help, /^ {2}(?!help)([a-z]+)/gm)) {
    const { stdout } = await ordeal(command, '--help');
    const flags = matches(stdout, /^ {2}(-\S+(?: --\S+)?(?: <)?)/gm).flatMap((one) =>
      one.split(', '),
    );
    names.push(command, ...flags.map((flag) => `${command} ${flag.replace('<', '<value>')}`));
    const reporters = /--reporter [^\n]*?(?:\n {4}.*?)*?(default,[\s\w,]+?)(?:;|\n {2}-)/.exec(
      stdout,
    );
    for (const name of reporters?.[1]?.split(/,\s+/) ?? [])
      names.push(`${command} --reporter ${name}`);
  }
  return unique(names);
}

export async function scenarioNames({ ordeal }: Release): Promise<string[]> {
  return unique(matches((await ordeal('list')).stdout, /^(?!scenario )([a-z0-9-]+) /gm));
}

/** Scenarios that use a name. */
export const uses = {
  faultKinds: (name: string) => ({ faults: { random: { everyMs: 5_000, kinds: [name] } } }),
  properties: (name: string) => ({ breaks: name }),
};

/** Why `scenario()` rejects these fields; null if it accepts them. */
export function rejection(scenario: (input: never) => unknown, fields: object): string | null {
  try {
    scenario({ name: 'probe', description: 'Uses one name.', ...fields } as never);
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}

/** The fields of the files and the JSON report of a sweep, such as `plan.json faults[].atMs: number`. */
export async function jsonFields({ ordeal }: Release, flags: readonly string[]): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-fields-'));
  const read = (...path: string[]): Buffer => readFileSync(join(folder, 'reports', ...path));
  try {
    cpSync(new URL('../../fixtures/released/scenarios', import.meta.url), folder, {
      recursive: true,
    });
    const files = readdirSync(folder).map((name) => join(folder, name));
    // The first release cannot be imported by name from outside of a project.
    for (const file of files)
      writeFileSync(
        file,
        readFileSync(file, 'utf8').replace(/^import .*/, 'const scenario = Object;'),
      );
    const optional = ['--coverage', '--no-shrink'].filter((flag) => flags.includes(`run ${flag}`));
    const where = ['--output-dir', join(folder, 'reports')];
    const { stdout } = await ordeal(
      'run',
      ...files,
      '--seed',
      '1',
      '-j',
      '1',
      '--reporter',
      'json',
      ...optional,
      ...where,
    );
    const report = JSON.parse(stdout);
    const passed = report.runs.find(
      ({ scenario }: { scenario: string }) => scenario === 'small-pass',
    );
    const ofTrial = (name: string): string[] => [
      ...['plan.json', 'result.json'].flatMap((file) =>
        fieldsOf(JSON.parse(read(name, '1', file).toString()), `${file} `),
      ),
      ...gunzipSync(read(name, '1', 'history.jsonl.gz'))
        .toString()
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line))
        .flatMap((line) => fieldsOf(line, `history ${line.type} `)),
    ];
    return unique([
      ...fieldsOf(report, 'reporter '),
      ...fieldsOf(passed.faults, 'reporter, passing run .faults'),
      ...fieldsOf(JSON.parse(read('latest', 'results.json').toString()), 'results.json '),
      ...['small-loss', 'slow-heal', 'never-breaks'].flatMap(ofTrial),
    ]);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Objects whose keys depend on what happened in a run. */
const counters = /\.(points|strikes|effect)$/;

function fieldsOf(value: unknown, path: string): string[] {
  if (Array.isArray(value))
    return [`${path}: array`, ...value.flatMap((one) => fieldsOf(one, `${path}[]`))];
  if (value === null) return [path];
  if (typeof value !== 'object') return [path, `${path}: ${typeof value}`];
  return Object.entries(value).flatMap(([key, one]) =>
    fieldsOf(one, `${path}.${counters.test(path) ? '*' : key}`),
  );
}

/** The routes of the control API, and the fields of their requests and responses. */
export async function routeNames({ cluster }: Release): Promise<string[]> {
  if (cluster === undefined) return [];
  const running = await cluster({ brokers: 1, control: 0 });
  try {
    const response = await fetch(`${running.control}/openapi.json`);
    const { paths } = (await response.json()) as { paths: Record<string, Record<string, object>> };
    return unique(
      Object.entries(paths).flatMap(([path, methods]) =>
        Object.entries(methods).flatMap(([method, operation]) => {
          const route = `${method.toUpperCase()} ${path}`;
          return [route, ...schemaFields(operation, `${route} `)];
        }),
      ),
    );
  } finally {
    await running.close();
  }
}

function schemaFields(schema: unknown, path: string): string[] {
  if (typeof schema !== 'object' || schema === null) return [];
  return Object.entries(schema).flatMap(([key, value]) => {
    if (key === 'const' || key === 'enum') return [value].flat().map((one) => `${path} = ${one}`);
    if (key === 'requestBody' || key === 'responses') return schemaFields(value, `${path}${key}`);
    if (key !== 'properties') return schemaFields(value, path);
    return Object.entries(value as object).flatMap(([name, field]) => [
      `${path}.${name}`,
      ...schemaFields(field, `${path}.${name}`),
    ]);
  });
}

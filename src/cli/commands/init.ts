/**
 * `ordeal init [folder]`: writes a scenario, a test, a workflow and a section for agents into a
 * project. The scenario is for a small example service or, with `--entry`, for the project's own.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { isReservedName } from '../../kafka-suite/services/own-machines.ts';
import { printable } from '../../report/printable.ts';
import { UsageError } from '../../sweep/exit.ts';
import { commandWords, runtime } from '../../sweep/self.ts';
import type { Discovered, ServiceToRun } from '../../sweep/workers/discover.ts';
import type { Need } from '../../sweep/workers/needs.ts';
import { Workers } from '../../sweep/workers/workers.ts';
import { templateFiles, writeFiles } from '../init/project-files.ts';
import { matchedOutputs, scenarioText } from '../init/scenario-text.ts';

export interface InitFlags {
  readonly entry?: string;
  readonly sql?: string;
  /** `NAME=value`. */
  readonly env?: readonly string[];
}

const ordeal = commandWords[runtime].join(' ');

export function init(project: string): string {
  const manifest = manifestOf(project);
  const steps = [
    ...(manifest.includes('"kafkajs"')
      ? []
      : ['npm install kafkajs   # the example service uses it']),
    `${ordeal} run scenarios/orders.ts --runs 5   # it fails, and shows the line with the bug`,
    '# fix service/billing.ts: send the payment first, then commit the offset; run it again',
    ...testSteps(manifest, 'orders'),
  ];
  return `${writeFiles(project, templateFiles(project))}${nextSteps(steps)}`;
}

/** Throws a UsageError, and writes nothing, if the service uses no topic. */
export async function initService(project: string, flags: InitFlags): Promise<string> {
  const manifest = manifestOf(project);
  if (flags.entry === undefined) {
    throw new UsageError(`${flags.env ? '--env' : '--sql'}: it needs --entry, the file to run`);
  }
  const located = (path: string): string =>
    [resolve(path), resolve(project, path)].find(existsSync) ?? resolve(path);
  const urlOf = (path: string): string =>
    relative(resolve(project, 'scenarios'), path)
      .split(/[\\/]/)
      .map((part) => part.replace(/[%#?]/g, encodeURIComponent))
      .join('/');
  const entry = located(flags.entry);
  const sql = flags.sql === undefined ? undefined : located(flags.sql);
  const [name, env] = [nameOf(manifest), variablesOf(flags.env ?? [])];
  const found = await topicsOf({ name, env, entry, sql });
  const written = { name, env, entry: urlOf(entry), sql: sql && urlOf(sql) };
  const files = new Map([[`scenarios/${name}.ts`, scenarioText(written, found)]]);
  for (const [file, text] of templateFiles(project)) {
    if (file.startsWith('service/') || file.startsWith('scenarios/')) continue;
    const renamed = text
      .replaceAll('orders.ts', `${name}.ts`)
      .replace(/\borders\b(?= from|,)/g, 'service');
    files.set(file.replace('orders', name), renamed);
  }
  const steps = [
    ...(found.inputs.length === 0
      ? []
      : [`# edit scenarios/${name}.ts: give load records as your service expects them`]),
    `${ordeal} run scenarios/${name}.ts --runs 20`,
    ...testSteps(manifest, name),
  ];
  return `${summaryOf(found)}\n${writeFiles(project, files)}${nextSteps(steps)}`;
}

async function topicsOf(service: ServiceToRun): Promise<Discovered> {
  const workers = new Workers(1);
  const found = await workers.ask(0, 'discover', service).finally(() => workers.end());
  if (found.inputs.length + found.outputs.length + found.others.length > 0) return found;
  throw new UsageError(
    `--entry: the service used no topic${found.problem === null ? '' : `: ${printable(found.problem)}`}. ` +
      'It finds the brokers b1:9092, b2:9092 and b3:9092 in KAFKA_BROKERS' +
      found.needs.map((need) => `, and ${addressOf(need)}`).join('') +
      '; set other variables with --env NAME=value' +
      (found.needs.some(({ kind }) => kind === 'postgres')
        ? ', and create its tables with --sql <path>'
        : ''),
  );
}

const addressOf = ({ env }: Need): string => Object.entries(env)[0]!.reverse().join(' in ');

function summaryOf(found: Discovered): string {
  const { inputs, outputs, problem } = found;
  const lines = [
    `reads:  ${inputs.join(', ') || 'no topic'}`,
    `writes: ${outputs.map(({ topic }) => topic).join(', ') || 'no topic that the sample records led to'}`,
    ...found.needs.map(
      (need) => `needs:  ${need.kind}() for ${need.client}, with ${addressOf(need)}`,
    ),
    ...(problem === null ? [] : [`with sample records: ${printable(problem)}`]),
  ];
  if (inputs.length > 0 && matchedOutputs(found).length === 0)
    lines.push('No flow could be derived, so lost records go unnoticed until you declare one.');
  return lines.map((line) => `${line}\n`).join('');
}

function manifestOf(project: string): string {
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
  const isTaken = [name, `${name}1`].some(isReservedName) || ['', 'latest', 'load'].includes(name);
  return isTaken ? 'service' : name;
}

function variablesOf(pairs: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    pairs.map((pair, index) => {
      const at = pair.indexOf('=');
      if (at < 1) throw new UsageError(`--env: value ${index + 1} is not of the form NAME=value`);
      return [pair.slice(0, at), pair.slice(at + 1)];
    }),
  );
}

const testSteps = (manifest: string, name: string): string[] => [
  ...(manifest.includes('"vitest"') ? [] : ['npm install --save-dev vitest   # for the test']),
  `npx vitest run test/${name}.test.ts   # the same scenario as a test`,
  `${ordeal} docs simulate-your-service`,
];

const nextSteps = (steps: readonly string[]): string =>
  `\nNext:\n${steps.map((line) => `  ${line}\n`).join('')}`;

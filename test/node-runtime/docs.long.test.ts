/** The examples of the runtime's design note run, and its reference page matches the registries. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { advice } from '../../src/node-runtime/modules/refusals.ts';
import { runtimeModules } from '../../src/node-runtime/modules/registry.ts';
import * as simulation from '../../src/sim.ts';
import { writePackage } from './stage.ts';

const root = join(import.meta.dirname, '../..');
const page = readFileSync(join(root, 'docs/reference/node-runtime.md'), 'utf8');
const note = readFileSync(join(root, 'src/node-runtime/README.md'), 'utf8');

/** The files of the note, by the names in their first lines. */
const files = Object.fromEntries(
  [...note.matchAll(/```js\n\/\/ (\S+)\n([\s\S]*?)```/g)].map(([, name, code]) => [name, code]),
) as Record<string, string>;

/** What the note says that a file prints: the first block without a language behind it. */
const printed = (name: string): string =>
  /:\n\n```\n([\s\S]*?)```/.exec(note.slice(note.indexOf(`// ${name}`)))?.[1] ?? '';

/** Runs a file of the note beside the others, with what it imports, and gives what it prints. */
async function run(name: string): Promise<string> {
  const folder = writePackage(files);
  const body = (files[name] as string)
    .replace(/^import (\{[^}]*\}) from 'ordeal\/sim';/, 'const $1 = simulation;')
    .replaceAll('import.meta.url', JSON.stringify(pathToFileURL(`${folder}/`).href));
  let output = '';
  const print = { log: (text: string) => (output += `${text}\n`) };
  const Run = (async () => {}).constructor as new (...source: string[]) => typeof runs;
  const runs = async (_simulation: object, _console: object): Promise<void> => {};
  await new Run('simulation', 'console', body)(simulation, print);
  return output;
}

describe('the page on foreign code', () => {
  it('shows two programs that meet in a world', async () => {
    expect(await run('main.mjs')).toBe(printed('main.mjs'));
  });

  it('shows a Kafka client that meets a cluster', async () => {
    files['orders.cjs'] = (files['orders.cjs'] as string).replace(
      `require('kafkajs')`,
      `require(${JSON.stringify(join(root, 'node_modules/kafkajs'))})`,
    );
    expect(await run('cluster.mjs')).toBe(printed('cluster.mjs'));
  });

  it('names every rejected module', () => {
    expect(Object.keys(advice).filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
  });

  it('names every module of the runtime', () => {
    const names = Object.keys(runtimeModules).filter(
      (name) =>
        !name.startsWith('_') && !page.includes(`\`node:${name}\``) && advice[name] === undefined,
    );
    expect(names).toEqual([]);
  });
});

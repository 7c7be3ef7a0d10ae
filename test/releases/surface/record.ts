/**
 * Records the public surface of a release, for `test/releases/surface.long.test.ts`:
 *
 *     npx tsx test/releases/surface/record.ts <checkout with node_modules> <commit>
 *
 * The release's `program.ts` and `implementations.ts` must type-check against the checkout.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  commandNames,
  jsonFields,
  type Release,
  rejection,
  routeNames,
  scenarioNames,
  uses,
} from './names.ts';
import { writeShapes } from './shapes.ts';
import { entryPoints, Types } from './types.ts';

const [checkout, commit] = process.argv.slice(2);
if (checkout === undefined || commit === undefined)
  throw new Error('usage: record.ts <checkout> <commit>');
// As in the tests, which compare the fields of the same runs.
process.env.ORDEAL_STRICT = '1';
const root = resolve(checkout);
const folder = resolve(import.meta.dirname, '../../fixtures/released', commit);

const programs = ['program.ts', 'implementations.ts']
  .map((name) => join(folder, name))
  .filter(existsSync);
const types = new Types(root, programs);
const graph = types.record();
const shapes = types.shapes();
const errors = programs.flatMap((program) => types.errorsIn(program));
types.close();
if (errors.length > 0) throw new Error(`a program does not fit ${commit}:\n${errors.join('\n')}`);

const entries = entryPoints(root);
const load = async (entry: string) =>
  entry in entries ? import(pathToFileURL(entries[entry]!).href) : {};
const { scenario } = await load('ordeal');
const release: Release = {
  ordeal: async (...words) =>
    spawnSync(process.execPath, [join(root, 'bin/ordeal.js'), ...words], { encoding: 'utf8' }),
  cluster: (await load('ordeal/cluster')).cluster,
};

/** The error for an unknown name lists the current names, and the types have the aliases. */
function accepted(use: (name: string) => object): string[] {
  const listed = rejection(scenario, use('?'))!.match(/[a-z][a-z-]+/g)!;
  const candidates = new Set([...listed, ...graph.flatMap(({ literals = [] }) => literals)]);
  return [...candidates].filter((name) => rejection(scenario, use(name)) === null).sort();
}

const commands = await commandNames(release);
const names = {
  commands,
  scenarios: await scenarioNames(release),
  faultKinds: accepted(uses.faultKinds),
  properties: accepted(uses.properties),
  fields: await jsonFields(release, commands),
  routes: await routeNames(release),
};
mkdirSync(folder, { recursive: true });
writeShapes(folder, shapes);
writeFileSync(join(folder, 'names.json'), `${JSON.stringify(names, null, 1)}\n`);
writeFileSync(
  join(folder, 'types.json'),
  `[\n${graph.map((node) => JSON.stringify(node)).join(',\n')}\n]\n`,
);

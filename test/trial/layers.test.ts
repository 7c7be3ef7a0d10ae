import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { expect, it } from 'vitest';

/** From the bottom up. A part of `src/trial` imports only the parts in earlier rows. */
const layers = [
  ['checks', 'faults'],
  ['scenario', 'coverage'],
  ['run'],
  ['apache', 'services'],
  ['generate', 'phases'],
  ['search'],
  ['system.ts'],
  ['once'],
  ['controls'],
  ['steps'],
];

const src = join(import.meta.dirname, '../../src');
const sources = readdirSync(src, { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.ts'))
  .map((file) => file.replaceAll('\\', '/'));
const textOf = (file: string): string => readFileSync(join(src, file), 'utf8');
const isOfTrial = (file: string): boolean => file.startsWith('trial/');
const partOf = (file: string): string => file.split('/')[1]!;
const layerOf = (file: string): number => layers.findIndex((row) => row.includes(partOf(file)));

it('gives each part of src/trial a layer', () => {
  expect(new Set(sources.filter(isOfTrial).map(partOf))).toEqual(new Set(layers.flat()));
});

it('has no import from a part of src/trial to its own layer or a higher one, even for types', () => {
  const imports = sources.filter(isOfTrial).flatMap((file) =>
    [...textOf(file).matchAll(/(?:from |import\(?\s*)'(\.[^']+)'/g)]
      .map(([, path]) => posix.join(posix.dirname(file), path!))
      .filter((target) => isOfTrial(target) && partOf(target) !== partOf(file))
      .map((target) => ({ file, target })),
  );
  expect(imports.length).toBeGreaterThan(100);
  expect(imports.filter(({ file, target }) => layerOf(target) >= layerOf(file))).toEqual([]);
});

it('runs the plan of a Kafka trial in one file', () => {
  const runners = sources.filter((file) =>
    /import \{[^}]*\b(finish|runPhases)\b[^}]*\} from '[^']*\/run\/(execute|phases)\.ts'/.test(
      textOf(file),
    ),
  );
  expect(runners).toEqual(['trial/once/once.ts']);
});

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { bugs, correct } from '../../examples/billing/catalogue.ts';

const example = join(import.meta.dirname, '../../examples/billing');
const names = bugs.map(({ name }) => name).sort();

it('the billing catalogue lists every scenario', () => {
  const files = [...names, ...correct].map((name) => `${name}.ts`);
  expect(readdirSync(join(example, 'scenarios')).sort()).toEqual(files.sort());
});

it('each billing bug marks one line', () => {
  const marked = readdirSync(join(example, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .map((file) => readFileSync(join(example, 'src', file), 'utf8'))
    .flatMap((text) => text.match(/(?<=\/\/ bug: )[\w-]+/g) ?? []);
  expect(marked.sort()).toEqual(names);
});

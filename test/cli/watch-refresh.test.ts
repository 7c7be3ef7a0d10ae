import { expect, it } from 'vitest';
import { mayReadFiles } from '../../src/sweep/watch/refresh.ts';

it.each([
  ['ordeal/postgres', '/app/node_modules/ordeal/dist/src/postgres.js', false],
  ['node:url', '', false],
  ['./shared.ts', '/app/shared.ts', false],
  ['node:fs', '', true],
  ['child_process', '', true],
  ['dotenv', '/app/node_modules/dotenv/index.js', true],
  ['ordeal-helpers', '/app/node_modules/ordeal-helpers/index.js', true],
])('knows whether a scenario that imports %s can read files', (name, path, expected) => {
  expect(mayReadFiles('', new Map([[name, path]]))).toBe(expected);
});

it.each(["process.getBuiltinModule('fs')", "Deno.readTextFileSync('a')", "readPlan('plan')"])(
  'knows that %s reads a file without an import',
  (text) => expect(mayReadFiles(text, new Map())).toBe(true),
);

import { expect, it } from 'vitest';
import { cachedTransform } from '../../src/node-runtime/loader/transform-cache.ts';
import { Source } from '../../src/node-runtime/source/source.ts';

const through = (path, code, result, kind = 'test') =>
  cachedTransform(kind, new Source(path, code, false, null), () => result);

it("reuses the result for a package's file until its text changes", () => {
  const path = '/project/node_modules/a/index.js';
  expect(through(path, 'one', ['\ud800é'])).toEqual(['\ud800é']);
  expect(through(path, 'one', 'not used')).toEqual(['\ud800é']);
  expect(through(path, 'one', 'own', 'other kind')).toBe('own');
  expect(through(path, 'two', 2)).toBe(2);
});

it("stores nothing of the user's own files", () => {
  expect([1, 2].map((result) => through('/project/main.js', 'one', result))).toEqual([1, 2]);
});

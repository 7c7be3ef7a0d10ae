import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { requireCached } from '../../src/node-runtime/loader/code-cache.ts';
import { runtime } from '../../src/sweep/self.ts';

it.runIf(runtime === 'node')('reuses the bytecode of a file until its version changes', () => {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-code-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'cached-by-test.cjs');
  const load = (value, version) => {
    writeFileSync(path, `module.exports = ${value};`);
    return requireCached(path, version);
  };
  // V8 compares only the length of the source.
  expect([load(1, 'a'), load(2, 'a'), load(3, 'b')]).toEqual([1, 1, 3]);
});

// @slowest
/** A service that never gives its event loop back is named in the verdict. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { trial } from '../../src/index.ts';
import { base } from '../kafka-services/kit.ts';
import { writePackage } from './stage.ts';

async function spinners(code: string): Promise<unknown[]> {
  // Only the first process spins, which keeps the test short.
  const source = `setInterval(() => {}, 1000);
    if (require('fs').mkdirSync('/started', { recursive: true })) setTimeout(() => { ${code} }, 100);`;
  const entry = join(writePackage({ 'main.cjs': source, 'package.json': '{}' }), 'main.cjs');
  const phases = { warmUpMs: 0, chaosMs: 1000, calmMs: 500 };
  const { result } = await trial({ ...base, phases, machines: { app: { entry } } }, { seed: 1 });
  return result.violations.filter((one) => one.property === 'no-busy-loop').map((one) => one.about);
}

it.each([
  'let ready = false; setTimeout(() => { ready = true; }); while (!ready);',
  '(function again() { process.nextTick(again); })()',
  '(function again() { queueMicrotask(again); })()',
])('names %s', async (code) => {
  expect(await spinners(code)).toMatchObject([{ machine: 'app' }]);
});

it('does not name long work that ends', async () => {
  const code =
    'let n = 1e7; while (n > 1e5) n--; (function go() { if (n--) process.nextTick(go); })()';
  expect(await spinners(code)).toEqual([]);
});

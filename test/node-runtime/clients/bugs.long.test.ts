// @slowest
/**
 * Each line of scenarios/client-bugs/README.md breaks its property. See also
 * test/platformatic-1.long.test.ts.
 */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type Scenario, trial } from '../../../src/index.ts';
import { parsePlan } from '../../../src/trial/scenario/plan.ts';

const root = resolve(import.meta.dirname, '../../..');
const page = readFileSync(join(root, 'scenarios/client-bugs/README.md'), 'utf8');
const lines = page.matchAll(
  /^\| (?!platformatic).*\| `([a-z-]+)` \| `npx ordeal replay (\S+) --seed (\d+)(?: --plan (\S+))?`/gm,
);

describe('the page on clients', () => {
  it.each([...lines].map(([, ...told]) => told))('shows %s of %s', async (...told) => {
    const [property, name, seed, file] = told as [string, string, string, string?];
    const path = name.endsWith('.ts') ? name : `scenarios/${name}.ts`;
    const { default: given } = (await import(join(root, path))) as { default: Scenario };
    const plan =
      file === undefined ? {} : { plan: parsePlan(readFileSync(join(root, file), 'utf8'), file) };
    const { result } = await trial(given, { seed, ...plan });
    expect(result.violations.map((one) => one.property)).toContain(property);
  });
});

// @slowest
/** The order service of the examples: one plan, and payments that are transactions or not. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import fenced from '../examples/order-service/order-service.ts';
import unfenced from '../examples/order-service/order-service-unfenced.ts';
import { trial } from '../src/index.ts';
import { parsePlan } from '../src/trial/scenario/plan.ts';

const file = join(import.meta.dirname, '../examples/order-service/paid-twice.json');
const plan = parsePlan(readFileSync(file, 'utf8'), file);
const resultOf = async (given: typeof fenced) =>
  (await trial(given, { seed: plan.seed, plan: { ...plan, scenario: given.name }, complete: true }))
    .result;

it('an order is paid twice where a former owner may still write, and else once', async () => {
  expect((await resultOf(unfenced)).violations.map(({ property }) => property)).toContain(
    'paid-once',
  );
  expect(await resultOf(fenced)).toMatchObject({ verdict: 'pass', violations: [] });
});

it('the seed that its README tells of gives what stands there', async () => {
  const readme = readFileSync(join(file, '../README.md'), 'utf8');
  const { result } = await trial(unfenced, { seed: plan.seed });
  expect(readme).toContain(`digest ${result.digest})`);
});

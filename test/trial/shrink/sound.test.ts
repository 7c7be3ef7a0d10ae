import { expect, it } from 'vitest';
import { fits } from '../../../src/trial/once/fits.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

const fields = {
  name: 'shaped',
  description: 'Two partitions, of which one may do.',
  topics: [{ name: 'orders', partitions: 2 }],
};
const plain = scenario(fields);
const withShop = scenario({ ...fields, machines: { shop: { program: () => ({ stop() {} }) } } });

it('topics keep their partitions where programs of a user’s own may name them', () => {
  const { workload } = plain;
  const planOf = (partitions: number) => {
    const topics = [{ ...plain.topics[0]!, partitions }];
    return { scenario: 'shaped', seed: '1', workload, faults: [], topics };
  };
  expect([1, 2].map((count) => fits(plain, planOf(count), false))).toEqual([true, true]);
  expect([1, 2].map((count) => fits(withShop, planOf(count), false))).toEqual([false, true]);
});

it('the calm stays where somebody’s own checker looks at what came of it', () => {
  const { phases, workload } = plain;
  const planOf = (calmMs: number) => {
    return { scenario: 'shaped', seed: '1', workload, faults: [], phases: { ...phases, calmMs } };
  };
  const checked = scenario({ ...fields, checks: { checkers: [() => {}] } });
  for (const [given, expected] of [
    [plain, [true, true]],
    [withShop, [false, true]],
    [checked, [false, true]],
  ] as const)
    expect([0, phases.calmMs].map((ms) => fits(given, planOf(ms), false))).toEqual(expected);
});

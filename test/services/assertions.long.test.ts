import { describe, expect, it } from 'vitest';
import { always, unreachable } from '../../src/process.ts';
import { passes, run } from '../kafka-services/kit.ts';

const entry = new URL('../kafka-services/fixtures/asserts.mjs', import.meta.url);
const withBalance = (BALANCE) =>
  run(undefined, { machine: { entry, env: { BALANCE }, restart: 'on-failure' }, load: [] });

describe('service-assertions', () => {
  it('holds while the conditions do', async () => {
    expect(await withBalance('5')).toMatchObject(passes);
  });

  it.each([
    ['-1', 'always("no overdraft")', 5, '{"balance":"-1"}'],
    ['101', 'unreachable("too rich")', 6, ''],
  ])('fails at its line for %s', async (balance, call, line, facts) => {
    const outcome = await withBalance(balance);
    expect(outcome).toMatchObject({
      verdict: 'fail',
      found: [`service-assertions ${call}`],
      about: { facts },
    });
    expect(outcome.result.violations[0].evidence).toMatchObject([
      { site: { line }, isCause: true },
    ]);
  });

  it('does nothing outside a trial', () => {
    expect(() => [always('a', false), unreachable('b')]).not.toThrow();
  });
});

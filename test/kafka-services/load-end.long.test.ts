import { describe, expect, it } from 'vitest';
import { base, billing, id, order, paid, passes, run, script } from './kit.ts';
import { pause, restart, small } from './recovery-kit.ts';

const orders = Array.from({ length: 12 }, (_, n) => order(n));
const endless = { topic: 'orders', perSecond: 4, record: order };

it.each([
  ['at its rate', {}],
  ['as a preload', { preload: true, count: 50 }],
])('sends a list once %s', async (_, more) => {
  const load = [{ ...endless, record: (n) => orders[n], ...more }];
  const outcome = await run(billing(), { ...small, load });
  expect(outcome).toMatchObject({ ...passes, warned: [] });
  const written = outcome.history.observed.of('produce').filter((one) => one.machine === 'load');
  expect(written.flatMap(({ records }) => records)).toHaveLength(orders.length);
});

describe('under the default faults', () => {
  const gapsOf = async (load) => {
    const { warnings } = await run(billing(), { faults: undefined, load, expect: paid() });
    return warnings.filter(({ rule }) => rule === 'load-exhausted');
  };

  it.each([
    [{ count: 12 }, 'Remove its count'],
    [{ record: (n) => orders[n] }, 'Return an input for every n'],
    [{ count: 12, preload: true }, 'Add a load without preload'],
  ])('a load that ends early is a gap (%#)', async (more, remedy) => {
    expect(await gapsOf([{ ...endless, ...more }])).toMatchObject([
      { subject: 'load.0', class: 'not-checked', message: expect.stringContaining(remedy) },
    ]);
  });

  it.each([false, true])(
    'it is no gap beside a load that goes on (preload: %s)',
    async (preload) => {
      const first = { ...endless, count: 3, preload, record: (n) => order(100_000 + n) };
      expect(await gapsOf([first, endless])).toEqual([]);
    },
  );
});

it('calls id and filter once for each input, although a wait needs them early', async () => {
  const isDue = (n) => n < 5 || n >= 45;
  const calls = { id: [], filter: [] };
  const from = { topic: 'orders', id: (one) => calls.id.push(id(one)) && id(one) };
  const filter = (one) => calls.filter.push(id(one)) && isDue(Number(id(one).slice(1)));
  const outcome = await run(
    billing(({ n }, { commit }) => !isDue(n) && commit().then(() => true)),
    {
      ...small,
      ...script(pause, { ...restart, atMs: 10_000, afterRecovery: true }),
      load: [{ ...small.load[0], count: 60 }],
      phases: { ...base.phases, chaosMs: 70_000 },
      expect: paid({ from, filter }),
    },
  );
  expect(outcome).toMatchObject(passes);
  const [first, second] = outcome.result.faults;
  expect(second.at - first.at).toBeLessThan(40_000);
  for (const all of Object.values(calls)) expect([all.length, new Set(all).size]).toEqual([60, 60]);
});

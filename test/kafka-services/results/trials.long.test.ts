import { expect, it } from 'vitest';
import { aggregate, join, scenario } from '../../../src/index.ts';
import { base, crashAfter, passes, program, run, topics } from '../kit.ts';

const counted = (more = {}) => ({
  expect: [
    aggregate({
      from: 'orders',
      to: 'payments',
      compute: 'count',
      delivery: 'exactly-once',
      ...more,
    }),
  ],
});
const quick = { machine: { catchUpWithinMs: 10_000 } };

/** Its totals outlive a crash, as in a database. */
function counter({ amount = (_n: number): number => 1, delayMs = 0 } = {}) {
  const totals = new Map();
  return program((api) =>
    api.consume({}, async ({ key, n }, commit) => {
      totals.set(key, (totals.get(key) ?? 0) + amount(n));
      const value = String(totals.get(key));
      const sent = api.sleep(delayMs).then(() => api.send('payments', { key, value }));
      if (delayMs === 0) await sent;
      await commit();
    }),
  );
}

it('waits for results that follow the commit', async () => {
  expect(await run(counter({ delayMs: 4_000 }), counted())).toMatchObject({
    ...passes,
    warned: [],
  });
});

it('shows the record that a crash counts twice, which at-least-once allows', async () => {
  const crash = { ...crashAfter('produce'), ...quick };
  const { found, about, steps } = await run(counter(), { ...counted(), ...crash });
  expect(found).toEqual(['aggregate-result overcounted']);
  expect(Number(about.actual)).toBe(Number(about.expected) + 1);
  expect(about.records).toMatch(/counted twice: orders-\d offset \d+$/);
  expect(steps).toEqual(['produce', 'receive', 'killed', 'receive', 'produce']);
  expect(
    await run(counter(), { ...counted({ delivery: 'at-least-once' }), ...crash }),
  ).toMatchObject({
    ...passes,
    warnings: [{ rule: 'recounted-at-least-once', kind: 'allowed', count: 1 }],
  });
});

it('allows no overcount without a redelivery', async () => {
  const { found, about } = await run(counter({ amount: (n) => (n === 5 ? 2 : 1) }), {
    ...counted({ delivery: 'at-least-once' }),
    ...quick,
  });
  expect([found, about.key]).toEqual([['aggregate-result overcounted'], 'a1']);
});

it('finds a record that a join never wrote', async () => {
  const service = program((api) =>
    api.consume({}, async (record, commit) => {
      if (record.n !== 5) await api.send('payments', record);
      await commit();
    }),
  );
  const joined = join({
    left: { stream: 'orders' },
    right: { table: 'users' },
    type: 'left',
    to: 'payments',
    value: (order) => JSON.parse(order!.value),
  });
  expect(
    await run(service, {
      topics: topics('orders', 'payments', 'users'),
      expect: [joined],
      ...quick,
    }),
  ).toMatchObject({
    found: ['join-result missing'],
    about: { key: 'a1', expected: '{"id":"o5"}' },
  });
});

it.each([
  [{ filter: () => false, result: () => null }, /nothing was checked/],
  [
    { compute: { sum: () => undefined } },
    /compute failed for orders-\d offset 0.*expected a number/,
  ],
])('is inconclusive: %#', async (more, reason) => {
  expect(await run(counter(), counted(more))).toMatchObject({
    verdict: 'inconclusive',
    reason: expect.stringMatching(reason),
  });
});

it.each([
  [{ compute: 'sum' }, /expect.0.compute: expected 'count'/],
  [{ to: 'orders' }, /expect.0.to: "orders" is also an input/],
  [{ from: 'typo' }, /"typo" is not one of the topics/],
  [{ emit: 'on-close' }, /expect.0.emit: .*add window/],
  [{ window: { sizeMs: 5, graceMs: 0 } }, /add time/],
  [{ time: () => 0, window: { sizeMs: 5, advanceMs: 6, graceMs: 0 } }, /window.advanceMs/],
])('rejects %j', (more, message) => {
  expect(() =>
    scenario({ ...base, machines: { app: { program: counter() } }, ...counted(more) }),
  ).toThrow(message);
});

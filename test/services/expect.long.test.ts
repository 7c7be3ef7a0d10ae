/** Expectations beyond ids: content, last values, results in stores, earlier records. */
import { describe, expect, it } from 'vitest';
import { aggregate, latest, scenario } from '../../src/index.ts';
import { postgres } from '../../src/postgres.ts';
import { redis } from '../../src/redis.ts';
import { base, billing, id, order, paid, passes, run } from '../kafka-services/kit.ts';
import { fixture } from '../kafka-services/steps-kit.ts';

const phases = { warmUpMs: 0, chaosMs: 1_500, calmMs: 0 };

describe('the value of a flow', () => {
  const value = (input) => ({ id: id(input), cents: 5 });
  const pays = (wrong) =>
    billing(async ({ key, n }, { send, commit }) => {
      await send('payments', {
        key,
        value: JSON.stringify({ cents: n === wrong ? 6 : 5, id: `o${n}` }),
      });
      return commit().then(() => true);
    });

  it('passes the right content, and shows the wrong one', async () => {
    expect(await run(pays(-1), { phases, expect: paid({ value }) })).toMatchObject(passes);
    expect(await run(pays(4), { phases, expect: paid({ value }) })).toMatchObject({
      found: ['flow-content wrong-value'],
      about: { id: 'o4', count: 1, actual: '{"cents":6,"id":"o4"}' },
    });
  });

  it('is read by result', async () => {
    const only = { value: id, result: (output) => ({ value: id(output) }) };
    expect(await run(pays(4), { phases, expect: paid(only) })).toMatchObject(passes);
    const machines = { billing: { program: billing() } };
    expect(() => scenario({ ...base, machines, expect: paid({ result: id }) })).toThrow(
      'expect.0.result',
    );
  });
});

describe('results in a store', () => {
  const record = (n) => ({ key: `k${n % 3}`, value: n === 10 ? null : n });
  const stores = {
    redis: [redis(), { dependency: 'store' }],
    sql: [
      postgres({ init: 'create table last (key text primary key, value int)' }),
      { sql: 'select * from last' },
    ],
    seeded: [
      postgres({
        init: `create table last (key text primary key, value int);
          insert into last values ('k0', 9), ('k2', 11), ('unused', 5)`,
      }),
      { sql: 'select * from last' },
    ],
  };
  const check = (store, mode, expected) =>
    run(null, {
      phases,
      load: [{ topic: 'orders', count: 12, record }],
      machines: {
        store: stores[store][0],
        billing: { entry: fixture('store.mjs'), args: [mode], catchUpWithinMs: 4_000 },
      },
      expect: [expected({ from: 'orders', to: stores[store][1] })],
    });

  it.each(['redis', 'sql'])(
    'latest wants the last value, and nothing after a tombstone: %s',
    async (store) => {
      expect(await check(store, 'last', latest)).toMatchObject(passes);
      expect((await check(store, 'keeps', latest)).about).toMatchObject({
        key: 'k1',
        expected: 'null',
        actual: '7',
      });
    },
  );

  it('counts no result that a table had before the service started', async () => {
    expect((await check('seeded', 'drops', latest)).reason).toContain(
      'had k0 before the services started',
    );
    expect(await check('seeded', 'last', latest)).toMatchObject(passes);
  });

  it('compares an aggregate', async () => {
    const count = (ends) => aggregate({ ...ends, compute: 'count' });
    expect(await check('redis', 'count', count)).toMatchObject(passes);
    expect((await check('redis', 'last', count)).verdict).toBe('fail');
  });
});

it('preloads records before a service starts', async () => {
  const load = [
    { topic: 'orders', preload: true, count: 5, record: (n) => order(1_000 + n) },
    ...base.load,
  ];
  expect(await run(billing(), { phases, load, expect: paid() })).toMatchObject(passes);
  const late = await run(billing(undefined, { autoOffsetReset: 'latest' }), {
    phases,
    load,
    expect: paid(),
  });
  expect(late.about).toMatchObject({ cause: 'reset-to-latest', count: 5 });
  expect(() => scenario({ ...base, load: [{ ...base.load[0], preload: true }] })).toThrow(
    'load.0.preload',
  );
});

/** What old records do to the verdict of a flow between two topics. */
import { describe, expect, it } from 'vitest';
import { aggregate, flow, join, latest } from '../../src/index.ts';
import { billing, id, order, paid, passes, program, run, topics } from '../kafka-services/kit.ts';

const phases = { warmUpMs: 0, chaosMs: 1_500, calmMs: 0 };
const skip = ({ commit }) => commit().then(() => true);
const check = (service, declared, more) =>
  run(service, { phases, expect: paid(declared), machine: { catchUpWithinMs: 2_000 }, ...more });

describe('a record that a service writes before its input', () => {
  /** It writes the orders `numbers` while it handles order 0. */
  const early = (numbers, handle = () => false) =>
    billing(async (record, api) => {
      if (record.n === 0) for (const n of numbers) await api.send('payments', order(n));
      return handle(record, api);
    });
  const losing = early([9], ({ n }, api) => n === 9 && skip(api));

  it('hides no loss, until the scenario accepts that', async () => {
    const { reason, result } = await check(losing);
    expect(reason).toContain('billing wrote o9 to payments before that input was sent');
    expect(await check(losing, {}, { acceptGaps: result.acceptGaps })).toMatchObject(passes);
  });

  it('hides no loss of a second input with its id', async () => {
    let copies = 0;
    const service = early([9], ({ n }, api) => n === 9 && ++copies === 2 && skip(api));
    const record = (n) => order(n === 10 ? 9 : n);
    const load = [{ topic: 'orders', perSecond: 10, record }];
    const declared = { repeatedIds: 'separate', delivery: 'exactly-once' };
    expect((await check(service, declared, { load })).reason).toContain('old-output');
  });

  it('is left out of the order of the later outputs', async () => {
    const swapping = early([9, 13], async (record, api) => {
      if (record.n === 9) return skip(api);
      if (record.n !== 13) return false;
      await api.send('payments', record);
      await api.send('payments', order(9));
      return skip(api);
    });
    const ordered = { order: 'per-key' };
    expect((await check(swapping, ordered)).result.violations).toMatchObject([
      { property: 'flow-order' },
    ]);
    expect(await check(early([13, 9]), ordered)).toMatchObject(passes);
  });

  it('is checked for its content', async () => {
    const wrong = { key: 'a1', value: '{"id":"o9","isWrong":true}' };
    const service = billing(
      async ({ n }, { send }) => void (n === 0 && (await send('payments', wrong))),
    );
    const { found } = await check(service, { value: (one) => ({ id: id(one) }) });
    expect(found).toEqual(['flow-content wrong-value']);
  });

  it('hides no loss in the second service of a chain', async () => {
    const ledger = program(async (api) => {
      await api.send('ledger', order(9));
      await api.consume({ topic: 'payments', groupId: 'ledger' }, async (record, commit) => {
        if (record.n !== 9) await api.send('ledger', record);
        await commit();
      });
    });
    const { reason } = await run(billing(), {
      phases,
      topics: topics('orders', 'payments', 'ledger'),
      machines: { ledger: { program: ledger } },
      expect: [...paid(), flow({ from: 'payments', to: 'ledger', id })],
    });
    expect(reason).toContain('ledger wrote o9 to ledger before that input was sent');
  });

  it('passes no service that replays old records as it starts, and reads no input', async () => {
    const ledger = program(async (api) => {
      for (let n = 0; n < 3; n++) await api.send('ledger', order(n));
    });
    const { reason } = await run(billing(), {
      phases,
      topics: topics('orders', 'payments', 'ledger'),
      load: [{ topic: 'orders', count: 3, record: order }],
      machines: { ledger: { program: ledger, mayIdle: true } },
      expect: [...paid(), flow({ from: 'payments', to: 'ledger', id })],
    });
    expect(reason).toContain('ledger wrote o0 to ledger before that input was sent');
  });

  it('is no old record if its service gets it from an earlier topic', async () => {
    const ledger = billing(undefined, { groupId: 'ledger', topic: 'payments', to: 'ledger' });
    const outcome = await run(billing(), {
      phases,
      topics: topics('orders', 'payments', 'ledger'),
      machines: { ledger: { program: ledger } },
      expect: [
        flow({ from: 'orders', to: 'ledger', id }),
        flow({ from: 'ledger', to: 'payments', id }),
      ],
    });
    expect(outcome).toMatchObject(passes);
  });

  it('is a duplicate', async () => {
    const { result } = await check(early([9]), { delivery: 'exactly-once' });
    expect(result.violations).toMatchObject([
      { property: 'flow-at-most-once', about: { id: 'o9' } },
    ]);
  });
});

describe('a fixture that holds an input with its output', () => {
  const demo = { key: 'demo', value: '{"id":"demo"}' };
  const seed = program(async (api) => {
    for (const topic of ['orders', 'payments']) await api.send(topic, demo);
    api.host.exit(0, 'done');
  });
  const more = { machines: { seed: { program: seed, setUp: true } } };
  const skipsDemo = billing(({ key }, api) => key === 'demo' && skip(api));

  it.each([
    ['any flow', {}],
    ['a filter that rejects it', { filter: (record) => id(record) !== 'demo' }],
    [
      'a value that differs from the fixture',
      { value: (one) => ({ id: id(one) === 'demo' ? 'other' : id(one) }) },
    ],
  ])('fails no correct service, with %s', async (_, declared) => {
    const outcome = await check(skipsDemo, declared, more);
    expect(outcome).toMatchObject(passes);
    expect(outcome.warned).toContain('fixture');
  });

  it('fails no correct service under latest()', async () => {
    const expected = [latest({ from: 'orders', to: 'payments' })];
    expect(await check(skipsDemo, {}, { ...more, expect: expected })).toMatchObject(passes);
  });

  it('makes a further output a duplicate', async () => {
    const { about } = await check(billing(), { delivery: 'exactly-once' }, more);
    expect(about).toMatchObject({ id: 'demo', outputs: 2 });
  });

  it('is inconclusive if the service dead-letters all inputs of the load', async () => {
    const all = { ...more, topics: topics('orders', 'payments', 'dead') };
    const { reason } = await check(billing(undefined, { to: 'dead' }), { deadLetter: 'dead' }, all);
    expect(reason).toContain('payments received no output');
  });
});

describe('a record that a preload has written to the output topic', () => {
  const preloaded = (record) => ({
    load: [
      { topic: 'orders', perSecond: 10, record: order },
      { topic: 'payments', preload: true, count: 1, record: () => record },
    ],
  });
  const losing = billing(({ n }, api) => n === 9 && skip(api));

  it('hides no loss in a flow, and needs no input', async () => {
    const { reason } = await check(losing, {}, preloaded(order(9)));
    expect(reason).toContain('payments had o9 before the services started');
    expect(await check(billing(), {}, preloaded(order(999)))).toMatchObject(passes);
  });

  it('hides no loss in a join, and needs no input', async () => {
    const sides = { left: { stream: 'orders' }, right: { table: 'users' }, type: 'left' };
    const joined = (record) => ({
      ...preloaded(record),
      topics: topics('orders', 'payments', 'users'),
      expect: [join({ ...sides, to: 'payments', value: ({ value }) => JSON.parse(value) })],
    });
    expect((await check(losing, {}, joined(order(9)))).reason).toContain('old-output');
    expect(await check(billing(), {}, joined(order(400)))).toMatchObject(passes);
  });

  it('must be removed by a deletion in a join of tables', async () => {
    const sides = { left: { table: 'orders' }, right: { table: 'users' }, type: 'left' };
    const record = (n) => (n === 3 ? { key: 'a3', value: null } : order(n));
    const { found } = await check(
      billing(({ value }, api) => value === null && skip(api)),
      {},
      {
        load: preloaded(order(3)).load.with(0, { topic: 'orders', count: 4, record }),
        topics: topics('orders', 'payments', 'users'),
        expect: [join({ ...sides, to: 'payments', value: ({ value }) => JSON.parse(value) })],
      },
    );
    expect(found).toEqual(['join-result unexpected']);
  });

  it('may be an earlier window of a key that has inputs', async () => {
    const keyOf = (key, start) => JSON.stringify({ key, start, end: start + 10_000 });
    const counter = billing(async ({ key, n }, api) => {
      await api.send('payments', { key: keyOf(key, 50_000), value: `${(n >> 2) + 1}` });
      return skip(api);
    });
    const window = { sizeMs: 10_000, graceMs: 0 };
    const counts = { from: 'orders', to: 'payments', compute: 'count', time: () => 50_000, window };
    const more = { ...preloaded({ key: keyOf('a0', 0), value: '7' }), expect: [aggregate(counts)] };
    expect(await check(counter, {}, more)).toMatchObject(passes);
  });
});

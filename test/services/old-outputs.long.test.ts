/** What old records do to the verdict of a flow between two topics. */
import { describe, expect, it } from 'vitest';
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

  it('hides no wrong order, and is none itself', async () => {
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
    ['another value', { value: (one) => ({ id: id(one) === 'demo' ? 'other' : id(one) }) }],
  ])('fails no correct service, with %s', async (_, declared) => {
    const outcome = await check(skipsDemo, declared, more);
    expect(outcome).toMatchObject(passes);
    expect(outcome.warned).toContain('fixture');
  });

  it('makes a further output a duplicate', async () => {
    const { about } = await check(billing(), { delivery: 'exactly-once' }, more);
    expect(about).toMatchObject({ id: 'demo', outputs: 2 });
  });

  it('passes no service that dead-letters every other input', async () => {
    const all = { ...more, topics: topics('orders', 'payments', 'dead') };
    const { reason } = await check(billing(undefined, { to: 'dead' }), { deadLetter: 'dead' }, all);
    expect(reason).toContain('payments received no output');
  });
});

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { flow, scenario } from '../../src/index.ts';
import { byId, orderingOf } from '../../src/services/flow/match.ts';
import { signatureOf } from '../../src/trial/search/shrink/signature.ts';
import {
  base,
  billing,
  crashAfter,
  id,
  order,
  paid,
  passes,
  program,
  run,
  script,
  topics,
} from '../kafka-services/kit.ts';
import { cases } from '../seed.ts';

const commitFirst = billing(async (record, { commit, send, sleep }) => {
  await commit();
  await sleep(20);
  await send('payments', record);
  return true;
});
const dropping = (lost, options) =>
  billing(({ n }, { commit }) => n === lost && commit().then(() => true), options);
const also = (topic, change = (record) => record) =>
  billing(async (record, { send }) => void (await send(topic, change(record))));

describe('delivery', () => {
  it('at-least-once allows a duplicate, and counts it', async () => {
    const outcome = await run(billing(), {
      ...crashAfter('produce'),
      expect: paid({ order: 'per-key' }),
    });
    expect(outcome).toMatchObject({ ...passes, warned: ['duplicate-at-least-once'] });
  });

  it.each(['exactly-once', 'at-most-once'])('%s fails that duplicate', async (delivery) => {
    const outcome = await run(billing(), { ...crashAfter('produce'), expect: paid({ delivery }) });
    expect(outcome.found).toEqual(['flow-at-most-once redelivered']);
    expect(outcome.steps).toEqual([
      'produce',
      'receive',
      'produce',
      'killed',
      'receive',
      'produce',
    ]);
  });

  it('follows a lost record from its write to the resumed consumer', async () => {
    const outcome = await run(commitFirst, { ...crashAfter('offset-commit'), expect: paid() });
    expect(outcome.found).toEqual(['flow-at-least-once dropped']);
    expect(outcome.steps).toEqual([
      'produce',
      'receive',
      'commit',
      'killed',
      'resume',
      'no-output',
    ]);
  });

  it('at-most-once allows that loss, and counts it', async () => {
    const outcome = await run(commitFirst, {
      ...crashAfter('offset-commit'),
      expect: paid({ delivery: 'at-most-once' }),
    });
    expect(outcome).toMatchObject({ ...passes, warned: ['lost-at-most-once'] });
  });

  it('puts only a proven cause into the signature of a loss', async () => {
    const given = { ...crashAfter('offset-commit'), expect: paid() };
    const latest = billing((record, { send }) => send('payments', record), {
      autoOffsetReset: 'latest',
    });
    const shapeOf = async (service, more) =>
      signatureOf((await run(service, more)).result.violations[0]).shape;
    const shapes = [
      await shapeOf(commitFirst, given),
      await shapeOf(dropping(5), given),
      await shapeOf(latest, { ...given, ...script({ kind: 'crash', target: 'billing' }) }),
    ];
    expect(shapes).toEqual(['billing: dropped', 'billing: dropped', 'billing: reset-to-latest']);
  });

  it('waits for an output that comes long after its commit', async () => {
    const later = billing(async (record, { commit, send, sleep }) => {
      void sleep(15_000).then(() => send('payments', record));
      return commit().then(() => true);
    });
    expect(await run(later, { expect: paid() })).toMatchObject(passes);
  });

  it('starts the load only when a consumer of the latest offset listens', async () => {
    expect(
      await run(billing(undefined, { autoOffsetReset: 'latest' }), { expect: paid() }),
    ).toMatchObject(passes);
  });

  it('takes inputs with one id as one record, or as separate ones', async () => {
    const load = [{ topic: 'orders', record: (n) => order(n >> 1) }];
    const under = (repeatedIds) =>
      run(billing(), { load, expect: paid({ delivery: 'exactly-once', repeatedIds }) });
    expect((await under(undefined)).found).toEqual(['flow-at-most-once repeated-input']);
    expect(await under('separate')).toMatchObject(passes);
  });
});

describe('order', () => {
  it('fails outputs that overtake each other', async () => {
    const racing = billing(async (record, { commit, send, sleep }) => {
      void sleep(record.n === 8 ? 2_000 : 0).then(() => send('payments', record));
      return commit().then(() => true);
    });
    const outcome = await run(racing, { expect: paid({ order: 'per-key' }) });
    expect(outcome).toMatchObject({
      found: ['flow-order concurrent'],
      about: { id: 'o8', lane: 'key a0' },
    });
    expect(await run(racing, { expect: paid() })).toMatchObject(passes);
  });

  const item = (n, sequence, offset) => ({
    ids: [`o${n}`],
    record: { key: `a${n % 3}`, offset },
    origin: { atUs: offset },
    logged: {},
    sequence,
    end: { name: sequence },
  });
  const inversions = (rule, outputs) => {
    const inputs = Array.from({ length: 12 }, (_, n) => item(n, 'in', n));
    return orderingOf(
      { order: rule },
      byId(inputs),
      byId(outputs.map((n, at) => item(n, 'out', at))),
    ).inversions;
  };

  it('is kept exactly if the first outputs of each lane rise', async () => {
    const rises = (list) => list.every((n, at) => at === 0 || list[at - 1] < n);
    const outputs = fc.array(fc.integer({ min: 0, max: 11 }), { maxLength: 6 });
    const holds = fc.property(outputs, (all) => {
      const firsts = [...new Set(all)];
      expect(inversions('per-partition', all).length === 0).toBe(rises(firsts));
      const byKey = [0, 1, 2].every((key) => rises(firsts.filter((n) => n % 3 === key)));
      expect(inversions('per-key', all).length === 0).toBe(byKey);
    });
    await fc.assert(holds, { numRuns: cases(500) });
  });

  it('is inconclusive if no two inputs share a key', async () => {
    const load = [{ topic: 'orders', record: (n) => ({ ...order(n), key: `k${n}` }) }];
    const { reason } = await run(billing(), { load, expect: paid({ order: 'per-key' }) });
    expect(reason).toContain('no two inputs share a key');
  });
});

describe('the shape of a flow', () => {
  const three = { topics: topics('orders', 'payments', 'third') };

  it('fails an output without an input', async () => {
    const inventing = also('payments', (record) => (record.n === 3 ? order(9_999) : record));
    expect((await run(inventing, { expect: paid() })).found).toEqual([
      'flow-output-has-input no-input',
    ]);
  });

  it('requires no output for a filtered input, and allows none', async () => {
    const expected = paid({ filter: (record) => id(record) !== 'o5' });
    expect(await run(dropping(5), { expect: expected })).toMatchObject(passes);
    expect((await run(billing(), { expect: expected })).found).toEqual([
      'flow-output-has-input filtered-input',
    ]);
  });

  it('requires every destination, or any of some', async () => {
    const both = { ...three, expect: paid({ to: ['payments', 'third'] }) };
    expect(await run(also('third'), both)).toMatchObject(passes);
    const routing = billing(
      async (record, { send, commit }) =>
        record.n % 2 === 0 &&
        send('third', record)
          .then(() => commit())
          .then(() => true),
    );
    expect((await run(routing, both)).verdict).toBe('fail');
    expect(
      await run(routing, { ...three, expect: paid({ to: { anyOf: ['payments', 'third'] } }) }),
    ).toMatchObject(passes);
    const dead = await run(routing, {
      ...three,
      expect: paid({ deadLetter: 'third', delivery: 'exactly-once' }),
    });
    expect(dead).toMatchObject({ ...passes, warned: ['dead-lettered'] });
  });

  it('lets one input have several outputs', async () => {
    const from = { topic: 'orders', id: (record) => [id(record), `${id(record)}-tax`] };
    const taxing = also('payments', ({ key, n }) => ({
      key,
      value: JSON.stringify({ id: `o${n}-tax` }),
    }));
    expect(await run(taxing, { expect: paid({ from }) })).toMatchObject(passes);
    expect((await run(billing(), { expect: paid({ from }) })).about.id).toBe('o0-tax');
  });

  it('blames the service of a chain that lost the record', async () => {
    const chain = (first, second) => {
      const receipts = {
        program: dropping(second, { topic: 'payments', groupId: 'receipts', to: 'third' }),
        catchUpWithinMs: 20_000,
      };
      return run(dropping(first), {
        ...three,
        machines: { receipts },
        expect: paid({ to: 'third' }),
      });
    };
    expect(await chain(-1, -1)).toMatchObject(passes);
    expect((await chain(5, -1)).about).toMatchObject({ service: 'billing', id: 'o5' });
    expect((await chain(-1, 6)).about).toMatchObject({ service: 'receipts', id: 'o6' });
  });

  it('ends at facts that a service reports', async () => {
    const reporting = (lost) =>
      billing(({ n }, { told }) => void (n !== lost && told.report('paid', { id: `o${n}` })));
    const expected = paid({ to: { report: 'paid' }, order: 'per-key' });
    expect(await run(reporting(-1), { expect: expected })).toMatchObject(passes);
    expect((await run(reporting(5), { expect: expected })).about).toMatchObject({
      id: 'o5',
      to: 'report "paid"',
    });
  });

  it('keeps the outputs that compaction has removed', async () => {
    const configs = {
      'cleanup.policy': 'compact',
      'segment.ms': '500',
      'min.cleanable.dirty.ratio': '0.01',
    };
    const compacted = [...topics('orders'), { name: 'payments', partitions: 1, configs }];
    const phases = { warmUpMs: 0, chaosMs: 40_000, calmMs: 0 };
    const outcome = await run(billing(), {
      topics: compacted,
      phases,
      expect: paid({ delivery: 'exactly-once' }),
    });
    expect(outcome).toMatchObject(passes);
    const count = (name) => outcome.history.records.filter(({ topic }) => topic === name).length;
    expect(count('payments')).toBeLessThan(count('orders'));
  });

  describe('the excuse input-after-cutoff', () => {
    const shop = {
      program: program(async ({ send, sleep }) => {
        for (let n = 0; ; n++) await send('orders', order(n)).then(() => sleep(100));
      }),
    };
    const slowToStop = {
      ...shop,
      program: (host, told) => ({
        ...shop.program(host, told),
        stop: () => host.timers.after(2_000_000, () => host.exit(0, '')),
      }),
    };
    const given = { load: [], machines: { shop: slowToStop }, expect: paid() };

    it('covers what a producer writes while the services stop', async () => {
      expect(await run(billing(), given)).toMatchObject({
        ...passes,
        warned: ['input-after-cutoff'],
      });
    });

    it('does not cover its earlier records', async () => {
      expect(
        (
          await run(dropping(30), {
            ...given,
            machines: { shop: { ...slowToStop, catchUpWithinMs: 5_000 } },
          })
        ).about,
      ).toMatchObject({ id: 'o30', count: 1 });
    });
  });
});

describe('a flow that cannot be checked', () => {
  const reasonOf = async (more, service = billing()) => {
    const outcome = await run(service, {
      topics: topics('orders', 'payments', 'third'),
      expect: paid(more),
    });
    expect(outcome.verdict).toBe('inconclusive');
    return outcome.reason;
  };

  it('says that it had no input', async () => {
    expect(await reasonOf({ from: 'third', to: { topic: 'payments', id: () => null } })).toContain(
      'third had no input',
    );
  });

  it('says that at-most-once had no output', async () => {
    expect(await reasonOf({ to: 'third', delivery: 'at-most-once' })).toContain(
      'third received no output',
    );
  });

  it('names the record for which a callback throws or returns nothing', async () => {
    const throwing = (record) => (id(record) === 'o4' ? JSON.parse('x') : id(record));
    expect(await reasonOf({ id: throwing })).toMatch(
      /id threw SyntaxError.* for orders-\d offset \d, written by load \(key "a0", value \{"id":"o4"\}\)/,
    );
    expect(await reasonOf({ id: (record) => record.idd })).toMatch(
      /id returned undefined for orders-0 offset 0/,
    );
  });

  it.each([
    [{ to: 'paymnts' }, 'expect.0: "paymnts" is not one of the topics (orders, payments)'],
    [{ to: 'orders' }, '"orders" is both input and output'],
    [{ delivery: 'once' }, 'expect.0.delivery'],
    [{ id: 'id' }, 'expect.0.id: expected a function'],
    [{ to: { http: 'bank' } }, 'expect.0.to'],
    [{ to: { http: 'http://billing:8080', respond: () => ({}) } }, 'cannot run on "billing"'],
  ])('is rejected for %o', (wrong, message) => {
    const machines = { billing: { program: billing() } };
    const expected = [flow({ from: 'orders', to: 'payments', id, ...wrong })];
    expect(() => scenario({ ...base, machines, expect: expected })).toThrow(message);
  });
});

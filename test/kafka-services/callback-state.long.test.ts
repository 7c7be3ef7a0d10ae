/** A wait for a recovery calls a flow's callbacks early, which must not change a verdict. */

import { describe, expect, it } from 'vitest';
import { flow } from '../../src/index.ts';
import { base, billing, id, order, paid, passes, run, script } from './kit.ts';
import { pause, restart, small } from './recovery-kit.ts';

const numberOf = (record) => Number(id(record).slice(1));
const skipping = (skips) => billing(({ n }, { commit }) => skips(n) && commit().then(() => true));

/** `onInput` gets the number of each input. The wait for a recovery begins near input 7. */
const trial = (service, flows, onInput = () => {}) =>
  run(service, {
    ...small,
    ...script(pause, { ...restart, atMs: 10_000, afterRecovery: true }),
    topics: small.topics.map((one) => ({ ...one, partitions: 1 })),
    load: [{ topic: 'orders', perSecond: 1, count: 60, record: (n) => onInput(n) ?? order(n) }],
    phases: { ...base.phases, chaosMs: 70_000 },
    expect: flows,
  });

it('calls a filter once for each record if outputs soon follow each fault', async () => {
  const asked = [];
  const filter = (record) => asked.push(id(record)) && numberOf(record) % 3 > 0;
  const outcome = await trial(
    skipping((n) => n % 3 === 0),
    paid({ filter }),
  );
  expect(outcome).toMatchObject(passes);
  expect([asked.length, new Set(asked).size]).toEqual([60, 60]);
});

describe('if a filter rejects all inputs for a long time after a fault', () => {
  const isRejected = (n) => n >= 5 && n < 45;
  /** The service skips the rejected inputs, and those that `skips` names. */
  const filtered = (skips, accepts, onInput) =>
    trial(
      skipping((n) => isRejected(n) || skips(n)),
      paid({ filter: (one) => !isRejected(numberOf(one)) && accepts(numberOf(one)) }),
      onInput,
    );

  it('the next fault does not wait for an accepted input', async () => {
    const { verdict, result, warned } = await filtered(
      () => false,
      () => true,
    );
    expect([verdict, warned.includes('callback-changed')]).toEqual(['pass', false]);
    expect(result.faults[1].at - result.faults[0].at).toBeLessThan(35_000);
  });

  it.each([
    ['pays an order that is cancelled later', true, false, 'flow-output-has-input'],
    ['skips an order that is cancelled later', true, true, undefined],
    ['skips an order that is approved later', false, true, 'flow-at-least-once'],
    ['pays an order that is approved later', false, false, undefined],
  ])('the later answer judges a service that %s', async (_, isDueFirst, skips, property) => {
    let isDue = isDueFirst;
    const { result, warned } = await filtered(
      (n) => n === 3 && skips,
      (n) => n !== 3 || isDue,
      (n) => {
        if (n === 55) isDue = !isDueFirst;
      },
    );
    expect(result.violations.map((one) => one.property)).toEqual(property ? [property] : []);
    expect(warned).toContain('callback-changed');
  });

  it.each([
    ['fails if it loses', true, ['o0']],
    ['passes if it pays', false, []],
  ])('a service %s a first order that is approved later', async (_, loses, ids) => {
    let isApproved = false;
    const { result } = await filtered(
      (n) => n === 0 && loses,
      (n) => n > 0 || isApproved,
      (n) => {
        if (n === 55) isApproved = true;
      },
    );
    expect(result.violations.map(({ about }) => about.id)).toEqual(ids);
  });

  const once = (seen, n) => !seen.has(n) && Boolean(seen.add(n));
  /** Orders 1 and 2 have one value, and so have the first and the last order. */
  const changes = (n, state) => {
    const [last, value] = [state.last, { 2: 1, 59: 0 }[n] ?? n];
    state.last = value;
    return value !== last;
  };
  it.each([
    ['accepts each record once', () => false, (n, state) => once(state.seen, n)],
    ['skips its first record', (n) => n === 0, (_, state) => state.calls++ > 0],
    ['accepts its first three records', (n) => n > 2, (_, state) => state.calls++ < 3],
    ['skips every third call', (n) => (n < 5 ? n : n - 40) % 3 === 2, (_, s) => s.calls++ % 3 < 2],
    ['skips every other call', (n) => (n < 5 ? n : n - 40) % 2 === 0, (_, s) => s.calls++ % 2 > 0],
    [
      'skips its first record and order 3',
      (n) => n === 0 || n === 3,
      (n, s) => s.calls++ && n !== 3,
    ],
    ['accepts each change of a value', (n) => n === 2, changes],
    ['accepts order 4 always, and others once', () => false, (n, s) => n === 4 || once(s.seen, n)],
  ])('the first answers count for a filter that %s', async (_, skips, accepts) => {
    const losing = (lost, state = { seen: new Set(), calls: 0 }) =>
      filtered(
        (n) => n === lost || skips(n),
        (n) => accepts(n, state),
      );
    expect(await losing(-1)).toMatchObject(passes);
    expect((await losing(1)).verdict).toBe('fail');
  });
});

it('keeps the first answers of a partly stateful filter if the load ends during the wait', async () => {
  const losing = (lost, seen = new Set()) =>
    run(
      skipping((n) => n >= 5 || n === lost),
      {
        ...small,
        ...script(pause, { ...restart, atMs: 10_000, afterRecovery: true }),
        load: [{ ...small.load[0], count: 12, record: (n) => ({ ...order(n), key: 'a' }) }],
        phases: { ...base.phases, chaosMs: 40_000 },
        expect: paid({
          filter: (one) =>
            numberOf(one) === 4 || (numberOf(one) < 5 && !seen.has(id(one)) && seen.add(id(one))),
        }),
      },
    );
  const correct = await losing(-1);
  expect([correct.verdict, correct.warned.includes('callback-changed')]).toEqual(['pass', true]);
  expect((await losing(1)).about.id).toBe('o1');
});

describe.each([2, 4])('under the default faults of seed %i, a correct service passes', (seed) => {
  const withFilter = (accepts, record, filter) =>
    run(
      skipping((n) => !accepts(n)),
      {
        ...small,
        seed,
        faults: undefined,
        phases: undefined,
        load: [{ topic: 'orders', perSecond: 4, record }],
        expect: paid({ filter }),
      },
    );

  it('if its filter accepts each change of a status', async () => {
    const [last, statusOf] = [new Map(), (n) => (n < 4 ? 'new' : Math.floor(n / 120))];
    const filter = (one) => {
      const before = last.get(one.key);
      return last.set(one.key, statusOf(numberOf(one))).get(one.key) !== before;
    };
    const changes = (n) => n < 4 || statusOf(n) !== statusOf(n - 4);
    expect(await withFilter(changes, order, filter)).toMatchObject(passes);
  });

  it.each([0, 1])('if its filter accepts call %i of every 20 for a key', async (nth) => {
    const counts = new Map();
    const filter = ({ key }) => counts.set(key, (counts.get(key) ?? -1) + 1).get(key) % 20 === nth;
    const record = (n) => (n === 0 ? counts.clear() : undefined) ?? order(n);
    const isSampled = (n) => Math.floor(n / 4) % 20 === nth;
    expect(await withFilter(isSampled, record, filter)).toMatchObject(passes);
  });
});

describe('the wait for an input that a selective filter accepts', () => {
  const selective = (faults, chaosMs) =>
    run(
      skipping((n) => n % 200 !== 1),
      {
        ...small,
        ...script(...faults),
        machine: { catchUpWithinMs: 5_000 },
        phases: { ...base.phases, chaosMs },
        expect: paid({ filter: (one) => numberOf(one) % 200 === 1 }),
      },
    );

  it('does not delay a scripted fault', async () => {
    const { result } = await selective([pause, restart], 125_000);
    expect(Math.round(result.faults[1].at - result.faults[0].at)).toBe(restart.atMs - pause.atMs);
  });

  it('happens only once in a trial, and is no slow recovery', async () => {
    const crash = { kind: 'crash', target: 'billing', atMs: 4_000, durationMs: 8_000 };
    const later = [13_000, 17_000].map((atMs) => ({ ...pause, atMs, afterRecovery: true }));
    const { result, warned } = await selective([crash, ...later], 25_000);
    expect(result.faults[2].at - result.faults[1].at).toBeLessThan(10_000);
    expect([result.verdict, warned.includes('slow-recovery')]).toEqual(['pass', false]);
  });
});

describe('the id of an input', () => {
  const withId = (ofInput) => [
    flow({ from: { topic: 'orders', id: ofInput }, to: 'payments', id }),
  ];

  it.each([
    ['is withdrawn later, so its output is wrong', true, false, 'flow-output-has-input'],
    ['is withdrawn later, so it needs no output', true, true, undefined],
    ['is known only later, so it needs an output', false, true, 'flow-at-least-once'],
  ])('%s', async (_, hasIdFirst, skips, property) => {
    let hasId = hasIdFirst;
    const { result } = await trial(
      skipping((n) => n === 3 && skips),
      withId((one) => (numberOf(one) !== 3 || hasId ? id(one) : null)),
      (n) => {
        if (n === 55) hasId = !hasIdFirst;
      },
    );
    expect(result.violations.map((one) => one.property)).toEqual(property ? [property] : []);
  });

  it.each([
    ['the first order', (n) => n === 0],
    ['the first three orders', (n) => n < 3],
    ['every order', () => true],
  ])('is known only later for %s, so the loss of the first one fails', async (_, isLate) => {
    const losing = (lost, isKnown = false) =>
      trial(
        skipping((n) => n === lost),
        withId((one) => (isKnown || !isLate(numberOf(one)) ? id(one) : null)),
        (n) => {
          if (n === 55) isKnown = true;
        },
      );
    expect(await losing(-1)).toMatchObject(passes);
    expect((await losing(0)).about).toMatchObject({ id: 'o0', count: 1 });
  });

  it.each([
    ['is the number of the call', (_, state) => `o${state.calls++}`, -1],
    ['is null at the first call', (one, state) => (state.calls++ > 0 ? id(one) : null), 0],
    ['counts the records after a header', (one, s) => (numberOf(one) ? `o${++s.calls}` : null), 0],
    [
      'is null for a repeat',
      (one, { seen }) => (seen.has(id(one)) ? null : seen.add(id(one)) && id(one)),
      -1,
    ],
  ])('keeps its first answer and gives a gap if it %s', async (_, ofInput, skipped) => {
    const losing = (lost, state = { seen: new Set(), calls: 0 }) =>
      trial(
        skipping((n) => n === skipped || n === lost),
        withId((one) => ofInput(one, state)),
      );
    const { verdict, warned } = await losing(-1);
    expect([verdict, warned.includes('callback-changed')]).toEqual(['pass', true]);
    expect((await losing(2)).about.id).toBe('o2');
  });
});

import { describe, expect, it } from 'vitest';
import { causeOf } from '../../src/kafka-services/steps.ts';
import { describeFailure } from '../../src/report/terminal.ts';
import { mentions } from '../../src/services/effects/table/words.ts';
import { briefError } from '../../src/services/story/brief.ts';
import {
  billing,
  crashAfter,
  order,
  paid,
  program,
  run,
  script,
  topics,
} from '../kafka-services/kit.ts';

/** orders -> billing -> checked -> last -> payments. */
const chain = (first, second, more = {}, flow = {}) =>
  run(billing(first, { to: 'checked' }), {
    topics: topics('orders', 'checked', 'payments'),
    machines: {
      last: {
        program: billing(second, { topic: 'checked', groupId: 'last' }),
        catchUpWithinMs: 20_000,
      },
    },
    expect: paid({ delivery: 'exactly-once', order: 'per-key', ...flow }),
    ...more,
  });
const correct = () => false;
const delays =
  (topic) =>
  (record, { sleep, send }) =>
    record.n === 4 && !void sleep(2_000).then(() => send(topic, record));
const repeats =
  (topic) =>
  async (record, { send }) =>
    void (record.n === 4 && (await send(topic, record)));
const drops = ({ n }) => n === 4;
const commitsFirst =
  (topic, lost) =>
  async (record, { commit, sleep, send }) => {
    await commit();
    await sleep(20);
    if (record.n !== lost) await send(topic, record);
    return true;
  };

describe('in a chain of two services', () => {
  it.each([
    ['billing', 'concurrent', delays('checked'), correct],
    ['last', 'concurrent', correct, delays('payments')],
    ['billing', 'sent-twice', repeats('checked'), correct],
    ['last', 'sent-twice', correct, repeats('payments')],
    ['billing', 'dropped', drops, correct],
    ['last', 'dropped', correct, drops],
  ])('blames %s for %s', async (service, cause, first, second) => {
    const { about, result } = await chain(first, second);
    expect(about).toMatchObject({ service, cause, id: 'o4' });
    if (cause !== 'dropped') expect(causeOf(result.violations[0].evidence).machine).toBe(service);
  });

  it('does not take a slow second service for an early commit of the first', async () => {
    const slow = (_, { sleep }) => sleep(30);
    const pause = script({ kind: 'pause', target: 'billing', atMs: 0, durationMs: 3_000 });
    const { about } = await chain(({ n }) => n === 30, slow, pause);
    expect(about).toMatchObject({
      service: 'billing',
      cause: expect.not.stringContaining('commit'),
    });
  });

  it('shows the crash after an early commit of the second', async () => {
    const crash = script({
      kind: 'crash',
      target: 'last',
      when: { event: 'offset-commit-response', of: 'last' },
    });
    const { about, steps } = await chain(correct, commitsFirst('payments'), crash);
    expect([about.service, steps.includes('killed')]).toEqual(['last', true]);
  });

  it('blames the service that sends one record by another path', async () => {
    const direct = (record, { send, commit }) =>
      record.n !== 4 &&
      send('payments', record)
        .then(() => commit())
        .then(() => true);
    const { about } = await chain(direct, (_, { sleep }) => sleep(2_000));
    expect(about).toMatchObject({ service: 'billing', cause: 'different-paths' });
  });

  it('blames the service that spreads a key over partitions', async () => {
    const spreads = (record, { send, commit }) =>
      send('checked', { ...record, key: `k${record.n}` })
        .then(() => commit())
        .then(() => true);
    const { about } = await chain(spreads, ({ n }, { sleep }) => n === 4 && sleep(3_000));
    expect(about).toMatchObject({ service: 'billing', cause: 'different-partitions' });
  });
});

it('shows a fault only if the fault came before the next output', async () => {
  const late = await run(billing(commitsFirst('payments', 4)), {
    ...script({ kind: 'pause', target: 'billing', atMs: 4_000 }),
    expect: paid(),
  });
  expect([late.about.cause, late.steps]).toEqual([
    'dropped',
    ['produce', 'receive', 'commit', 'no-output'],
  ]);
  const hit = await run(billing(commitsFirst('payments')), {
    ...crashAfter('offset-commit'),
    expect: paid(),
  });
  expect(hit.steps).toContain('killed');
});

it('shows the SIGTERM after which a record was skipped', async () => {
  const skipping = program((api) => {
    let isStopping = false;
    api.onStop = () => {
      isStopping = true;
      void api.sleep(1_000).then(() => api.host.exit(0, 'stopped'));
    };
    return api.consume({}, async (record, commit) => {
      if (!isStopping) await api.send('payments', record);
      await commit();
    });
  });
  const restart = script({ kind: 'restart', target: 'billing', durationMs: 2_000 });
  expect((await run(skipping, { ...restart, expect: paid() })).steps).toContain('sigterm');
});

it('leaves out a crash without which the same record is lost', async () => {
  const load = [{ topic: 'orders', count: 1, record: () => order(4) }];
  const skips = billing((_, { commit }) => commit().then(() => true));
  const { steps, result } = await run(skips, {
    load,
    expect: paid(),
    ...script({ kind: 'crash', target: 'billing' }),
  });
  expect([result.faults[0].tookEffect, steps.includes('killed')]).toEqual([true, false]);
});

describe('the settings that brokers see', () => {
  it('names a shared group, and not two groups', async () => {
    const audit = (groupId) => ({
      program: billing((_, { commit }) => commit().then(() => true), { groupId }),
      catchUpWithinMs: 20_000,
    });
    const shared = await run(billing(), { machines: { audit: audit('billing') }, expect: paid() });
    expect(shared.about).toMatchObject({ service: 'billing', cause: 'shared-group' });
    const apart = await run(
      billing((record, { commit }) => drops(record) && commit().then(() => true)),
      { machines: { audit: audit('audit') }, expect: paid() },
    );
    expect(apart.about).toMatchObject({ service: 'billing', cause: 'dropped' });
  });

  it('names two groups or two services as the cause of a duplicate', async () => {
    const strict = paid({ delivery: 'exactly-once' });
    const last = { program: billing(correct, { groupId: 'last' }), catchUpWithinMs: 20_000 };
    expect((await run(billing(), { machines: { last }, expect: strict })).about.cause).toBe(
      'two-services',
    );
    let starts = 0;
    const renamed = (host, told) => billing(correct, { groupId: `g${starts++ % 2}` })(host, told);
    const { about } = await run(renamed, {
      ...script({ kind: 'crash', target: 'billing' }),
      expect: strict,
    });
    expect(about.cause).toBe('two-groups');
  });
});

describe('the hooks of a custom end', () => {
  const withSource = (source) => {
    const origin = { machine: 'billing', incarnation: 1, atUs: 1 };
    const entries = [{ origin, record: { value: '{"id":"x1"}' } }];
    const create = async () => ({
      program: () => ({ stop() {} }),
      isReady: () => true,
      end: () => ({ entries: () => entries, ...source }),
    });
    const dependency = { kind: 'own', standIn: '', packages: [], env: () => ({}), create };
    return run(billing(), {
      machines: { own: { dependency } },
      expect: paid({ from: { dependency: 'own' }, sharedOutput: true }),
    });
  };

  it('cannot change the verdict by throwing', async () => {
    const outcome = await withSource({ tell: () => JSON.parse('') });
    expect(outcome).toMatchObject({
      verdict: 'fail',
      found: ['flow-at-least-once lost-on-the-way'],
    });
    expect(outcome.warned).toContain('story-failed');
  });

  it('can give a cause of their own', async () => {
    const { result } = await withSource({ causeOfLoss: 'never-mailed' });
    expect(describeFailure(result, '')).toContain('produced no output for it: never-mailed\n');
  });
});

it('matches an id only as a whole', () => {
  expect(
    ['a order-1', 'order-1-2', 'order-12', 'seen:order-1.', 'pre-order-1'].map((text) =>
      mentions(text, 'order-1'),
    ),
  ).toEqual([true, false, false, true, false]);
});

it('keeps the last line of a long error', () => {
  const error = `PrismaError: \nInvalid invocation in\n${'  12 code\n'.repeat(40)}Unique constraint failed\n    at f`;
  expect(briefError(error)).toMatch(/^PrismaError: Invalid .*… Unique constraint failed$/);
});

import { describe, expect, it } from 'vitest';
import { causeOf } from '../../src/kafka-suite/history/steps.ts';
import {
  billing,
  crashAfter,
  paid,
  program,
  run,
  script,
  topics,
} from '../kafka-suite/services/kit.ts';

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

  it('finds an early commit of the second', async () => {
    const crash = script({
      kind: 'crash',
      target: 'last',
      when: { seen: 'commit-answered', of: 'last' },
    });
    const { about } = await chain(correct, commitsFirst('payments'), crash);
    expect(about).toMatchObject({ service: 'last', cause: 'commit-before-output' });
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

it('names an early commit and a fault only if the fault came before the next output', async () => {
  const late = await run(billing(commitsFirst('payments', 4)), {
    ...script({ kind: 'pause', target: 'billing', atMs: 4_000 }),
    expect: paid(),
  });
  expect([late.about.cause, late.steps]).toEqual([
    'dropped',
    ['produce', 'receive', 'commit', 'no-output'],
  ]);
  const hit = await run(billing(commitsFirst('payments')), {
    ...crashAfter('commit'),
    expect: paid(),
  });
  expect(hit.about.cause).toBe('commit-before-output');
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

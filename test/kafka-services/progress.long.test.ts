import { describe, expect, it } from 'vitest';
import { growthOf } from '../../src/kafka-services/checks/lag.ts';
import { breaksHabit } from '../../src/kafka-services/checks/uncommitted.ts';
import { billing, crashAfter, order, paid, passes, program, run, script, topics } from './kit.ts';

describe('service-makes-progress', () => {
  it('names the offset of a handler that never returns', async () => {
    const outcome = await run(
      billing(({ n }, { never }) => n === 9 && never()),
      { expect: paid() },
    );
    expect(outcome.found).toEqual(['service-makes-progress stopped-reading']);
    const { partition, offset } = outcome.about;
    const stuck = outcome.history.records.find(
      (one) => `${one.topic}-${one.partition}` === partition && one.offset === offset,
    );
    expect(stuck.value).toBe(order(9).value);
  });

  it('counts the deliveries of a poison record', async () => {
    const retrying = billing(async ({ n, partition, offset }, { consumer, sleep }) => {
      if (n !== 9) return false;
      await sleep(500);
      consumer.seek('orders', partition, offset);
      return true;
    });
    const { found, about } = await run(retrying);
    expect(found).toEqual(['service-makes-progress redelivered']);
    expect(about.deliveries).toBeGreaterThan(50);
  });

  it('fails a consumer that leaves its group and lives on', async () => {
    const { found } = await run(billing(({ n }) => n === 9 && 'stop'));
    expect(found).toEqual(['service-makes-progress left-group']);
  });

  it('fails a consumer that pauses one partition', async () => {
    const pausing = billing(({ n, partition }, { consumer }) => {
      if (n === 9) consumer.pause([{ topic: 'orders', partition }]);
    });
    expect((await run(pausing)).found).toEqual(['service-makes-progress stopped-reading']);
  });

  it('fails a service that does not rejoin after a restart', async () => {
    let starts = 0;
    const once = (host, told) =>
      starts++ === 0 ? billing()(host, told) : { stop: () => host.exit(0, '') };
    expect((await run(once, crashAfter('offset-commit'))).found[0]).toMatch(
      /^service-makes-progress/,
    );
  });

  it('sees a stuck handler behind a client that keeps fetching', async () => {
    const buffering = billing(({ n }) => n > 20);
    expect((await run(buffering)).found).toEqual(['service-makes-progress stopped-reading']);
  });

  it.each([
    ['never', () => false],
    ['every 20 records', (offset) => offset % 20 === 19],
  ])('passes a consumer that commits %s', async (_, commits) => {
    const lazy = billing(async (record, { send, commit }) => {
      await send('payments', record);
      if (commits(record.offset)) await commit();
      return true;
    });
    expect(await run(lazy, { expect: paid() })).toMatchObject(passes);
  });

  it.each([
    ['fails', false, ['service-makes-progress not-committed']],
    ['passes if it commits at close', true, []],
  ])('a consumer whose commits stop %s', async (_, commitsAtClose, found) => {
    const forgetful = billing(async (record, { api, host, send, commit }) => {
      await send('payments', record);
      if (record.n < 3) await commit();
      if (commitsAtClose) api.onStop = () => commit().then(() => host.exit(0, 'stopped'));
      return true;
    });
    const outcome = await run(forgetful, {
      topics: ['orders', 'payments'].map((name) => ({ name, partitions: 1 })),
      load: [{ topic: 'orders', perSecond: 0.2, count: 10, record: order }],
      phases: { warmUpMs: 0, chaosMs: 90_000, calmMs: 0 },
      expect: paid(),
    });
    expect(outcome.found).toEqual(found);
  });

  it('does not mistake commits at a threshold or on a timer for stopped commits', () => {
    const habit = (commits, open) => ({
      startUs: 0,
      commits: commits.map(([atUs, offset]) => ({ atUs, offset })),
      openUs: open,
    });
    const each = [
      [1, 1],
      [2, 2],
    ];
    expect(breaksHabit([habit(each, [3, 4, 5])])).toBe(true);
    expect(breaksHabit([habit(each, [2, 9])])).toBe(false);
    expect(breaksHabit([habit([[1, 5]], [2, 9, 20, 50])])).toBe(false);
    expect(breaksHabit([habit([[60, 1]], [61, 70, 80, 119])])).toBe(false);
    expect(breaksHabit([habit([[1, 1]], [2, 9, 20]), habit([[1, 4]], [])])).toBe(false);
  });

  it('does not wait for the random group of an earlier process', async () => {
    let starts = 0;
    const random = (host, told) => billing(undefined, { groupId: `g${starts++}` })(host, told);
    expect(await run(random, crashAfter('offset-commit'))).toMatchObject({
      ...passes,
      warned: ['group-replaced', 'loss-not-checked'],
    });
  });

  it('waits for an earlier group if the new one reads another topic', async () => {
    let starts = 0;
    const moving = (host, told) => {
      const later = program((api) => api.consume({ topic: 'payments', groupId: 'g1' }, () => {}));
      return (starts++ === 0 ? billing(undefined, { groupId: 'g0' }) : later)(host, told);
    };
    expect(await run(moving, crashAfter('offset-commit'))).toMatchObject({
      verdict: 'fail',
      about: { reader: 'group g0' },
    });
  });

  it('also holds a consumer without a group to the end', async () => {
    const reader = (most) =>
      program(async ({ client }) => {
        let count = 0;
        const consumer = client.consumer({
          autoOffsetReset: 'earliest',
          onRecords: (_, __, records) => {
            count += records.length;
            if (count >= most) consumer.abort();
          },
        });
        consumer.assign([0, 1].map((partition) => ({ topic: 'orders', partition })));
      });
    expect(await run(reader(Infinity))).toMatchObject(passes);
    expect(await run(reader(10))).toMatchObject({ verdict: 'fail', about: { reader: 'billing' } });
  });

  describe('the excuse finished-reader', () => {
    const withState = (stopsAt) =>
      program(async (api) => {
        const state = { topic: 'payments', groupId: 'state' };
        void api.consume(state, ({ n }) => n >= stopsAt && 'stop');
        await api.consume({}, (record, commit) =>
          api.send('payments', record).then(() => commit()),
        );
      });
    const phases = { warmUpMs: 0, chaosMs: 45_000, calmMs: 0 };

    it('covers a consumer that reads a topic once at start-up', async () => {
      expect(await run(withState(0), { phases })).toMatchObject({
        ...passes,
        warned: ['finished-reader', 'loss-not-checked'],
      });
    });

    it('does not cover one that follows its topic for 15 s and then stops', async () => {
      expect(await run(withState(150), { phases })).toMatchObject({
        verdict: 'fail',
        about: { reader: 'group state' },
      });
    });
  });

  describe('the excuse state-restored', () => {
    /** Reads `state` for a second, at its first and at its 350th order. */
    const restoring = ({ policy = 'compact', partitions = [0, 1], load = [] }) =>
      run(
        billing(async ({ n, ...record }, { client, send, sleep }) => {
          await send('state', record);
          if (n !== 1 && n !== 350) return;
          const consumer = client.consumer({ autoOffsetReset: 'earliest', onRecords() {} });
          consumer.assign(partitions.map((partition) => ({ topic: 'state', partition })));
          await sleep(1_000);
          consumer.abort();
        }),
        {
          topics: [
            ...topics('orders', 'payments'),
            { name: 'state', partitions: 3, configs: { 'cleanup.policy': policy } },
          ],
          load: ['orders', ...load].map((topic) => ({ topic, perSecond: 10, record: order })),
          phases: { warmUpMs: 0, chaosMs: 40_000, calmMs: 0 },
        },
      );

    it('covers a process that reads its own changelog', async () => {
      expect(await restoring({})).toMatchObject({
        ...passes,
        warned: ['state-restored', 'loss-not-checked'],
      });
    });

    it.each([
      ['a topic that is not compacted', { policy: 'delete' }],
      ['a topic with another writer', { load: ['state'] }],
      ['a cache of partitions that were not assigned', { partitions: [0, 1, 2] }],
    ])('does not cover %s', async (_, options) => {
      expect(await restoring(options)).toMatchObject({
        verdict: 'fail',
        about: { reader: 'billing' },
      });
    });
  });

  it('leaves the missing outputs to the flow if it is relaxed', async () => {
    const machine = { mayBreak: ['service-makes-progress'] };
    const { found } = await run(
      billing(({ n }) => n === 9 && 'stop'),
      { machine, expect: paid() },
    );
    expect(found[0]).toMatch(/^flow-at-least-once/);
  });
});

describe('service-keeps-up', () => {
  const taking = (ms) => billing((_, { sleep }) => sleep(ms));
  const hot = {
    topics: topics('orders', 'payments'),
    load: [{ topic: 'orders', record: (n) => ({ ...order(n), partition: 1 }) }],
    machine: { catchUpWithinMs: 90_000 },
    phases: { warmUpMs: 0, chaosMs: 30_000, calmMs: 0 },
  };

  it('names the partition whose lag grows', async () => {
    const outcome = await run(taking(140), hot);
    expect(outcome).toMatchObject({
      found: ['service-keeps-up lag'],
      about: { partition: 'orders-1' },
    });
  });

  it.each([
    ['fails a load with a count', { count: 200 }, {}, ['service-keeps-up lag']],
    ['passes a preload', { count: 200, preload: true }, {}, []],
    [
      'passes a burst',
      { count: 200 },
      script({ kind: 'burst', target: 'load', durationMs: 20_000 }),
      [],
    ],
  ])('at half the rate of its input, it %s', async (_, more, faults, found) => {
    const load = [{ ...hot.load[0], ...more }];
    expect((await run(taking(200), { ...hot, ...faults, load })).found).toEqual(found);
  });

  it('passes a consumer that works off the backlog of a fault', async () => {
    const down = script({ kind: 'crash', target: 'billing', durationMs: 20_000 });
    expect(await run(taking(70), { ...hot, ...down })).toMatchObject(passes);
  });

  it('passes ever later commits if no record waits behind them', async () => {
    const load = [{ ...hot.load[0], perSecond: 0.1 }];
    const later = billing(({ n }, { sleep }) => sleep(n * 1_500));
    const phases = { ...hot.phases, chaosMs: 40_000 };
    const outcome = await run(later, { load, phases });
    expect(outcome).toMatchObject(passes);
    expect(outcome.result.exercised['service-keeps-up'].times).toBe(1);
  });

  it('takes neither a constant lag nor one that levels off for growth', () => {
    const samples = (lagOf) =>
      Array.from({ length: 60 }, (_, s) => ({ atUs: s * 1e6, lagUs: lagOf(s) * 1e6 }));
    expect(growthOf(samples((s) => s / 5))).not.toBeNull();
    expect(growthOf(samples((s) => 20 + (s % 7)))).toBeNull();
    expect(growthOf(samples((s) => Math.min(s, 10)))).toBeNull();
  });
});

/** A wait for a recovery slows the load, needs more inputs, and calls a flow's callbacks early. */

import { describe, expect, it } from 'vitest';
import { flow } from '../../src/index.ts';
import { postgres } from '../../src/postgres.ts';
import { base, billing, id, order, program, run, script } from './kit.ts';
import { hasGap, patient, pause, restart, small, watchPause } from './recovery-kit.ts';

const waiting = script(pause, { ...restart, atMs: 10_000, afterRecovery: true });
const phases = { ...base.phases, chaosMs: 15_000 };

it('does not blame a service whose batch the slowed load cannot fill', async () => {
  const service = program((api) => {
    const [batch, commits] = [[], new Map()];
    const flush = async () => {
      await Promise.all(batch.splice(0).map((one) => api.send('payments', one)));
      for (const commit of commits.values()) await commit();
    };
    let last = null;
    return api.consume({}, async (record, commit) => {
      commits.set(record.partition, commit);
      last = record;
      void api.sleep(5_000).then(() => last === record && flush());
      if (batch.push(record) === 1_200 || record.n === 10) await flush();
    });
  });
  const load = [{ ...small.load[0], perSecond: 10 }];
  // The control gets a few inputs more than a full batch.
  const faults = script(
    { ...pause, atMs: 30_000 },
    { ...restart, atMs: 34_000, afterRecovery: true },
  );
  const outcome = await run(service, {
    ...small,
    ...faults,
    load,
    phases: { ...phases, chaosMs: 35_000 },
  });
  expect(outcome).toMatchObject(hasGap);
  expect(outcome.warned).toContain('faults-left-out');
});

it('does not blame a service whose last batch stays open after the load has ended', async () => {
  const service = program((api) => {
    const [batch, wasPaused] = [[], watchPause(api)];
    let [commitLast, hasFlushedEarly] = [null, false];
    const flush = async () => {
      await Promise.all(batch.splice(0).map((one) => api.send('payments', one)));
      await commitLast?.();
    };
    api.onStop = () => flush().then(() => api.host.exit(0, 'stopped'));
    return api.consume({}, async (record, commit) => {
      commitLast = commit;
      // The pause shifts the batches, so only the control ends with a full one.
      const isEarly = wasPaused() && !hasFlushedEarly;
      hasFlushedEarly ||= isEarly;
      if (batch.push(record) === 30 || isEarly) await flush();
    });
  });
  const outcome = await run(service, {
    ...small,
    ...script(
      { ...pause, atMs: 200 },
      { ...pause, atMs: 8_000, afterRecovery: false },
      { ...restart, atMs: 12_000, afterRecovery: true },
    ),
    topics: small.topics.map((one) => ({ ...one, partitions: 1 })),
    load: [{ ...small.load[0], perSecond: 10, count: 60 }],
    phases,
  });
  expect(outcome).toMatchObject(hasGap);
  expect(outcome.warned).toContain('faults-left-out');
});

it('spreads the nowMs of the inputs of a backlog', async () => {
  const timesMs = [];
  const record = (n, { nowMs }) => timesMs.push(nowMs) && order(n);
  const burst = { kind: 'burst', target: 'load', inputs: 100, durationMs: 0 };
  const load = [{ topic: 'orders', perSecond: 100, record }];
  await run(billing(), { ...small, ...script(burst), load });
  expect(new Set(timesMs).size).toBeGreaterThan(timesMs.length - 50);
  expect(timesMs).toEqual(timesMs.toSorted((a, b) => a - b));
});

describe('an output that comes late from an evicted instance', () => {
  const late = (isLate, lateMs, more) =>
    run(
      program((api) =>
        api.consume({ maxPollIntervalMs: 10_000 }, async (record, commit) => {
          await commit();
          // Short sleeps, because the trial would wait for one long timer.
          if (isLate(record)) for (let ms = 0; ms < lateMs; ms += 1_000) await api.sleep(1_000);
          await api.send('payments', record);
        }),
      ),
      {
        ...small,
        ...script({ ...pause, target: 'billing1', atMs: 2_000, durationMs: 1_000 }),
        machine: { count: 2, catchUpWithinMs: 20_000 },
        load: [{ topic: 'orders', perSecond: 2, count: 20, record: order }],
        phases,
        ...more,
      },
    );
  const isLast = ({ n }) => n === 19;

  it('fails with a short catchUpWithinMs, also beside a service with the default', async () => {
    const machines = { other: { program: program(({ never }) => never()) } };
    const { about, warned } = await late(isLast, 200_000, { machines });
    expect([about.id, warned]).toEqual(['o19', ['recovery-not-checked']]);
  });

  describe('15 minutes after the last fault', () => {
    const machine = { count: 2, ...patient };
    const ofLast = (more) =>
      late(({ n }) => n === 908, 42_000, {
        load: [{ topic: 'orders', perSecond: 1, count: 909, record: order }],
        phases: { ...phases, chaosMs: 910_000 },
        ...more,
      });

    it('passes with the default catchUpWithinMs', async () => {
      expect((await ofLast({ machine })).verdict).toBe('pass');
    });

    it('passes with the default catchUpWithinMs while the load goes on', async () => {
      const load = [{ topic: 'orders', perSecond: 1, record: order }];
      expect((await ofLast({ machine, load })).verdict).toBe('pass');
    });
  });

  it('is only a warning with the default catchUpWithinMs, beside any service', async () => {
    const machine = { count: 2, ...patient };
    const other = { program: program(({ never }) => never()), catchUpWithinMs: 20_000 };
    const machines = { other: { ...other, mayIdle: true } };
    const { verdict, warned } = await late(isLast, 200_000, { machine, machines });
    expect([verdict, warned.includes('slow-recovery')]).toEqual(['pass', true]);
  });
});

describe('an instance that is missing when the load has ended', () => {
  /** After the pause, `afterPause` runs between the commit and the send of each record. */
  const paused = (afterPause, more) =>
    run(
      program((api) => {
        const wasPaused = watchPause(api);
        return api.consume({ maxPollIntervalMs: 10_000 }, async (record, commit) => {
          await commit();
          if (!wasPaused() || (await afterPause(api, record))) await api.send('payments', record);
        });
      }),
      {
        ...small,
        ...script({ ...pause, target: 'billing2', atMs: 2_000, durationMs: 3_000 }),
        load: [{ topic: 'orders', perSecond: 2, count: 20, record: order }],
        phases: { ...phases, chaosMs: 28_000 },
        ...more,
      },
    );

  it('fails if it stays away, although the flow may lose records', async () => {
    const { found } = await paused(({ never }) => never(), {
      machine: { count: 2 },
      mayBreak: ['flow-at-least-once'],
    });
    expect(found).toContain('service-recovers instance');
  });

  it('is not called slow if it returns while the trial waits for an output', async () => {
    const { about, warned } = await paused(
      ({ sleep }, { n }) => n !== 19 || sleep(25_000).then(() => false),
      { machine: { count: 2, ...patient } },
    );
    expect([about.id, warned]).toEqual(['o19', []]);
  });
});

it('sends a scripted backlog that is larger than the planned inputs', async () => {
  const burst = { kind: 'burst', target: 'load', inputs: 100, durationMs: 0 };
  const { result } = await run(billing(), { ...small, ...script(burst) });
  expect(result.faults[0].affected[0].effect).toEqual({ inputs: 100 });
});

it('reports an id that throws for a row, and not the loss of that row', async () => {
  const init = `create table orders (body text primary key, key text);
    create table counts (key text primary key, value int)`;
  const ofRow = ({ value }) => {
    if (value.includes('o1\\"')) throw new Error('cannot read this row');
    return JSON.parse(JSON.parse(value).body).id;
  };
  const { verdict, reason } = await run(undefined, {
    ...small,
    ...waiting,
    phases,
    machine: { entry: new URL('results/roll-up.mjs', import.meta.url) },
    machines: { db: postgres({ init }) },
    expect: [flow({ from: 'orders', to: { sql: 'select body from orders', id: ofRow }, id })],
  });
  expect([verdict, reason]).toEqual(['inconclusive', expect.stringContaining('cannot read')]);
});

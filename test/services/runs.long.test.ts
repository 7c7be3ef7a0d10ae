import { describe, expect, it } from 'vitest';
import { controlLengthMs } from '../../src/trial/controls/lifetime.ts';
import { billing, paid, passes, program, run, script, topics } from '../kafka-services/kit.ts';

const dead = program(async () => {
  throw new Error('no configuration');
});

/** Exits with an error at these virtual seconds, once each. */
function exitsAt(...seconds) {
  const due = [...seconds];
  return billing((_, { host }) => {
    if (host.clock.wallMs() - Date.UTC(2026, 0, 1) < due[0] * 1000 || due.length === 0)
      return false;
    due.shift();
    throw new Error('gave up');
  });
}

describe('service-runs', () => {
  it('fails a service that cannot start, and ends the trial early', async () => {
    const outcome = await run(dead);
    expect(outcome.found).toEqual(['service-runs start-up exit code 1']);
    expect(outcome.result.virtualMs).toBeLessThan(10_000);
  });

  it('fails a consumer that exits with 0 by itself, unless its machine states restart', async () => {
    const quits = billing(async (record, { send, commit, host }) => {
      await send('payments', record);
      await commit();
      if (record.n === 20) host.exit(0, 'done');
      return true;
    });
    expect((await run(quits)).found).toEqual(['service-runs at-work exit code 0']);
    expect(await run(quits, { machine: { restart: 'always' } })).toMatchObject(passes);
  });

  it('fails a service that exits at one record, and shows that record', async () => {
    const outcome = await run(billing(({ n }) => n === 7 && Promise.reject(new Error('bad'))));
    expect(outcome.found).toEqual(['service-runs crash-loop exit code 1']);
    expect(outcome.result.violations[0].evidence[0]).toMatchObject({ record: '{"id":"o7"}' });
  });

  it('fails a single exit without a fault', async () => {
    expect((await run(exitsAt(5))).found).toEqual(['service-runs at-work exit code 1']);
  });

  it('excuses a race at start-up', async () => {
    let starts = 0;
    const racing = (host, told) => (starts++ === 0 ? dead : billing())(host, told);
    expect(await run(racing, { expect: paid() })).toMatchObject({
      ...passes,
      warned: ['still-starting'],
    });
  });

  describe('an exit after a fault', () => {
    const given = {
      expect: paid(),
      phases: { warmUpMs: 0, chaosMs: 2_000, calmMs: 0 },
      ...script({ kind: 'pause', target: 'b1', atMs: 9_000, durationMs: 5_000 }),
    };

    it('fails if each process exits at that age without faults too', async () => {
      const aging = program(async ({ host, told, sleep }) => {
        billing()(host, told);
        await sleep(15_000);
        throw new Error('cannot flush');
      });
      const { result, found, about } = await run(aging, given);
      expect([found, about.isInControl, result.needsFault]).toEqual([
        ['service-runs at-work exit code 1'],
        true,
        false,
      ]);
    });

    it('has a control whose length depends only on the age of the process', () => {
      const lengths = [0, 60, 61, 120, 500].map((seconds) =>
        controlLengthMs(seconds * 1e6, 60_000),
      );
      expect(lengths).toEqual([60_000, 60_000, 120_000, 120_000, 960_000]);
    });
  });

  describe('the excuse exit-during-fault', () => {
    const phases = { warmUpMs: 0, chaosMs: 60_000, calmMs: 0 };
    const pause = (target, durationMs) => ({
      phases,
      ...script({ kind: 'pause', target, durationMs }),
    });

    it('covers exits while a broker is under a fault', async () => {
      const outcome = await run(exitsAt(10, 25, 40), pause('b1', 40_000));
      expect(outcome).toMatchObject({
        ...passes,
        warnings: [{ rule: 'exit-during-fault', count: 3 }, { rule: 'loss-not-checked' }],
      });
    });

    it('does not cover processes that started long after the fault', async () => {
      const outcome = await run(exitsAt(25, 35, 45, 55), pause('b1', 1_000));
      expect(outcome.found).toEqual(['service-runs crash-loop exit code 1']);
    });

    it('does not hide exits that go on after the faults', async () => {
      const outcome = await run(exitsAt(10, 30, 50, 70, 90, 110, 130, 150), pause('b1', 59_000));
      expect(outcome.found).toEqual(['service-runs crash-loop exit code 1']);
    });

    it('does not rest on a fault of a built-in client', async () => {
      const workload = { producers: 0, consumers: 1 };
      const outcome = await run(exitsAt(10, 25, 40), { ...pause('c1', 40_000), workload });
      expect(outcome.found).toEqual(['service-runs crash-loop exit code 1']);
    });
  });

  it('runs a one-shot program once, unless it is to be restarted always', async () => {
    const once = program(async ({ send, host }) => {
      await send('orders', { value: 'seed' });
      host.exit(0, 'done');
    });
    expect(await run(once, {})).toMatchObject({
      ...passes,
      result: { processes: [{ started: 1 }] },
    });
    const again = await run(once, { machine: { restart: 'always' } });
    expect(again.result.processes[0].started).toBeGreaterThan(3);
  });

  describe('the excuse still-starting', () => {
    const startsAfter = (ms) =>
      program(async ({ host, told, sleep, never }) => {
        await (host.machine === 'billing2' ? never() : sleep(ms));
        billing()(host, told);
      });
    const machine = { count: 2 };
    const late = { machine, ...script({ kind: 'late-start', target: 'billing2' }) };

    it('covers a late instance that had less time than another needed', async () => {
      expect(await run(startsAfter(12_000), late)).toMatchObject({
        verdict: 'pass',
        warned: expect.arrayContaining(['still-starting']),
      });
    });

    it.each([
      ['after a late start', 0, late],
      ['after a crash', 0, { machine, ...script({ kind: 'crash', target: 'billing2' }) }],
      ['without a fault', 12_000, { machine }],
    ])('does not cover an instance that hangs %s', async (_, ms, more) => {
      expect((await run(startsAfter(ms), more)).reason).toMatch(/^billing2 never did anything/);
    });
  });

  it('is inconclusive for a machine that does nothing, unless it may be idle', async () => {
    const idle = { program: program(({ never }) => never()) };
    const outcome = await run(billing(), { machines: { idle } });
    expect(outcome).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringMatching(/^idle never did anything/),
    });
    expect(await run(billing(), { machines: { idle: { ...idle, mayIdle: true } } })).toMatchObject(
      passes,
    );
  });

  it('is inconclusive for a group that reads nothing', async () => {
    const { reason } = await run(billing(undefined, { topic: 'empty' }), {
      topics: topics('orders', 'empty'),
    });
    expect(reason).toMatch(/^billing was never delivered a record from empty/);
  });

  it('names a topic that the scenario lacks', async () => {
    const { warnings, verdict } = await run(billing(undefined, { topic: 'ordres' }));
    expect(verdict).toBe('inconclusive');
    expect(warnings).toMatchObject([
      { rule: 'unknown-topic', detail: 'ordres' },
      { rule: 'loss-not-checked' },
    ]);
  });

  it('can be relaxed for one machine, or for all', async () => {
    const one = await run(billing(), {
      machines: { dead: { program: dead, mayBreak: ['service-runs'], catchUpWithinMs: 1_000 } },
    });
    expect(one).toMatchObject({ ...passes, warned: ['relaxed-for-machine', 'loss-not-checked'] });
    const other = await run(dead, {
      machines: { fine: { program: billing(), mayBreak: ['service-runs'] } },
    });
    expect(other.verdict).toBe('fail');
    const all = await run(dead, { mayBreak: ['service-runs'] });
    expect(all).toMatchObject({ verdict: 'pass', found: ['service-runs start-up exit code 1'] });
  });
});

describe('service-stops', () => {
  const deaf = billing((_, { api }) => {
    api.onStop = () => {};
  });
  /** Only its first process ignores SIGTERM. */
  const deafOnce = () => {
    let first = null;
    return billing((_, { api }) => {
      first ??= api;
      first.onStop = () => {};
    });
  };
  const machine = { stopWithinMs: 2_000 };
  const restart = { kind: 'restart', target: 'billing' };

  it('fails a process that ignores the final SIGTERM', async () => {
    const outcome = await run(deaf, { machine });
    expect(outcome).toMatchObject({
      found: ['service-stops keeps-consuming'],
      steps: ['sigterm', 'killed'],
    });
  });

  it('passes a process that needs less than its grace period', async () => {
    const slow = billing((_, { api, sleep, host }) => {
      api.onStop = () => sleep(1_900).then(() => host.exit(0, 'stopped'));
    });
    expect(await run(slow, { machine })).toMatchObject(passes);
  });

  it('fails a process that ignores a restart, and starts the next', async () => {
    const outcome = await run(deafOnce(), { machine, ...script(restart) });
    expect(outcome).toMatchObject({
      found: ['service-stops keeps-consuming'],
      result: { processes: [{ started: 2 }] },
    });
  });

  describe('an uncaught error after SIGTERM', () => {
    const throwing = (when, more) =>
      run(undefined, {
        machine: { entry: new URL('stops.mjs', import.meta.url), args: [when] },
        expect: paid(),
        ...more,
      });

    it.each([
      ['without a fault', {}],
      ['if a control repeats it', script(restart)],
    ])('fails %s', async (_, more) => {
      const { found, about } = await throwing('always', more);
      expect([found, about.error]).toEqual([
        ['service-stops error-at-shutdown'],
        'Error: cannot close',
      ]);
    });

    it('passes if only a restart under load causes it', async () => {
      expect(await throwing('busy', script(restart))).toMatchObject({
        ...passes,
        warned: expect.arrayContaining(['error-at-shutdown']),
      });
    });
  });

  it('excuses that while another fault is in effect', async () => {
    const outcome = await run(deafOnce(), {
      machine,
      ...script(restart, { kind: 'pause', target: 'b1' }),
    });
    expect(outcome).toMatchObject({
      ...passes,
      warned: ['killed-during-fault', 'loss-not-checked'],
    });
  });
});

/** A trial waits once for a lost record, and never takes a record that it cannot see for lost. */

import { describe, expect, it } from 'vitest';
import { anyScenario } from '../../src/sweep/systems.ts';
import { runSteps } from '../../src/sweep/trial/steps.ts';
import { runOnce } from '../../src/trial/once/once.ts';
import { base, billing, order, paid, program, script } from './kit.ts';
import { small } from './recovery-kit.ts';

const crash = { kind: 'crash', target: 'billing', atMs: 4_000, afterRecovery: false };
const lateCrash = { ...crash, atMs: 45_000 };

function scenarioOf(service, more = {}) {
  return anyScenario({
    ...base,
    ...small,
    ...script(crash, lateCrash),
    topics: [...small.topics, { ...small.topics[0], name: 'spool' }],
    machines: { billing: { program: service } },
    load: [{ ...small.load[0], perSecond: 5 }],
    phases: { ...base.phases, chaosMs: 50_000 },
    ...more,
  });
}

const run = (scenario, options = {}, wanted = {}) =>
  runSteps({ scenario, seed: '1', options }, wanted);
const propertiesIn = ({ result }) => result.violations.map(({ property }) => property);

/** It commits the order `o5` first, and then does something else with it. */
const withFifth = (act) =>
  billing(async (record, api) => {
    if (record.n !== 5) return false;
    await act(record, api);
    await api.commit();
    return true;
  });
const dropsFifth = withFifth(() => {});

function traced() {
  const entries = [];
  return { entries, write: ({ event, fact }) => void entries.push(`${event} ${fact.is}`) };
}

describe('a record that a crash has taken with it', () => {
  it('ends chaos, and fails the trial without a wait', async () => {
    const outcome = await run(scenarioOf(dropsFifth));
    expect(propertiesIn(outcome)).toEqual(['flow-at-least-once']);
    expect(outcome.result.faults).toHaveLength(1);
    expect(outcome.result.virtualMs).toBeLessThan(40_000);
  });

  it('fails again with the same digest and trace when its plan is replayed', async () => {
    const [scenario, ofSeed, ofPlan] = [scenarioOf(dropsFifth), traced(), traced()];
    const { plan, result } = await run(scenario, { trace: ofSeed });
    expect(plan.lossSeenAtMs).toBeLessThan(15_000);
    expect((await run(scenario, { plan, trace: ofPlan })).result.digest).toBe(result.digest);
    expect(ofPlan.entries).toEqual(ofSeed.entries);
    expect(ofSeed.entries.at(-1)).toMatch(new RegExp(`^${result.events} |^${result.events - 1} `));
  });

  it('has a plan that injects all its faults once the service is fixed', async () => {
    const { plan } = await run(scenarioOf(dropsFifth));
    const fixed = await run(scenarioOf(billing()), { plan });
    expect([fixed.result.verdict, fixed.result.faults.length]).toEqual(['pass', 2]);
    expect(fixed.plan).not.toHaveProperty('lossSeenAtMs');
  });

  it.each([
    ['its loss may be muted', {}, { runsInFull: true }],
    ['the scenario expects the loss', { breaks: 'flow-at-least-once' }, {}],
    ['the scenario allows the loss', { mayBreak: ['flow-at-least-once'] }, {}],
  ])('injects all faults of a plan that ended early, if %s', async (_, more, wanted) => {
    const { plan } = await run(scenarioOf(dropsFifth));
    const { result } = await run(scenarioOf(dropsFifth, more), { plan }, wanted);
    expect(result.faults).toHaveLength(2);
  });

  it('waits for a late duplicate if the scenario allows the loss', async () => {
    const repeatsFirst = program(async ({ sleep, send }) => {
      for (let step = 0; step < 45; step++) await sleep(1_000);
      await send('payments', order(1));
    });
    const service = (host, told) => {
      if (host.disk.exists('started')) repeatsFirst(host, told);
      host.disk.open('started', true).close();
      return dropsFifth(host, told);
    };
    const scenario = scenarioOf(service, {
      ...script({ ...crash, atMs: 4_100 }),
      phases: base.phases,
      expect: paid({ delivery: 'exactly-once' }),
      mayBreak: ['flow-at-least-once'],
    });
    expect(propertiesIn(await run(scenario))).toContain('flow-at-most-once');
  });
});

describe('a record that outlives a crash where Ordeal cannot read it', () => {
  const scrambled = (text) => [...text].map((one) => one.charCodeAt(0)).join('.');
  const restored = (text) => String.fromCharCode(...text.split('.').map(Number));
  /** The second process waits 25 s, in steps too short for the trial to see a timer. */
  const later = async ({ sleep }) => {
    for (let step = 0; step < 25; step++) await sleep(1_000);
  };
  const service = (store, recover) => {
    const first = withFifth(store);
    return (host, told) => {
      if (host.disk.exists('started')) program(recover)(host, told);
      host.disk.open('started', true).close();
      return first(host, told);
    };
  };
  const inFile = service(
    async ({ value }, { host }) => {
      const file = host.disk.open('spool', true);
      file.write(0, new TextEncoder().encode(scrambled(value)));
      await file.sync();
    },
    async (api) => {
      await later(api);
      const file = api.host.disk.open('spool');
      const value = restored(new TextDecoder().decode(file.read(0, file.size())));
      await api.send('payments', { value });
    },
  );
  const inTopic = service(
    ({ value }, { send }) => send('spool', { value: scrambled(value) }),
    async (api) => {
      await later(api);
      await api.consume({ topic: 'spool', groupId: 'spool' }, async ({ value }, commit) => {
        await api.send('payments', { value: restored(value) });
        await commit();
      });
    },
  );

  it.each([
    ['a file', inFile],
    ['a topic', inTopic],
  ])('is waited for after the load if it is in %s', async (_, own) => {
    const brief = { ...script(crash), phases: base.phases };
    const { result } = await run(scenarioOf(own, brief), { complete: false });
    expect(result.verdict, result.reason).toBe('pass');
    expect(result.virtualMs).toBeGreaterThan(30_000);
  });
});

describe('a record that a process commits, and holds in memory while later ones pass', () => {
  /** It sleeps in steps that are too short for the trial to see a timer. */
  const holding = (seconds) =>
    withFifth((record, { sleep, send }) => {
      void (async () => {
        for (let step = 0; step < seconds; step++) await sleep(1_000);
        await send('payments', record);
      })();
    });
  const pauses = [4_000, 45_000].map((atMs) => ({ kind: 'pause', target: 'billing', atMs }));

  it('passes with all its faults, and the digest and trace of a run that never ends early', async () => {
    const scenario = scenarioOf(holding(25), script(...pauses));
    const [trace, usualTrace] = [traced(), traced()];
    const { result, plan } = await run(scenario, { trace });
    expect([result.verdict, result.faults.length], result.reason).toEqual(['pass', 2]);
    const usual = await runOnce({ scenario, seed: '1', options: { plan, trace: usualTrace } });
    expect(result.digest).toBe(usual.measured.digest);
    expect(trace.entries).toEqual(usualTrace.entries);
  });

  it('gets the time that the rest of chaos would have given it', async () => {
    const { result } = await run(scenarioOf(holding(125), script(...pauses)));
    expect(result.verdict, result.reason).toBe('pass');
  });
});

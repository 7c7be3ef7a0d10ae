/** What a scenario brings of its own: processes, faults, and what they are checked by. */
import { describe, expect, it } from 'vitest';
import { type Checker, eventEvidence, operationEvidence } from '../../../src/checkers.ts';
import {
  faultKind,
  type OwnProgram,
  property,
  type ScenarioInput,
  scenario,
  trial,
} from '../../../src/index.ts';
import { headlineOf } from '../../../src/report/text/words.ts';

/** Says once a second that it lives, and leaves when it is asked to. */
const clock: OwnProgram = (host, told) => {
  const tick = (): void => {
    if (told.finished()) return;
    told.operation('tick', { by: host.machine }).ok();
    host.timers.after(1_000_000, tick);
  };
  tick();
  return { stop: () => host.exit(0, 'asked to') };
};

const small = {
  name: 'own',
  description: 'A clock beside a small cluster.',
  topics: [{ name: 'orders', partitions: 1 }],
  workload: { producers: 0, consumers: 0 },
  phases: { warmUpMs: 3_000, chaosMs: 5_000, calmMs: 1_000 },
  machines: { clock: { program: clock, count: 2 } },
  acceptGaps: ['loss-not-checked'],
} satisfies ScenarioInput;

const inject = (kind: 'crash' | 'power-loss' | 'pause', target: string) => ({
  ...small,
  faults: { script: [{ atMs: 1_000, kind, target, durationMs: 2_000 }] },
});

describe('machines of a scenario', () => {
  it('live through the trial and are stopped before it is checked', async () => {
    const { result, history } = await trial(small);
    expect(result.verdict).toBe('pass');
    const ends = [{ at: expect.any(Number), code: 0, reason: 'asked to' }];
    expect(result.processes).toMatchObject([
      { machine: 'clock1', started: 1, ends, output: [] },
      { machine: 'clock2', started: 1, ends, output: [] },
    ]);
    expect(history.operations.all.length).toBeGreaterThan(10);
  });

  it.each(['crash', 'power-loss'] as const)('come back after a %s', async (kind) => {
    const { result } = await trial(inject(kind, 'a clock'));
    expect(result.faults[0]!.affected.map(({ machine }) => machine)).toEqual(['clock2']);
    expect(result.processes!.map(({ started }) => started)).toEqual([1, 2]);
  });

  it('are hit together', async () => {
    const { result } = await trial(inject('pause', 'every clock'));
    expect(result.faults[0]!.affected.map(({ machine }) => machine)).toEqual(['clock1', 'clock2']);
  });

  it('have names of their own', () => {
    const named = (machines: ScenarioInput['machines']) => () => scenario({ ...small, machines });
    expect(named({ b1: { program: clock } })).toThrow('machines.b1: "b1" is a machine of every');
    expect(named({ x: { program: clock }, x1: {} })).toThrow('x1: give either entry or program');
    const twice = { x: { program: clock, count: 2 }, x2: { program: clock } };
    expect(named(twice)).toThrow('machines.x2: "x2" is there twice');
  });
});

describe('what a scenario checks by', () => {
  const silent = property({
    name: 'never-ticks',
    sentence: 'a clock ticked',
    say: ({ by }: { by: string }) => `${by} ticked`,
  });

  it('breaks by a checker, with its own words', async () => {
    const check: Checker = ({ history, endUs }, report) => {
      const first = history.operations.all[0]!;
      const evidence = [operationEvidence(first)] as const;
      report(silent, { about: { by: first.by }, atUs: endUs, partition: null, evidence });
    };
    const { result } = await trial({
      ...small,
      checks: { properties: [silent], checkers: [check] },
    });
    expect(result.verdict).toBe('fail');
    const said = expect.stringMatching(/^clock[12] ticked$/);
    expect(result.violations).toMatchObject([
      { property: 'never-ticks', words: { sentence: 'a clock ticked', said } },
    ]);
    expect(headlineOf(result.violations[0]!)).toBe('A clock ticked');
    const checks = { properties: [silent], checkers: [check] };
    const known = await trial({ ...small, checks, mayBreak: ['never-ticks'] });
    expect(known.result).toMatchObject({ verdict: 'pass', violations: [{}] });
  });

  it('breaks by an invariant, within the event', async () => {
    const elects = property({
      name: 'never-elects',
      sentence: 'a leader was elected',
      say: ({ partition }: { partition: string }) => `${partition} got a leader`,
    });
    const checks: ScenarioInput['checks'] = {
      properties: [elects],
      invariants: [
        (report) => ({
          on: {
            'leader-started': (seen) => {
              const { partition } = seen.observation;
              const evidence = [eventEvidence(seen)] as const;
              report(elects, { about: { partition }, atUs: seen.atUs, partition, evidence });
            },
          },
        }),
      ],
    };
    const { result } = await trial({ ...small, checks, breaks: 'never-elects' });
    expect(result.verdict).toBe('pass');
    expect(result.violations[0]!.at).toBeLessThan(5_000);
  });

  it('knows no property that is not declared', () => {
    expect(() => scenario({ ...small, breaks: 'never-ticks' })).toThrow(
      'breaks: "never-ticks" is not one of acked-not-lost',
    );
  });
});

describe('promises of time', () => {
  const load = { producers: 1, consumers: 0, recordsPerSecond: 20 };
  const under = (script: NonNullable<ScenarioInput['faults']>['script'], withinMs: number) =>
    trial({
      ...small,
      machines: {},
      workload: load,
      phases: { ...small.phases, chaosMs: 15_000 },
      faults: { script },
      promises: [
        { promise: 'latency', of: 'produce', withinMs: withinMs === 1 ? 1 : 100 },
        { promise: 'availability', of: 'produce', withinMs },
      ],
    });

  it('hold where nothing fails, and through one crash', async () => {
    const crash = {
      atMs: 0,
      kind: 'crash',
      target: 'leader of orders-0',
      durationMs: 2_000,
    } as const;
    expect((await under([crash], 12_000)).result.violations).toEqual([]);
  });

  it('break where they are too good', async () => {
    const { result } = await under([], 1);
    expect(result.violations.map(({ property }) => property).sort()).toEqual([
      'availability-promised',
      'latency-promised',
    ]);
  });
});

describe('a kind of fault of its own', () => {
  const hiccups = faultKind({
    name: 'hiccups',
    description: 'the process freezes again and again',
    harm: 'nothing',
    onClients: true,
    fields: {},
    generate: () => ({}),
    inject({ machine, context: { supervisor, world } }) {
      let count = 0;
      let ended = false;
      const next = (): void => {
        if (ended) return;
        count++;
        supervisor.pause(machine);
        world.schedule(100_000, 'hiccup ends', () => supervisor.resume(machine));
        world.schedule(300_000, 'hiccup', next);
      };
      next();
      return { end: () => (ended = true), effect: () => ({ count }) };
    },
    messages: { count: 'froze the process % times' },
  });
  const given = {
    ...small,
    faults: {
      kinds: [hiccups],
      script: [hiccups.fault({ atMs: 500, target: 'clock1', durationMs: 1_000 })],
      random: { everyMs: 1_000, kinds: ['hiccups'], targets: ['clock2'] },
    },
  } satisfies ScenarioInput;

  it('is generated, scripted, told and replayed as ours are', async () => {
    const first = await trial(given, { seed: 2 });
    expect(first.result.faults.length).toBeGreaterThan(1);
    expect(first.result.faults[0]).toMatchObject({ kind: 'hiccups', tookEffect: true });
    const plan = JSON.parse(JSON.stringify(first.plan));
    const again = await trial(given, { seed: 2, plan });
    expect(again.result).toEqual(first.result);
  });

  it('is refused where nobody brings it', () => {
    const { kinds: _, ...faults } = given.faults;
    expect(() => scenario({ ...small, faults })).toThrow(
      '"hiccups" is not one of crash, power-loss',
    );
  });
});

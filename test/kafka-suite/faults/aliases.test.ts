/** Former and current names give the same trial, and a result keeps the name that was written. */
import { describe, expect, it } from 'vitest';
import { faultKind, type ScenarioInput, scenario, trial } from '../../../src/index.ts';
import { currentName, faultAliases } from '../../../src/kafka-suite/faults/aliases.ts';
import { type SightName, sightNames, sightOf } from '../../../src/kafka-suite/faults/sights.ts';
import { whenSchema } from '../../../src/kafka-suite/faults/trigger.ts';
import { parsePlan } from '../../../src/trial/scenario/plan.ts';

type Faults = NonNullable<ScenarioInput['faults']>;

const withFaults = (faults: Faults): ScenarioInput => ({
  name: 'aliases',
  description: 'A few short faults on a small cluster.',
  topics: [{ name: 'orders', partitions: 1 }],
  workload: { producers: 1, consumers: 0, recordsPerSecond: 20 },
  phases: { warmUpMs: 0, chaosMs: 1_500, calmMs: 0 },
  faults,
});

const durationMs = 200;
const leader = 'leader of orders-0';

describe('former names', () => {
  it('of kinds, targets, triggers and needs give the same digest', async () => {
    const when = { seen: 'produce-answered' } as const;
    const former: Faults['script'] = [
      { kind: 'lost-answer', atMs: 100, target: leader, durationMs, answers: 2, needs: 'whole' },
      { kind: 'cut-link', atMs: 400, target: 'last struck', durationMs, to: 'p1' },
      { kind: 'pause', atMs: 700, target: 'who asked', durationMs, when },
      { kind: 'pause', atMs: 1_100, target: 'who was seen', durationMs, when },
      { kind: 'pause', atMs: 1_200, target: 'b1', durationMs: 1, when: { seen: 'end-answered' } },
    ];
    const event = { event: 'produce-response' } as const;
    const current: Faults['script'] = [
      {
        kind: 'lost-response',
        atMs: 100,
        target: leader,
        durationMs,
        responses: 2,
        needs: 'healthy',
      },
      { kind: 'link-partition', atMs: 400, target: 'previous target', durationMs, to: 'p1' },
      { kind: 'pause', atMs: 700, target: 'trigger client', durationMs, when: event },
      { kind: 'pause', atMs: 1_100, target: 'trigger node', durationMs, when: event },
      {
        kind: 'pause',
        atMs: 1_200,
        target: 'b1',
        durationMs: 1,
        when: { event: 'end-txn-response' },
      },
    ];
    const digests = [];
    for (const script of [former, current]) {
      const { result, plan } = await trial(withFaults({ script }));
      expect(result.faults.map(({ tookEffect }) => tookEffect)).toEqual([
        true,
        true,
        true,
        true,
        false,
      ]);
      expect(result.faults).toMatchObject(script.map(({ kind, target }) => ({ kind, target })));
      expect(parsePlan(JSON.stringify(plan), 'saved')).toEqual(plan);
      digests.push(result.digest);
    }
    expect(digests[1]).toBe(digests[0]);
  });

  it('in faults.random give the same digest', async () => {
    const run = (kind: string) =>
      trial(withFaults({ random: { everyMs: 500, kinds: [kind], targets: [leader] } }));
    const [former, current] = [await run('lost-answer'), await run('lost-response')];
    expect(former.plan.faults[0]).toMatchObject({
      kind: 'lost-answer',
      answers: expect.any(Number),
    });
    expect(current.plan.faults[0]).toMatchObject({
      kind: 'lost-response',
      responses: expect.any(Number),
    });
    expect(current.result.digest).toBe(former.result.digest);
  });

  it.each(Object.keys(faultAliases).filter((name) => name.endsWith('-answered')))(
    '%s is the same trigger event',
    (former) => {
      const current = currentName(former) as SightName;
      expect(sightNames).toContain(current);
      expect(sightOf(whenSchema.parse({ seen: former }).seen)).toBe(sightOf(current));
    },
  );

  it.each([
    [{}, 'when.event: required'],
    [{ event: 'appended', seen: 'appended' }, 'set only event'],
    [{ event: 'nothing' }, /when\.event: expected one of .*produce-response/],
  ])('a trigger needs exactly one known event: %j', (when, error) => {
    const script = [{ kind: 'crash', target: 'b1', durationMs, when }] as Faults['script'];
    expect(() => scenario(withFaults({ script }))).toThrow(error);
  });

  it('of faultKind options define the same kind', async () => {
    const former = faultKind({
      name: 'count',
      does: 'counts brokers',
      seen: '% counts',
      notDrawn: 'only a test',
      harm: 'nothing',
      fields: {},
      draw: () => ({}),
      strike({ arena: { roster, wholeness } }) {
        const effect = { brokers: roster.brokers.length, up: Number(wholeness.isPresent(1)) };
        return { end: () => {}, effect: () => effect };
      },
      words: { brokers: 'counted %' },
    });
    const generate = () => ({});
    const current = faultKind({
      name: 'count',
      description: 'counts brokers',
      story: '% counts',
      notGenerated: 'only a test',
      harm: 'nothing',
      fields: {},
      generate,
      inject({ context: { topology, health } }) {
        const effect = { brokers: topology.brokers.length, up: Number(health.isPresent(1)) };
        return { end: () => {}, effect: () => effect };
      },
      messages: { brokers: 'counted %' },
    });
    expect(current.draw).toBe(generate);
    for (const kind of [former, current]) {
      expect(kind).toMatchObject({
        does: 'counts brokers',
        seen: '% counts',
        notDrawn: 'only a test',
      });
      const script = [kind.fault({ target: 'p1', durationMs })];
      const { result } = await trial(withFaults({ kinds: [kind], script }));
      expect(result.faults[0]).toMatchObject({
        struck: [{ machine: 'p1', effect: { brokers: 3, up: 1 } }],
        words: { brokers: 'counted %' },
      });
    }
  });

  it.each(['event', 'seen'])('sometimes accepts %s', (field) => {
    const sometimes = [{ name: 'elected', [field]: 'leader-elected' }];
    expect(scenario({ ...withFaults({}), sometimes }).sometimes).toEqual([
      { name: 'elected', seen: 'leader-elected', nth: 1 },
    ]);
  });

  it('a kind without inject is rejected', () => {
    expect(() => faultKind({ name: 'idle', harm: 'nothing', fields: {} })).toThrow(
      'inject must be',
    );
  });
});

/** The harness without Kafka: the register example, through the library. */
import { describe, expect, it } from 'vitest';
import { register } from '../../examples/register/register.ts';
import correct from '../../examples/register/register-chaos.ts';
import lazySync from '../../examples/register/register-lazy-sync.ts';
import { explain, hunt, run, scenario, shrink, system, trial } from '../../src/index.ts';

const short = { ...correct, phases: { ...correct.phases, chaosMs: 3_000 }, faults: {} };
const scripted = (...script: object[]) =>
  scenario({ ...short, faults: { script } } as typeof short);

describe('a system without Kafka', () => {
  it('passes under crashes and partitions, with one digest for each seed', async () => {
    const results = await run(correct, { seeds: [1, 2, 3, 4, 1], complete: true });
    expect(results.map(({ verdict }) => verdict)).toEqual(Array(5).fill('pass'));
    expect(new Set(results.map(({ digest }) => digest)).size).toBe(4);
    const effective = results.flatMap(({ faults }) =>
      faults.filter(({ tookEffect }) => tookEffect),
    );
    expect(effective.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['isolate', 'crash']));
  });

  it('has its bug found, shrunk to one fault, and explained', async () => {
    const found = (await hunt(lazySync, { trials: 40 }))!;
    expect(found.result.violations[0]).toMatchObject({ property: 'stale-read' });
    expect(found.plan.faults.length).toBeGreaterThan(3);
    const smallest = (await shrink(lazySync, { plan: found.plan }))!;
    expect(smallest.plan.faults).toMatchObject([{ kind: 'power-loss', target: 'all nodes' }]);
    expect(explain(smallest)).toMatch(/read \d+ after \d+ was written/);
    const explained = (await explain(lazySync, { plan: smallest.plan }))!;
    expect(explained.faults).toMatchObject([{ kind: 'power-loss', isNeeded: true }]);
    const fixed = { ...smallest.plan, config: { lazySync: false } };
    expect((await trial(lazySync, { seed: fixed.seed, plan: fixed })).result.verdict).toBe('pass');
  });

  it('has nothing to shrink or explain in a trial that passes', async () => {
    expect([await shrink(short), await explain(short, {})]).toEqual([null, null]);
  });

  it('fires a trigger on its own event, and hits the machine that emitted it', async () => {
    const when = { event: 'stored', of: 'n2', nth: 2 };
    const never = { event: 'stored', of: 'reader' };
    const { result } = await trial(
      scripted(
        ...[when, never].map((one) => ({
          kind: 'crash',
          target: 'trigger node',
          when: one,
          durationMs: 100,
        })),
      ),
    );
    expect(result.faults).toMatchObject([
      { affected: [{ machine: 'n2' }], tookEffect: true },
      { skipped: 'its trigger never fired: stored of reader' },
    ]);
  });

  const changed = (change: object) => {
    const { definition } = register;
    const create: typeof definition.create = (one) => ({ ...definition.create(one), ...change });
    return system({ ...definition, roles: 'whoIs' in change ? ['leader'] : [], create });
  };

  it('fails by its own health check, and is inconclusive if nothing was acknowledged', async () => {
    const phases = { ...short.phases, healWithinMs: 1_000 };
    const sick = await trial({ ...short, phases, system: changed({ whyUnhealthy: () => 'sick' }) });
    expect(sick.result.violations).toMatchObject([
      { property: 'converges', about: { obstacle: '1000 ms after healing sick' } },
    ]);
    const operations = () => ({ produced: 1, acknowledged: 0, consumed: 0 });
    const idle = await trial({ ...short, system: changed({ operations }) });
    expect(idle.result).toMatchObject({
      verdict: 'inconclusive',
      reason: 'nothing was acknowledged',
    });
  });

  it('resolves its roles, and skips what it calls unsafe', async () => {
    const whyUnsafe = ({ kind }) => (kind === 'wipe' ? 'it keeps no backup' : null);
    const script = ['pause', 'wipe'].map((kind) => ({ kind, target: 'leader', durationMs: 100 }));
    const own = changed({ whoIs: () => ['n3'], whyUnsafe });
    const { result } = await trial({ ...short, system: own, faults: { script } });
    expect(result.faults.toSorted((a, b) => a.id - b.id)).toMatchObject([
      { affected: [{ machine: 'n3' }] },
      { skipped: 'it keeps no backup' },
    ]);
  });

  it('rejects a handler for an unknown event, and roles that nothing resolves', async () => {
    const checks = [{ name: 'typo', properties: [], on: { raed() {} } }];
    await expect(trial({ ...short, system: changed({ checks }) })).rejects.toThrow(
      'checks.0.on.raed: expected one of stored',
    );
    await expect(trial({ ...short, system: changed({ whoIs: undefined }) })).rejects.toThrow(
      'whoIs: implement it',
    );
  });

  const crash = { kind: 'crash', target: 'n1', durationMs: 1 };
  it.each([
    [{ config: { lazySync: 'yes' } }, 'config.lazySync: '],
    [{ topics: [] }, 'topics'],
    [{ breaks: 'lost-write' }, 'breaks: "lost-write" is not one of'],
    [
      { faults: { script: [{ ...crash, target: 'b1' }] } },
      'faults.script.0.target: "b1" matches nothing',
    ],
    [{ faults: { script: [{ ...crash, kind: 'bit-rot' }] } }, 'faults.script.0.kind: '],
    [{ faults: { script: [{ ...crash, needs: 'copy' }] } }, 'faults.script.0.needs: '],
    [
      { faults: { script: [{ ...crash, when: { event: 'elected' } }] } },
      'when.event: expected one of stored',
    ],
  ])('rejects %j', (fields, message) => {
    expect(() => scenario({ ...short, ...fields } as typeof short)).toThrow(message);
  });

  it('and Kafka reject each other’s plans', async () => {
    const { plan } = await trial(short);
    const kafka = { name: short.name, description: 'It has Kafka.' };
    await expect(trial(kafka, { plan })).rejects.toThrow(
      'the plan is for "register", not for Kafka',
    );
    const other = { scenario: short.name, seed: '1', faults: [], workload: {} };
    await expect(trial(short, { plan: other })).rejects.toThrow('the plan is for "Kafka"');
  });
});

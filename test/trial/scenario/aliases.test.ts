import { describe, expect, it } from 'vitest';
import type { Invariant } from '../../../src/checkers.ts';
import { property, type ScenarioInput, scenario, trial } from '../../../src/index.ts';
import { renamedProperties } from '../../../src/kafka-suite/checks/names.ts';
import { propertyNames } from '../../../src/trial/checks/registry.ts';

const base: ScenarioInput = { name: 'aliases', description: 'Old and new names.' };
const own = (name: string) => property({ name, sentence: 'it happened', say: () => 'it did' });

describe('old and new names in a scenario', () => {
  it('give the same scenario', () => {
    const checks = { properties: [own('mine')], checkers: [() => {}] };
    const renamed = scenario({
      ...base,
      checks,
      limp: 'random',
      faults: { points: 'random' },
      breaks: 'admin-api-consistent',
      mayBreak: ['reads-stop-at-lso'],
    });
    const old = scenario({
      ...base,
      judge: checks,
      limp: 'drawn',
      faults: { points: 'drawn' },
      breaks: 'tells-what-is',
      mayBreak: ['shows-what-is-decided'],
    });
    expect(renamed).toEqual(old);
    expect(renamed).toMatchObject({ breaks: 'tells-what-is', limp: 'drawn' });
    expect(scenario(renamed)).toEqual(renamed);
  });

  it('keep the checks of a scenario that is extended', () => {
    const first = scenario({ ...base, checks: { properties: [own('first')] } });
    const second = scenario({ ...first, checks: { properties: [own('second')] } });
    expect(second.judge.properties.map(({ name }) => name)).toEqual(['first', 'second']);
  });

  it('leave a custom property its name', () => {
    const name = 'no-busy-loop';
    expect(scenario({ ...base, judge: { properties: [own(name)] }, breaks: name }).breaks).toBe(
      name,
    );
  });

  it('rename only properties that exist, to names that are free', () => {
    const ids: readonly string[] = propertyNames;
    expect([...renamedProperties.keys()].filter((id) => !ids.includes(id))).toEqual([]);
    expect([...renamedProperties.values()].filter((name) => ids.includes(name))).toEqual([]);
  });

  it('accept appliesWhen for pledge', () => {
    const definition = { name: 'mine', sentence: 'it happened', say: () => 'it did' };
    expect(property({ ...definition, appliesWhen: 'idempotence' })).toEqual(
      property({ ...definition, pledge: 'idempotence' }),
    );
  });

  it('call the handlers of an invariant equally often', async () => {
    const calls = new Map<keyof Invariant, number>();
    const count = (name: keyof Invariant) => () => void calls.set(name, (calls.get(name) ?? 0) + 1);
    const invariant: Invariant = {
      onResponse: { Produce: count('onResponse') },
      statements: { Produce: count('statements') },
      onRequest: { Produce: count('onRequest') },
      demands: { Produce: count('demands') },
      onReceive: { BrokerHeartbeat: count('onReceive') },
      receipts: { BrokerHeartbeat: count('receipts') },
    };
    const given = scenario({
      ...base,
      workload: { producers: 1, consumers: 1, recordsPerSecond: 5 },
      phases: { warmUpMs: 1_000, chaosMs: 0, calmMs: 0 },
      checks: { invariants: [() => invariant] },
    });
    await trial(given, { seed: 1 });
    expect(calls.size).toBe(6);
    expect([calls.get('onResponse'), calls.get('onRequest'), calls.get('onReceive')]).toEqual([
      calls.get('statements'),
      calls.get('demands'),
      calls.get('receipts'),
    ]);
  });
});

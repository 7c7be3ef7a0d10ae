import { describe, expect, it } from 'vitest';
import {
  needsOf,
  type Outcome,
  OutOfTime,
  settingsOf,
} from '../../../src/harness/search/explain/needs.ts';
import { explanationInWords } from '../../../src/report/explanation.ts';
import { SimRandom } from '../../../src/sim/random.ts';
import { generatePlan } from '../../../src/trial/generate/plan.ts';
import type { Plan } from '../../../src/trial/scenario/plan.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';
import { saferSettings } from '../../../src/trial/search/safer-settings.ts';

const crash = { kind: 'crash', target: 'b1', atMs: 4_000, durationMs: 8_000 } as const;
const pause = { kind: 'pause', target: 'b2', atMs: 1_000, durationMs: 500 } as const;

const asked = scenario({
  name: 'explained',
  description: 'Two faults, of which one matters.',
  workload: { acks: 1, idempotent: false },
  phases: { chaosMs: 30_000 },
  faults: { script: [pause, crash] },
});
const plan = generatePlan(asked, '1', new SimRandom('explained/1', 'plan/'));

/** A cluster that breaks where a crash of b1 lasts from 10 to 15 s of chaos. */
const breaksLate = async ({ faults }: Plan): Promise<Outcome> => {
  const found = faults.find(({ kind }) => kind === 'crash');
  if (found === undefined) return 'holds';
  return found.atMs <= 10_000 && found.atMs + found.durationMs >= 10_500 ? 'breaks' : 'holds';
};

describe('what a failure needs', () => {
  it('is the faults without which the promise is kept', async () => {
    const needs = await needsOf(plan, breaksLate);
    expect(needs!.map(({ kind, isNeeded }) => [kind, isNeeded])).toEqual([
      ['pause', false],
      ['crash', true],
    ]);
  });

  it('is not the time for which a fault waits for its moment', async () => {
    const [, need] = (await needsOf(plan, breaksLate, undefined, ['crash']))!;
    expect(need).toMatchObject({ isNeeded: true, lasting: null });
  });

  it('is not looked for among faults that nobody has shrunk', async () => {
    const many = { ...plan, faults: Array.from({ length: 50 }, () => plan.faults[0]!) };
    expect(await needsOf(many, () => Promise.reject(new Error('it ran')))).toBeNull();
  });

  it('is how long a fault lasts, how early and how late it hits, to a few per cent', async () => {
    const [, need] = (await needsOf(plan, breaksLate))!;
    const { lasting, earliest, latest } = need!;
    expect(lasting!.holdsMs).toBeLessThan(6_500);
    expect(lasting!.breaksMs).toBeGreaterThanOrEqual(6_500);
    expect(lasting!.breaksMs - lasting!.holdsMs).toBeLessThan(200);
    expect([earliest!.holdsMs < 2_500, earliest!.breaksMs >= 2_500]).toEqual([true, true]);
    expect([latest!.holdsMs > 10_000, latest!.breaksMs <= 10_000]).toEqual([true, true]);
  });

  it('is how strong a fault is, where half of it is not enough', async () => {
    const slow = {
      kind: 'slow-disk',
      target: 'b1',
      atMs: 0,
      durationMs: 500,
      factor: 100,
    } as const;
    const fault = { ...plan.faults[0]!, ...slow } as Plan['faults'][number];
    const needs = await needsOf({ ...plan, faults: [fault] }, async ({ faults: [given] }) =>
      given?.kind === 'slow-disk' && given.factor >= 30 ? 'breaks' : 'holds',
    );
    expect(needs![0]!.parameters).toEqual([{ name: 'factor', breaks: 30, holds: 29 }]);
  });

  it.each([
    [1, [false, null], ['faults']],
    [4, [false, true], ['limits']],
  ])(
    'is what was found in the first %i trials when time runs out',
    async (trials, needed, parts) => {
      let left = trials;
      const unfinished = new Set<string>();
      const run = (tried: Plan) =>
        left-- > 0 ? breaksLate(tried) : Promise.reject(new OutOfTime());
      const faults = await needsOf(plan, run, (part) => unfinished.add(part));
      expect(faults!.map(({ isNeeded }) => isNeeded)).toEqual(needed);
      expect(faults![1]).toMatchObject({ isMoved: false, lasting: null });
      expect([...unfinished]).toEqual(parts);
      const explanation = {
        faults,
        settings: [],
        futures: [],
        runs: trials,
        unfinished: parts as never,
      };
      expect(explanationInWords(explanation, []).at(-1)).toMatch(/^Not finished within the time/);
    },
  );

  it('is no Kafka setting when only a service runs and fails', async () => {
    const service = { ...plan, workload: { ...plan.workload, producers: 0 } };
    const tried = async (hitsNodes: boolean): Promise<string[]> =>
      (await settingsOf(saferSettings(service, hitsNodes), breaksLate)).map(
        ({ setting }) => setting,
      );
    expect(await tried(false)).toEqual([]);
    expect(await tried(true)).toContain('flush.messages');
    expect(await tried(true)).not.toContain('acks');
  });

  it('is a setting, where a safer one keeps the promise; what cannot be run is left out', async () => {
    const settings = await settingsOf(saferSettings(plan, true), async ({ workload, topics }) => {
      if (topics !== undefined && topics[0]!.configs['flush.messages'] === '1') return 'impossible';
      return workload.acks === 'all' ? 'holds' : 'breaks';
    });
    expect(settings).toContainEqual({ setting: 'acks', from: '1', to: 'all', holds: true });
    expect(settings.map(({ setting }) => setting)).not.toContain('flush.messages');
  });
});

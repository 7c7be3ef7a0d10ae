/** Faults that affect single requests, and the steps of what clients say with coordinators. */
import { describe, expect, it } from 'vitest';
import swarm from '../../../scenarios/swarm.ts';
import { sightNames, sightsOf } from '../../../src/kafka-suite/faults/sights.ts';
import { faultEffectInWords } from '../../../src/report/text/words.ts';
import { SimRandom } from '../../../src/sim/random.ts';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import type { FaultInput } from '../../../src/trial/faults/registry.ts';
import { generatePlan } from '../../../src/trial/generate/plan.ts';
import { survivesAll } from '../../../src/trial/scenario/survives.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

async function tried(workload: object, ...script: FaultInput[]) {
  const given = scenario({
    name: 'requests',
    description: 'Single requests are affected.',
    cluster: { settings: { transactionStateLogNumPartitions: 1, offsetsTopicNumPartitions: 1 } },
    topics: [{ name: 'orders', partitions: 2, configs: { 'min.insync.replicas': '2' } }],
    workload: { producers: 1, consumers: 1, ...workload },
    phases: { warmUpMs: 5_000, chaosMs: 8_000, calmMs: 500 },
    faults: { script },
  });
  const { result, plan } = await runTrial(given, '1');
  const broken = result.violations.map(({ property }) => property);
  return { faults: result.faults, plan, broken, isSurvived: survivesAll(given, plan) };
}

const everywhere = { target: 'all brokers', durationMs: 900 };

describe('a request that its own repetition overtakes', () => {
  const late = { kind: 'late-request', hangsUp: true, ...everywhere } as const;

  const both = [late, { kind: 'stragglers', ...everywhere }] as const;

  it.each(both)('by $kind is written twice, unless its producer is idempotent', async (fault) => {
    const broken = async (idempotent: boolean) => {
      const given = scenario({
        name: 'overtaken',
        description: 'A produce is overtaken.',
        workload: { idempotent },
        phases: { chaosMs: 1_000, calmMs: 500 },
        faults: { script: [fault] },
        breaks: 'duplicate',
      });
      return (await runTrial(given, '1')).result.violations.map(({ property }) => property);
    };
    expect(await broken(false)).toContain('duplicate');
    expect(await broken(true)).toEqual([]);
  });

  it('ends a later transaction in the first protocol only, as the budget knows', async () => {
    const script = [0, 1, 2, 3, 4, 5].map((nth) => ({
      ...late,
      api: 'WriteTxnMarkers',
      atMs: nth * 1_000,
    }));
    const speaking = (protocol: number) =>
      tried({ transactions: { protocol, records: 10, abortPerMille: 0 } }, ...script);
    const first = await speaking(1);
    expect(first.broken).toContain('precommitted-read');
    expect(first.isSurvived).toBe(false);
    expect(await speaking(2)).toMatchObject({ broken: [], isSurvived: true });
  });
});

it('an answer is lost of the API that is named, and of no other', async () => {
  const lost = (api: string) => ({ kind: 'lost-response', api, ...everywhere }) as const;
  const { faults, broken } = await tried({ transactions: {} }, lost('EndTxn'), {
    ...lost('JoinGroup'),
    atMs: 1,
  });
  expect(faultEffectInWords(faults[0]!)).toContain('lost 1 EndTxn responses');
  expect(faults[1]!.tookEffect).toBe(false);
  expect(broken).toEqual([]);
});

it('a producer that is stopped while it is frozen begins no transaction when it wakes', async () => {
  const script = [0, 2_000, 4_000, 6_000].flatMap((atMs): FaultInput[] => [
    { kind: 'pause', target: 'p1', atMs, durationMs: 1_000 },
    { kind: 'restart', target: 'p1', atMs: atMs + 1, durationMs: 0 },
  ]);
  const { broken } = await tried({ recordsPerSecond: 5, transactions: { records: 1 } }, ...script);
  expect(broken).toEqual([]);
});

describe('the steps of groups and transactions', () => {
  const groups = [
    { name: 'billing', members: 2 },
    { name: 'shipping', members: 2, protocol: 'consumer' },
  ];

  it('can each be waited for', async () => {
    const waiting = sightsOf('groups', 'transactions').map((event): FaultInput => {
      return { kind: 'clock-jump', target: 'c1', durationMs: 10, when: { event } };
    });
    const restarts = ['m1', 'm3', 'p1'].map((target): FaultInput => {
      return { kind: 'restart', target, atMs: 100, durationMs: 7_000 };
    });
    const moves = {
      kind: 'restart',
      target: 'coordinator of billing',
      atMs: 15_000,
      durationMs: 2_000,
    } as const;
    const { faults, plan } = await tried(
      { groups, transactions: {} },
      ...waiting,
      ...restarts,
      moves,
    );
    expect(faults.flatMap(({ at, id }) => (at < 0 ? plan.faults[id]!.when!.event : []))).toEqual(
      [],
    );
  });

  it('name the client that asked', async () => {
    const when = { event: 'offset-commit-response', of: 'm2' } as const;
    const { faults } = await tried(
      { groups },
      { kind: 'crash', target: 'trigger client', durationMs: 100, when },
    );
    expect(faults[0]!.affected).toMatchObject([{ machine: 'm2', effect: { killed: 1 } }]);
  });

  it('are all generated by a swarm, within its budget', () => {
    const plans = Array.from({ length: 40 }, (_, seed) =>
      generatePlan(swarm, String(seed), new SimRandom(`swarm/${seed}`, 'plan/')),
    );
    const generated = plans.flatMap(({ faults }) =>
      faults.flatMap(({ when }) => when?.event ?? []),
    );
    // A swarm has no services.
    const expected = sightNames.filter((name) => !sightsOf('services').includes(name));
    expect(new Set(generated)).toEqual(new Set(expected));
    expect(plans.filter((plan) => !survivesAll(swarm, plan))).toEqual([]);
  });
});

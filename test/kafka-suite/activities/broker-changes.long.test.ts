import { afterEach, describe, expect, it, vi } from 'vitest';
import swarm from '../../../scenarios/swarm.ts';
import { Admin } from '../../../src/kafka/client/admin/admin.ts';
import { ReplicationThrottle, Throttle } from '../../../src/kafka/replication/throttle/throttle.ts';
import { isBrokerChange } from '../../../src/kafka-suite/activities/registry.ts';
import { SimRandom } from '../../../src/sim/random.ts';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import { generatePlan } from '../../../src/trial/generate/plan.ts';
import { checkPlan } from '../../../src/trial/scenario/check-plan.ts';
import { configured } from '../../../src/trial/scenario/plan.ts';
import type { ScenarioInput } from '../../../src/trial/scenario/scenario.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';
import { isFree } from '../../../src/trial/search/vary-activities.ts';

const add = (broker: number, atMs: number, more = {}) =>
  ({ kind: 'add-broker', by: 'a1', broker, atMs, ...more }) as const;
const remove = (broker: number, atMs: number, more = {}) =>
  ({ kind: 'remove-broker', by: 'a1', broker, atMs, ...more }) as const;

const changing = (script: readonly object[], more: Partial<ScenarioInput> = {}) =>
  scenario({
    name: 'changing',
    description: 'Brokers join and leave.',
    cluster: { spareBrokers: 1, settings: { replicaFetchMaxBytes: 4_096 } },
    topics: [{ name: 'orders', partitions: 4 }],
    workload: { producers: 1, consumers: 0, recordsPerSecond: 10, recordBytes: 2_000 },
    phases: { warmUpMs: 8_000, chaosMs: 3_000, calmMs: 0, healWithinMs: 15_000 },
    activities: { script: script as never },
    ...more,
  });

const run = async (...given: Parameters<typeof changing>) => runTrial(changing(...given), '1');
const violated = async (...given: Parameters<typeof changing>) =>
  (await run(...given)).result.violations;

afterEach(() => vi.restoreAllMocks());

describe('a change of brokers', () => {
  it('continues after a crash of the admin client, and is exercised with its throttle', async () => {
    const script = [{ kind: 'crash', target: 'a1', atMs: 600, durationMs: 1_500 }] as const;
    const changes = [add(4, 0, { throttle: 50_000 }), remove(4, 1_000)];
    const { history, result } = await run(changes, { faults: { script: [...script] } });
    expect(result).toMatchObject({ verdict: 'pass', faults: [{ tookEffect: true }] });
    const done = history.operations.all.filter(({ about }) => about.step === 'done');
    expect(done.map(({ kind }) => kind)).toEqual(['add-broker', 'remove-broker']);
    expect(result.exercised!['throttle-respected']!.times).toBeGreaterThan(20);
    const left = history.views.flatMap(({ configs }) => configs.map(({ values }) => values));
    expect(JSON.stringify(left)).not.toContain('throttled');
  });

  it('skips faults on a broker before it joins and after it has left', async () => {
    const crash = (target: string, atMs: number) =>
      ({ kind: 'crash', target, atMs, durationMs: 100 }) as const;
    const faults = { script: [crash('b4', 0), crash('b4', 6_000), crash('all brokers', 6_500)] };
    const acceptGaps = ['fault-without-effect:crash'];
    const { result } = await run([add(4, 500), remove(4, 600)], { faults, acceptGaps });
    const skipped = 'b4 is not in the cluster at that time';
    expect(result.verdict).toBe('pass');
    expect(result.faults.map(({ skipped }) => skipped)).toEqual([skipped, skipped, null]);
    expect(result.faults[2]!.affected.map(({ machine }) => machine)).toEqual(['b1', 'b2', 'b3']);
  });

  it('fails the trial if the replicas never move', async () => {
    vi.spyOn(Admin.prototype, 'alterReassignments').mockResolvedValue();
    expect((await violated([add(4, 0)]))[0]).toMatchObject({
      property: 'broker-change-completes',
      about: { broker: 4, step: 'moving replicas' },
    });
  });

  it('fails the trial if the broker stays registered', async () => {
    vi.spyOn(Admin.prototype, 'unregisterBroker').mockResolvedValue();
    const [first] = await violated([add(4, 0), remove(4, 1)]);
    expect(first).toMatchObject({
      property: 'admin-api-consistent',
      about: { told: 'registered' },
    });
  });

  it('fails the trial if a throttle is ignored, on either side', async () => {
    vi.spyOn(Throttle.prototype, 'isExceeded', 'get').mockReturnValue(false);
    const found = await violated([add(4, 0, { throttle: 20_000 })]);
    expect(new Set(found.map(({ property, about }) => `${property} ${about.side}`))).toEqual(
      new Set(['throttle-respected leader', 'throttle-respected follower']),
    );
  });

  it('fails the trial if a leader holds back records from a replica that is not listed', async () => {
    vi.spyOn(ReplicationThrottle.prototype, 'covers').mockReturnValue(true);
    const configs = { 'leader.replication.throttled.rate': '20000' };
    const move = { kind: 'move-partition', by: 'a1', topic: 'orders', partition: null };
    const script = [
      { kind: 'alter-broker', by: 'a1', configs },
      { ...move, atMs: 1_000, change: 'replace' },
    ];
    const found = await violated(script, {
      cluster: { brokers: 4, settings: { replicaFetchMaxBytes: 4_096 } },
    });
    expect(found.map(({ property }) => property)).toContain('wakes-waiting-requests');
  });
});

it.each([
  [
    [add(3, 0)],
    {},
    'broker: 3 is not an unused spare broker: use 4, or raise cluster.spareBrokers',
  ],
  [[add(4, 0), add(4, 1)], {}, '1 (add-broker).broker: 4 is not an unused spare'],
  [[remove(4, 0), add(4, 1)], {}, '4 is not in the cluster at that time'],
  [[remove(2, 0)], {}, '2 is also a controller'],
  [
    [remove(2, 0)],
    { cluster: { controllers: 1 } },
    'leaves 2 brokers for a replication factor of 3',
  ],
  [[add(4, 5), remove(4, 5)], {}, 'atMs: another broker changes at 5'],
  [[add(4, 0, { throttleForMs: 5 })], {}, 'throttleForMs: there is no throttle'],
  [[], { cluster: { spareBrokers: 198 } }, 'exceed 200 together: use at most 197'],
])('rejects %j %j', (script, more, message) => {
  expect(() => changing(script, more)).toThrow(message);
});

it('is generated for some seeds of a swarm, in valid plans', () => {
  const sequences = new Set<string>();
  for (let seed = 0; seed < 80; seed++) {
    const plan = generatePlan(swarm, String(seed), new SimRandom(String(seed), 'plan/'));
    const changes = (plan.activities ?? []).filter(isBrokerChange);
    sequences.add(changes.map(({ kind }) => kind).join());
    if (changes.length === 0) continue;
    checkPlan(configured(swarm, plan), plan);
    // A hunt must not move, repeat or drop them.
    expect(changes.some(isFree)).toBe(false);
  }
  expect(sequences).toEqual(new Set(['', 'add-broker', 'add-broker,remove-broker']));
});

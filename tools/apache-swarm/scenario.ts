/** Short scenarios that aim at restarts within a session, coordinators and transactions. */

import { type Scenario, type ScenarioInput, scenario } from '../../src/index.ts';
import { SimRandom } from '../../src/sim/random.ts';

type Fault = NonNullable<NonNullable<ScenarioInput['faults']>['script']>[number];

/** Each broker role, with a client that depends on it and a request to hold. */
const roles = [
  ['transaction coordinator of p1', 'p1', 'EndTxn'],
  ['transaction coordinator of m1', 'm1', 'EndTxn'],
  ['coordinator of billing', 'm1', 'TxnOffsetCommit'],
  ['leader of orders-0', 'p1', 'Produce'],
  ['leader of results-0', 'm2', 'Produce'],
] as const;

const stalls: Fault = { kind: 'stall-threads', target: 'all brokers', durationMs: 7_000 };

/** With `losesPower`, the node loses power instead, and threads of all brokers stall. */
export function scenarioOf(seed: number, losesPower = false): Scenario {
  const random = new SimRandom(String(seed), 'apache-swarm/').stream('scenario');
  const oneOf = <const T>(all: readonly T[]): T => all[random.int(all.length)]!;
  const [target, client, api] = oneOf(roles);
  const [heldMs, downAtMs] = [500 + random.int(1_000), 1_500 + random.int(1_500)];
  const atRandom = (): { atMs: number; durationMs: number } => ({
    atMs: random.int(5_000),
    durationMs: 200 + random.int(4_000),
  });
  const optional: Fault[] = [
    {
      kind: 'late-request',
      target: client,
      api,
      hangsUp: oneOf([true, false]),
      durationMs: heldMs,
    },
    { kind: 'isolate', target, from: 'brokers', atMs: heldMs - 100, durationMs: downAtMs },
    {
      kind: oneOf(['crash', 'pause']),
      target: client,
      atMs: downAtMs,
      durationMs: atRandom().durationMs,
    },
    oneOf<Fault>([
      {
        kind: 'late-request',
        target: oneOf(roles)[0],
        api: 'WriteTxnMarkers',
        hangsUp: true,
        ...atRandom(),
      },
      { kind: oneOf(['lost-response', 'pause', 'crash']), target: oneOf(roles)[0], ...atRandom() },
      {
        kind: 'clock-jump',
        target: oneOf(roles)[0],
        offsetMs: oneOf([-20_000, 20_000]),
        ...atRandom(),
      },
    ]),
  ];
  const configs = { 'min.insync.replicas': '2' };
  const timeoutMs = oneOf([3_000, 30_000]);
  return scenario({
    name: `apache-${seed}`,
    description: `The ${target} restarts within its session.`,
    cluster: {
      controllers: oneOf(['combined', 1]),
      settings: {
        offsetsTopicNumPartitions: 1,
        transactionStateLogNumPartitions: 1 + random.int(2),
      },
    },
    topics: ['orders', 'results'].map((name) => ({ name, partitions: 2 + random.int(2), configs })),
    workload: {
      producers: 1,
      consumers: 1,
      recordsPerSecond: 10,
      transactions: { records: 3 + random.int(4), timeoutMs, protocol: oneOf([1, 2, 2]) },
      groups: [
        {
          name: 'billing',
          members: 2,
          protocol: oneOf(['classic', 'consumer']),
          static: oneOf([true, false]),
          topics: ['orders'],
          results: 'results',
          commits: 'with-results',
          transactionTimeoutMs: timeoutMs,
        },
      ],
    },
    phases: { warmUpMs: 7_000, chaosMs: 7_000, calmMs: 1_000 },
    faults: {
      script: [
        {
          kind: losesPower ? 'power-loss' : oneOf(['crash', 'crash', 'restart']),
          target,
          atMs: downAtMs,
          durationMs: 100,
        },
        ...optional.filter(() => random.int(4) > 0),
        ...(losesPower ? [stalls] : []),
      ],
    },
  });
}

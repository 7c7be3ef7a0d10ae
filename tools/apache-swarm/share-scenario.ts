/** Short scenarios with a generated share group. Odd seeds have one broker, and even ones three. */
import { type Scenario, type ScenarioInput, scenario } from '../../src/index.ts';
import { SimRandom } from '../../src/sim/random.ts';

type Fault = NonNullable<NonNullable<ScenarioInput['faults']>['script']>[number];

const ofClients = ['ShareFetch', 'ShareAcknowledge', 'ShareGroupHeartbeat'] as const;
const roles = ['leader of orders-0', 'coordinator of jobs', 'b1'];

export function shareScenarioOf(seed: number): Scenario {
  const random = new SimRandom(String(seed), 'apache-swarm/').stream('share');
  const oneOf = <const T>(all: readonly T[]): T => all[random.int(all.length)]!;
  const when = (): { atMs: number; durationMs: number } => ({
    atMs: random.int(6_000),
    durationMs: 200 + random.int(4_000),
  });
  const onRequests = (api: string): Fault => ({
    ...oneOf([{ kind: 'lost-response' }, { kind: 'late-request', hangsUp: oneOf([true, false]) }]),
    target: 'all brokers',
    api,
    ...when(),
  });
  const brokers = seed % 2 === 1 ? 1 : 3;
  const minInsyncReplicas = Math.min(2, brokers);
  return scenario({
    name: `apache-share-${seed}`,
    description: 'Faults hit a broker, a member and the requests of a share group.',
    cluster: {
      brokers,
      controllers: 'combined',
      settings: {
        brokerSessionTimeoutMs: 2_000,
        brokerHeartbeatIntervalMs: 400,
        offsetsTopicNumPartitions: 1,
        offsetsTopicReplicationFactor: brokers,
        transactionStateLogNumPartitions: 1,
        transactionStateLogReplicationFactor: brokers,
        transactionStateLogMinIsr: minInsyncReplicas,
        topicDefaults: { minInsyncReplicas },
      },
    },
    topics: ['orders', 'payments'].map((name) => ({
      name,
      partitions: 1,
      replicationFactor: brokers,
    })),
    workload: {
      producers: 2,
      consumers: 0,
      recordsPerSecond: brokers === 1 ? 80 : 30,
      lingerMs: 300,
      each: [{ transactions: { records: 15, abortPerMille: 300, timeoutMs: 5_000 } }],
      shareGroups: [{ name: 'jobs', random: true }],
    },
    phases: { warmUpMs: 5_000, chaosMs: 10_000, calmMs: 1_000 },
    activities: { random: { everyMs: 5_000, kinds: ['add-partitions', 'delete-records'] } },
    faults: {
      script: [
        { kind: oneOf(['crash', 'restart', 'pause', 'isolate']), target: oneOf(roles), ...when() },
        { kind: oneOf(['crash', 'pause', 'isolate']), target: 'a member of jobs', ...when() },
        onRequests(oneOf(ofClients)),
        onRequests(oneOf(['WriteShareGroupState', 'WriteShareGroupState', 'ReadShareGroupState'])),
      ],
    },
  });
}

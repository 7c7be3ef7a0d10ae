/** Kafka's part of the service mix. Brokers fail one at a time, in ways that destroy no data. */

import { drawOne } from '../../base/draw.ts';
import type { RandomStream } from '../../host/random.ts';
import { loadMachine } from '../../kafka-services/load/load.ts';
import { endsOfExpected, isFlow, isHandled } from '../../kafka-services/results/declare.ts';
import type { Cast } from '../../kafka-suite/faults/targets/target.ts';
import { generateMix } from '../../services/faults/mix.ts';
import type { MixPart, Pattern } from '../../services/faults/patterns.ts';
import { bursts, powerLosses } from '../../services/faults/patterns.ts';
import { dependenciesOf, ownMachinesOf } from '../../services/machines/schema.ts';
import type { Fault } from '../faults/registry.ts';
import { faultSchema } from '../faults/registry.ts';
import { serversOf } from '../scenario/addresses.ts';
import { hasCluster } from '../scenario/no-cluster.ts';
import type { Scenario } from '../scenario/scenario.ts';

function brokerOutages(partitions: readonly string[], hasServices: boolean): MixPart {
  const onLeader =
    (kind: string, leastMs: number, mostMs: number): Pattern =>
    ({ random, between }) => {
      const target = `leader of ${drawOne(partitions, random)}`;
      return [{ kind, target, durationMs: between(leastMs, mostMs), needs: 'healthy' }];
    };
  // Clients still reach it, for longer than the 9 s after which another leader is elected. No other
  // fault of the mix tells `acks=1` from `acks=all`.
  const isolate = onLeader('isolate', 11_000, 16_000);
  // The service dies while its requests wait for a broker.
  const crashWhileWaiting: Pattern = (c) => [
    ...onLeader(drawOne(['pause', 'crash'], c.random), 3_000, 3_000)(c),
    {
      kind: 'crash',
      target: drawOne(c.instances, c.random),
      atMs: c.between(500, 2_500),
      durationMs: 1_000,
    },
  ];
  const patterns = [
    isolate,
    isolate,
    isolate,
    onLeader('crash', 1_000, 15_000),
    onLeader('restart', 1_000, 8_000),
    ...(hasServices ? [crashWhileWaiting] : []),
  ];
  return { name: 'broker-outages', share: 0.5, rest: 0.5, patterns };
}

/** Not where keys must stay in their partitions: joins, aggregates and compacted topics. */
function addedPartitions({ load, expect, topics }: Scenario, services: string[]): MixPart[] {
  const [topic, ...others] = new Set(load.flatMap((one) => (one.preload ? [] : one.topic || [])));
  const policy = topics.find(({ name }) => name === topic)?.configs['cleanup.policy'];
  if (
    !topic ||
    others.length > 0 ||
    !expect.every((one) => isFlow(one) || isHandled(one)) ||
    policy?.includes('compact')
  )
    return [];
  // The restart spares the trial the five minutes after which clients refresh their metadata.
  const grow: Pattern = () => [
    { kind: 'grow-topic', target: loadMachine, topic, durationMs: 0 },
    ...services.map((name) => {
      return { kind: 'rolling-restart', target: `every ${name}`, atMs: 4_000, durationMs: 2_000 };
    }),
  ];
  return [{ name: 'added-partitions', share: 0.2, rest: 1, most: 1, patterns: [grow] }];
}

/** Without a server, a `read` function can only be reading files. */
const endsInFiles = ({ expect, machines }: Scenario): boolean =>
  expect
    .flatMap(endsOfExpected)
    .some(
      ({ kind, read }) =>
        kind === 'file' || (read && !Object.values(machines).some(({ server }) => server)),
    );

export function drawServiceFaults(
  scenario: Scenario,
  { partitions }: Cast,
  random: RandomStream,
  only: readonly string[] = [],
): Fault[] {
  const { faults, phases, machines, load } = scenario;
  if (faults.service === undefined) return [];
  const instances = ownMachinesOf(scenario);
  const services = [...instances.keys()].filter((name) => !machines[name]!.setUp);
  const mayCrash = services.length > 0 && !faults.service.without?.includes('crashes');
  const parts = [
    ...(hasCluster(scenario) ? [brokerOutages(partitions, mayCrash)] : []),
    ...(load.length > 0 ? [bursts(loadMachine)] : []),
    ...addedPartitions(scenario, services),
    ...(services.length > 0 && endsInFiles(scenario) ? [powerLosses] : []),
  ];
  const needed = load.some(({ setUp }) => setUp)
    ? [...instances.values()].flat()
    : load.flatMap(({ http }) => (http ? serversOf(scenario, http) : []));
  const mix = { ...faults.service, chaosMs: phases.chaosMs, machines, needed, parts, only };
  // With no server to lose, isolation would never take effect, and a sweep would report that.
  const hasServers = hasCluster(scenario) || dependenciesOf(scenario).size > 0;
  return generateMix(mix, random)
    .filter(({ kind }) => hasServers || kind !== 'isolate')
    .filter(({ kind }) => faults.kinds.every(({ name }) => name !== kind))
    .map((fault) => faultSchema.parse(fault));
}

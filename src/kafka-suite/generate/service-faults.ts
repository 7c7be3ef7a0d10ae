/** Kafka's part of the service mix. Brokers fail one at a time, in ways that destroy no data. */

import { drawOne } from '../../base/draw.ts';
import type { RandomStream } from '../../host/random.ts';
import type { MessagingFaults, Pattern } from '../../services/faults/mix.ts';
import { generateMix } from '../../services/faults/mix.ts';
import { dependenciesOf } from '../../services/machines/schema.ts';
import { serversOf } from '../config/addresses.ts';
import { hasCluster } from '../config/no-cluster.ts';
import type { Scenario } from '../config/scenario.ts';
import type { Fault } from '../faults/registry.ts';
import { faultSchema } from '../faults/registry.ts';
import type { Cast } from '../faults/targets/target.ts';

const healthy = { needs: 'whole' } as const;

/**
 * Clients still reach it, for longer than the 9 s after which another leader is elected. No other
 * fault of the mix tells `acks=1` from `acks=all`, so every seed that aims at brokers has it.
 */
const isolateLeader: Pattern = (c) => [
  { kind: 'isolate', target: c.server, durationMs: c.between(11_000, 16_000), ...healthy },
];

const onBrokers: readonly Pattern[] = [
  (c) => [{ kind: 'crash', target: c.server, durationMs: c.between(1_000, 15_000), ...healthy }],
  (c) => [{ kind: 'restart', target: c.server, durationMs: c.between(1_000, 8_000), ...healthy }],
  (c) => {
    const [api, answers] = [
      drawOne(['Produce', 'Produce', 'OffsetCommit'], c.random),
      c.between(1, 4),
    ];
    return [{ kind: 'lost-answer', target: c.server, api, answers, durationMs: 5_000, ...healthy }];
  },
];

/** The service dies while its requests wait for a broker. */
const crashWhileWaiting: Pattern = (c) => [
  {
    kind: drawOne(['pause', 'crash'] as const, c.random),
    target: c.server,
    durationMs: 3_000,
    ...healthy,
  },
  { kind: 'crash', target: c.machine, atMs: c.atMs + c.between(500, 2_500), durationMs: 1_000 },
];

export function drawServiceFaults(
  scenario: Scenario,
  { partitions }: Cast,
  random: RandomStream,
): Fault[] {
  const { faults, phases, machines, load } = scenario;
  if (faults.service === undefined) return [];
  const messaging: MessagingFaults = {
    events: ['fetch-answered', 'produce-answered', 'commit-answered'],
    servers: partitions.map((partition) => `leader of ${partition}`),
    always: isolateLeader,
    alone: onBrokers,
    withService: [crashWhileWaiting],
  };
  const loaded = load.flatMap(({ http }) => (http ? serversOf(scenario, http) : []));
  const mix = {
    ...faults.service,
    chaosMs: phases.chaosMs,
    machines,
    loaded,
    messaging: hasCluster(scenario) ? messaging : null,
  };
  // With no server to lose, isolation would never take effect, and a sweep would report that.
  const hasServers = hasCluster(scenario) || dependenciesOf(scenario).size > 0;
  return generateMix(mix, random)
    .filter(({ kind }) => hasServers || kind !== 'isolate')
    .map((fault) => faultSchema.parse(fault));
}

/** The scenarios, faults and triggers that need the simulation. */

import { type Abilities, allAbilities } from '../../services/commands/abilities.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { hasServices } from '../scenario/service-fields.ts';
import { lackedFeature } from './features.ts';

/** These damage synced bytes, or replace a node's identity or settings. */
const simulatedKinds: ReadonlySet<string> = new Set([
  'replaced-disk',
  'bit-rot',
  'misdirected-write',
  'unreadable-sector',
  'reconfigure',
]);

/** In real time, a node has the host's disk and scheduler. */
const virtualKinds: ReadonlySet<string> = new Set([
  ...['full-disk', 'slow-disk', 'stalled-disk', 'failed-sync', 'ignored-sync', 'read-error'],
  ...['power-loss', 'wipe', 'failed-directory', 'slow-start', 'stall-threads'],
]);

const swarmKinds: ReadonlySet<string> = new Set([
  ...['crash', 'power-loss', 'pause', 'restart'],
  ...['isolate', 'one-way-partition', 'clog', 'flapping-link', 'stragglers', 'slow-connection'],
  ...['lost-response', 'late-request'],
  ...['full-disk', 'slow-disk', 'stalled-disk', 'failed-sync', 'read-error'],
]);

/**
 * Whether a swarm on Apache Kafka generates this kind. The others need the simulation or more
 * nodes, or change a clock, on which Kafka's timeouts depend by design.
 */
export const isOfSwarm = (kind: string): boolean => swarmKinds.has(kind);

/** No file and no response shows these. */
const internalEvents: ReadonlySet<string> = new Set([
  ...['log-opened', 'isr-expanding', 'quorum-candidate', 'vote-granted', 'voter-change-appended'],
]);

interface PlannedFault {
  readonly kind: string;
  readonly when?: { readonly event: string } | undefined;
}

/** The fault's kind or trigger, if a real node cannot have it. */
export function simulatedPartOf(
  { kind, when }: PlannedFault,
  can: Abilities = allAbilities,
): string | null {
  if (simulatedKinds.has(kind) || (!can.simulatesDevices && virtualKinds.has(kind))) return kind;
  return when && internalEvents.has(when.event) ? when.event : null;
}

const mostNodes = 9;

/** Why the scenario cannot run on Apache Kafka; null if it can. */
export function whySimulatedOnly(
  scenario: Scenario,
  can: Abilities = allAbilities,
  version = '4.4',
): string | null {
  const { faults, cluster, topics, requires = [], checks } = scenario;
  // The first kind of a list is the scenario's subject.
  const main = [
    ...faults.script,
    ...(faults.random?.kinds?.slice(0, 1) ?? []).map((kind) => ({ kind })),
  ];
  const part = main.map((one) => simulatedPartOf(one, can)).find(Boolean);
  const nodes = cluster.brokers + (cluster.spareBrokers ?? 0) + (Number(cluster.controllers) || 0);
  const isCompacted = topics.some(({ configs }) => configs['cleanup.policy']?.includes('compact'));
  const lacked = lackedFeature(scenario, version);
  const reasons: [unknown, string][] = [
    [
      part,
      `it is about ${part}${virtualKinds.has(part ?? '') ? ', which needs the virtual clock' : ''}`,
    ],
    [
      scenario.swarm && !can.simulatesDevices,
      'its disk faults and stalled threads need the virtual clock',
    ],
    [scenario.swarm && hasServices(scenario), 'it is a swarm with services'],
    [requires.length > 0 || cluster.spareControllers, 'it is about the internals of the quorum'],
    [
      isCompacted && scenario.workload.producers > 0 && !can.seesSystemCalls,
      'its checks must see each compaction, which needs the virtual clock',
    ],
    [checks.invariants.length > 0, "its invariants read the nodes' own events"],
    [lacked, `it needs ${lacked?.name}, which Kafka has from ${lacked?.since} on`],
    [scenario.security, 'it has users or quotas'],
    [nodes > mostNodes, `it has more than ${mostNodes} nodes`],
  ];
  return reasons.find(([applies]) => applies)?.[1] ?? null;
}

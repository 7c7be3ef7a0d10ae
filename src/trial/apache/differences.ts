/**
 * Where Apache Kafka differs harmlessly from Ordeal's broker. Such a finding is counted as allowed.
 */

import { getOrCreate } from '../../base/collections.ts';
import type { Micros, NodeId } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import { offsetsTopic } from '../../kafka/metadata/internal-topics.ts';
import type { Finding, Report } from '../../kafka-suite/checks/contract.ts';
import type { Abilities } from '../../services/commands/abilities.ts';
import type { PropertyName } from '../checks/registry.ts';
import { isBefore } from '../scenario/apache-versions.ts';
import type { Scene } from './known/finding.ts';
import { stepIn } from './node-output.ts';
import { isChecked } from './unchecked.ts';

/** The facts of a finding. */
type About = Readonly<Record<string, unknown>>;

interface Difference {
  readonly name: string;
  readonly properties: readonly PropertyName[];
  applies(about: About, circumstances: Circumstances): boolean;
}

interface Circumstances {
  /** The oldest release in the trial. */
  readonly version: string;
  /** Whether the metadata log has enabled eligible leader replicas (KIP-966). */
  readonly hasEligibleLeaders: boolean;
  /** Whether a fault held single threads of the finding's node in this many last milliseconds. */
  wasStalled(withinMs: number): boolean;
  /** Whether the finding is about a record that a coordinator has loaded. */
  readonly isLoaded: boolean;
  /** The last generation that the finding's node has printed for its group. */
  readonly formedGeneration: number;
  /** Whether the finding begins with a transaction's state whose write its node gave up later. */
  readonly wasGivenUp: boolean;
  /** Whether the finding's node got its last SIGTERM before its broker had started. */
  readonly wasStarting: boolean;
  /** The time since the first finding with this key. */
  lastedUs(key: string): Micros;
}

const stabilized = /Stabilized group (.+) generation (\d+)/;
const transition = /BrokerServer id=\d+\] Transition from \w+ to (\w+)/;
const ofThreads = ['stall-threads', 'slow-disk', 'stalled-disk', 'slow-start'];

export const differences: readonly Difference[] = [
  {
    // These expect a node to act at once, unless a fault holds its whole process.
    name: 'a fault on single threads',
    properties: [
      'forwarded-in-time',
      'fenced-by-session',
      'evicted-in-time',
      'no-early-eviction',
      'rebalance-ends',
      'transaction-times-out-on-time',
      'transactional-id-expires-on-time',
    ],
    applies(about, { wasStalled }) {
      const { silentMs, sessionMs = 0, fenced = true, timeoutMs = 0, is } = about;
      // A heartbeat that waited in a stalled thread did not renew its session.
      if (silentMs !== undefined && fenced) return wasStalled(Number(sessionMs));
      // A transaction's start time is taken before its record is appended.
      if (about.storedOpenMs !== undefined) return wasStalled(Number(about.storedOpenMs));
      const tookMs = Number(silentMs ?? about.ms ?? about.lateMs ?? about.waitedMs);
      const overdueMs = tookMs - Number(timeoutMs) - Number(sessionMs);
      return is !== 'early' && overdueMs >= 0 && wasStalled(overdueMs);
    },
  },
  {
    name: "Kafka's timers, which count whole milliseconds",
    properties: ['no-early-eviction'],
    applies: ({ silentMs, sessionMs, rebalanceLeftMs }) =>
      Number(sessionMs) - Number(silentMs) === 1 || rebalanceLeftMs === 1,
  },
  {
    name: "Kafka's handing of a response to another thread",
    properties: ['rebalance-ends'],
    applies: ({ waitedMs }) => Number(waitedMs) <= 1,
  },
  {
    name: "Kafka's dropping of a repeated request, or of a removed member's SyncGroup",
    properties: ['rebalance-ends'],
    applies: ({ isAbandoned }) => isAbandoned === true,
  },
  {
    name: "Kafka's responses of a new generation, which can overtake those to its JoinGroups",
    properties: ['no-false-fencing'],
    applies: ({ error, generation }, { formedGeneration }) =>
      error === 'ILLEGAL_GENERATION' && formedGeneration > Number(generation),
  },
  {
    // The client gets an error, and the coordinator continues from the state before that write.
    name: "Kafka's giving up of a replicated write to the transaction log, at its timeout",
    properties: ['legal-transaction-transitions'],
    applies: (_, { wasGivenUp }) => wasGivenUp,
  },
  {
    // The process exits soon after, and the controller treats that as a crash.
    name: "Kafka's skipping of the controlled shutdown while a broker starts",
    properties: ['broker-follows-lifecycle'],
    applies: ({ what }, { wasStarting }) => wasStarting && what === 'did not announce its shutdown',
  },
  {
    // A loss that follows is still reported.
    name: "Kafka's keeping of the last member of an ISR",
    properties: ['no-fenced-broker-in-isr', 'unclean-restart-detected'],
    applies: ({ isLast }, { hasEligibleLeaders }) => isLast === true && !hasEligibleLeaders,
  },
  {
    name: "Kafka's checking of broker sessions eight times per timeout",
    properties: ['fenced-by-session'],
    applies: ({ fenced, silentMs, sessionMs }) =>
      !fenced && Number(silentMs) <= (Number(sessionMs) * 9) / 8,
  },
  {
    name: "Kafka's moving of the last stable offset just after the high watermark",
    properties: ['lso-advances'],
    applies: ({ partition, lastStableOffset }, { lastedUs }) =>
      lastedUs(`${partition} ${lastStableOffset}`) < 1_000,
  },
  {
    name: "Kafka's markers before 4.2, which do not name the transaction protocol",
    properties: ['marker-matches-decision'],
    applies: ({ protocol, outcome, state }, { version }) =>
      isBefore(version, '4.2') && protocol === 1 && String(state).startsWith(`Prepare${outcome}`),
  },
  {
    name: "Kafka's share start offset, which lags after a load or a deletion of records",
    properties: ['share-leader-stores'],
    applies: ({ problem }) => String(problem).endsWith('as the start offset'),
  },
  {
    // The coordinator delays its responses until those records are committed, which is checked.
    name: "Kafka's loading of group records that are not committed yet",
    properties: ['responds-after-replication'],
    applies: (_, { isLoaded }) => isLoaded,
  },
  {
    name: "Kafka's aborts of its own, which use the cluster's protocol instead of the producer's",
    properties: ['marker-matches-decision'],
    applies: ({ protocol, outcome, state, decidedIn }) =>
      outcome === 'Abort' &&
      String(state).startsWith('PrepareAbort') &&
      protocol === 2 &&
      decidedIn === 2,
  },
];

export function reportOnApache(
  report: Report,
  { impairments, cluster, realNodes, trial }: Omit<Scene, 'model' | 'view' | 'events'>,
  version: string,
  can?: Abilities,
  expected?: string,
): Report {
  const firstUs = new Map<string, Micros>();
  /** By node and group, the last generation since the node has loaded its groups. */
  const formed = new Map<unknown, Map<unknown, number>>();
  /** By node, transactional id and upper-case status, when such a write was last given up. */
  const givenUpUs = new Map<string, Micros>();
  const starting = new Set<unknown>();
  const wasStartingAtSignal = new Map<unknown, boolean>();
  realNodes.readers.push((node, line) => {
    const [, status] = transition.exec(line) ?? [];
    if (status === 'STARTING') starting.add(node);
    else if (status) starting.delete(node);
    if (line.includes('due to signal SIGTERM')) wasStartingAtSignal.set(node, starting.has(node));
    const [, group, generation] = stabilized.exec(line) ?? [];
    if (group) getOrCreate(formed, node, () => new Map()).set(group, Number(generation));
    const step = stepIn(line);
    if (step?.is === 'loaded' && step.partition.startsWith(offsetsTopic)) formed.delete(node);
    if (step?.is === 'given-up')
      givenUpUs.set(`${node} ${step.transactionalId} ${step.status}`, trial.world.now);
  });
  return (property, finding) => {
    if (!isChecked(property, can, expected)) return;
    const [about, { atUs }] = [finding.about as About, finding];
    const [proof] = finding.evidence;
    const seen = proof.is === 'observation' ? proof.observation : undefined;
    const node = about.node ?? seen?.node;
    const wasStalled = (withinMs: number): boolean =>
      node !== undefined &&
      impairments.hadFault(
        cluster.topology.machineOf(node as NodeId),
        atUs - msToMicros(withinMs),
        atUs,
        ofThreads,
      );
    const isLoaded = seen !== undefined && 'found' in seen && seen.found;
    const hasEligibleLeaders = Boolean(realNodes.features.get('eligible.leader.replicas.version'));
    const lastedUs = (key: string): Micros => atUs - getOrCreate(firstUs, key, () => atUs);
    const formedGeneration = formed.get(node)?.get(about.group) ?? -1;
    const wasGivenUp =
      proof.is === 'observation' &&
      seen?.kind === 'transaction' &&
      (givenUpUs.get(`${node} ${seen.transactionalId} ${seen.status.toUpperCase()}`) ?? -1) >=
        proof.atUs;
    const circumstances: Circumstances = {
      version,
      hasEligibleLeaders,
      isLoaded,
      wasStalled,
      formedGeneration,
      wasGivenUp,
      wasStarting: wasStartingAtSignal.get(node) ?? false,
      lastedUs,
    };
    const known = differences.find(
      (one) =>
        one.properties.includes(property.name as PropertyName) && one.applies(about, circumstances),
    );
    const knownFinding = realNodes.knownFindingOf(property.name, finding as Finding<never>);
    report(property, { ...finding, knownFinding, ...(known && { allowedBy: known.name }) });
  };
}

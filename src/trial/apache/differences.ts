/**
 * Where Apache Kafka differs harmlessly from Ordeal's broker. Such a finding is counted as allowed.
 */

import { getOrCreate } from '../../base/collections.ts';
import type { Micros } from '../../base/ids.ts';
import { secondsToMicros } from '../../base/time.ts';
import { transactionsTopic } from '../../kafka/metadata/internal-topics.ts';
import type { Report } from '../../kafka-suite/checks/contract.ts';
import { duplicateOfFenced } from '../../kafka-suite/checks/controller/broker-requests.ts';
import type { PropertyName } from '../checks/registry.ts';
import type { Setting } from '../run/experiment.ts';
import { isChecked } from './unchecked.ts';
import { isBefore } from './versions.ts';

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
  /** Whether one of these kinds has lately affected the finding's node. */
  hadFault(kinds: readonly string[]): boolean;
  /** The time since the first finding with this key. */
  lastedUs(key: string): Micros;
}

export const differences: readonly Difference[] = [
  {
    // These expect a node to act at once, unless a fault holds its whole process.
    name: 'a fault on single threads',
    properties: [
      'responds-at-timeout',
      'wakes-waiting-requests',
      'forwarded-in-time',
      'fenced-by-session',
      'evicted-in-time',
      'no-early-eviction',
      'rebalance-ends',
      'transaction-times-out-on-time',
      'transactional-id-expires-on-time',
    ],
    applies: (_, { hadFault }) =>
      hadFault(['stall-threads', 'slow-disk', 'stalled-disk', 'slow-start']),
  },
  {
    name: "Kafka's timers, which count whole milliseconds",
    properties: ['no-early-eviction'],
    applies: ({ silentMs, sessionMs }) => Number(sessionMs) - Number(silentMs) === 1,
  },
  {
    name: "Kafka's keeping of a fenced broker's session until its timeout",
    properties: ['controller-response-matches-log'],
    applies: ({ problem }) => problem === duplicateOfFenced,
  },
  {
    // It does so without eligible leader replicas (KIP-966). A loss that follows is still reported.
    name: "Kafka's keeping of the last member of an ISR",
    properties: ['in-sync-lives', 'unclean-return-noticed'],
    applies: ({ isLast }) => isLast === true,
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
    name: "Kafka's batching of assignments (KIP-1263)",
    properties: ['heartbeat-reconciles'],
    applies: ({ what }) => String(what).endsWith('has no target assignment'),
  },
  {
    name: "Kafka's waking of followers only at its next request, after a write of the transaction coordinator",
    properties: ['wakes-waiting-requests'],
    applies: ({ api, partition }) =>
      api === 'Fetch' && String(partition).startsWith(transactionsTopic),
  },
];

/** The longest of the default timeouts that those properties judge. */
const lookBackUs = secondsToMicros(60);

export function reportOnApache(
  report: Report,
  { impairments, cluster }: Pick<Setting, 'impairments' | 'cluster'>,
  version: string,
  isRealTime?: boolean,
): Report {
  const firstUs = new Map<string, Micros>();
  return (property, finding) => {
    if (!isChecked(property, isRealTime)) return;
    const [about, { atUs }] = [finding.about as About, finding];
    const hadFault = (kinds: readonly string[]): boolean =>
      cluster.nodes.some(
        ({ machine, config: { nodeId } }) =>
          (about.node ?? nodeId) === nodeId &&
          impairments.hadFault(machine, atUs - lookBackUs, atUs, kinds),
      );
    const lastedUs = (key: string): Micros => atUs - getOrCreate(firstUs, key, () => atUs);
    const known = differences.find(
      (one) =>
        one.properties.includes(property.name as PropertyName) &&
        one.applies(about, { version, hadFault, lastedUs }),
    );
    report(property, known ? { ...finding, allowedBy: known.name } : finding);
  };
}

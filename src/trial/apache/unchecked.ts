/** The properties that a trial on Apache Kafka cannot check, each with the reason. */

import { type Abilities, allAbilities } from '../../services/commands/abilities.ts';
import { type PropertyName, properties } from '../checks/registry.ts';

type Reasons = readonly (readonly [why: string, names: readonly PropertyName[]])[];

/** A trial can check these, but they describe only Ordeal's own broker. */
const ofOwnBroker: Reasons = [
  [
    "It describes the heartbeat at which Ordeal's own coordinator takes each step. Kafka may compute an assignment later, and on another thread (KIP-1263). `group-converges` checks the result.",
    ['heartbeat-reconciles'],
  ],
  [
    "It describes the states of Ordeal's own transaction coordinator. Kafka raises an epoch in memory before it writes it, and writes a state again for a repeated request.",
    ['transaction-change-has-cause', 'transaction-error-has-cause'],
  ],
  [
    "Ordeal's own broker computes in no time, so it must respond within milliseconds of the moment that is due. Kafka promises no such bound. `sends-complete` and `available-after-recovery` check that requests end.",
    ['wakes-waiting-requests', 'responds-at-timeout', 'low-latency-after-recovery'],
  ],
  [
    "It compares a response with the controller's log when the request arrived. Kafka's controller also decides by records that it has not written yet.",
    ['controller-response-matches-log'],
  ],
];

export const uncheckedOnApache: Reasons = [
  [
    'No file or message shows when a broker applies a metadata record.',
    [
      'responds-in-current-epoch',
      'fenced-by-leader-epoch',
      'epoch-end-as-written',
      'throttle-respected',
      'broker-reports-its-state',
    ],
  ],
  [
    "A leader's own view of its ISR is only in its memory.",
    ['isr-superset', 'isr-shrinks-in-time', 'caught-up-rejoins', 'high-watermark-moves'],
  ],
  [
    'Ordeal derives the high watermark from the logs by this rule. `acked-when-committed` and `reads-stop-at-high-watermark` hold the responses against it.',
    ['high-watermark-replicated', 'acked-by-min-isr', 'monotonic-high-watermark'],
  ],
  [
    "Ordeal derives a coordinator's state from its log by this rule. `fetch-returns-committed` holds the responses against it.",
    ['loaded-as-written', 'offsets-commit-with-transaction', 'transaction-offsets-take-effect'],
  ],
  [
    'The log does not say who committed an offset, or why it was removed.',
    ['no-stale-commit', 'only-owner-commits', 'offset-expires-due', 'offset-removed-for-cause'],
  ],
  [
    'It compares the files with state that is only in the memory of a node.',
    [
      'epochs-as-written',
      'producers-as-written',
      'transactions-as-written',
      'read-as-written',
      'recovered-as-written',
      'producer-expires-on-time',
      'metadata-as-logged',
      'settings-as-committed',
      'snapshot-as-logged',
      'admin-api-consistent',
    ],
  ],
  [
    'It needs the offset up to which a log counts itself as synced.',
    [
      'flushed-is-durable',
      'flushed-survives',
      'flushes-as-set',
      'synced-when-acknowledged',
      'background-tasks-complete',
    ],
  ],
  [
    'Ordeal reads segments, and not checkpoints, snapshots, the progress of the cleaner or the quorum state.',
    [
      'checkpoints-in-time',
      'high-watermark-restarts',
      'compaction-complete',
      'deleted-when-acknowledged',
      'metadata-log-bounded',
      'trims-below-snapshot',
      'vote-is-kept',
    ],
  ],
  [
    'It needs the exact time at which the node read its clock.',
    ['retention-safe', 'transaction-state-kept'],
  ],
  [
    "A voter's role is only in its memory, until it leads.",
    [
      'pre-vote-before-election',
      'healthy-controller-stays',
      'leads-with-majority',
      'quorum-response-matches-state',
    ],
  ],
  [
    'The nodes have a static quorum, whose voters cannot change.',
    ['one-voter-at-a-time', 'only-voters-vote', 'voter-change-committed', 'voters-as-logged'],
  ],
  ...ofOwnBroker,
  ["Its limits are those of Ordeal's own broker, and Kafka promises none.", ['stable-when-idle']],
];

const unchecked: ReadonlySet<string> = new Set(uncheckedOnApache.flatMap(([, names]) => names));

/** These describe Ordeal's broker. A scenario's own diagnostics are not among them. */
export const builtInDiagnostics: ReadonlySet<string> = new Set(
  properties.flatMap(({ name, tier }) => (tier === 'diagnostic' ? name : [])),
);

const onRequest: ReadonlySet<string> = new Set(ofOwnBroker.flatMap(([, names]) => names));

/**
 * In real time, the order of appends and responses is unknown, so no diagnostic is checked.
 * `expected` is the property that the scenario must violate.
 */
export const isChecked = (
  { name }: { name: string },
  { seesSystemCalls }: Abilities = allAbilities,
  expected?: string,
): boolean =>
  (!unchecked.has(name) || (name === expected && onRequest.has(name))) &&
  (seesSystemCalls || !builtInDiagnostics.has(name));

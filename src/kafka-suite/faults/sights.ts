/** What a trigger can wait for: each sight says which moments are it. A new one is a line here. */
import type { NodeId } from '../../base/ids.ts';
import type { Observation } from '../../kafka/observation.ts';

/** A node has written its response to a request, but the requester has not received it yet. */
export interface Answered {
  readonly kind: 'answered';
  readonly node: NodeId;
  readonly api: string;
  /** Its machine. */
  readonly asker: string;
}

export type Moment = Observation | Answered;

/** What a trial must have for a sight to come. Only those of `partitions` can be `of` one. */
export type Field = 'partitions' | 'nodes' | 'voters' | 'groups' | 'transactions' | 'services';

export interface Sight {
  readonly field: Field;
  readonly kind: Moment['kind'];
  /** Whose answers are it; none where it is an observation. */
  readonly apis: readonly string[];
  is(moment: Moment): boolean;
}

type Of<Kind> = Extract<Observation, { kind: Kind }>;

const shown = <Kind extends Observation['kind']>(
  field: Field,
  kind: Kind,
  isMeant: (observation: Of<Kind>) => boolean = () => true,
): Sight => ({
  field,
  kind,
  apis: [],
  is: (seen) => seen.kind === kind && isMeant(seen as Of<Kind>),
});

const answered = (field: Field, ...apis: string[]): Sight => ({
  field,
  kind: 'answered',
  apis,
  is: (seen) => seen.kind === 'answered' && apis.includes(seen.api),
});

const sights = {
  'leader-elected': shown('partitions', 'leader-started'),
  'became-follower': shown('partitions', 'follower-started'),
  truncated: shown('partitions', 'log-truncated'),
  'log-opened': shown('partitions', 'log-opened'),
  appended: shown('partitions', 'batch-appended'),
  'segment-rolled': shown('partitions', 'segment-rolled'),
  'high-watermark-moved': shown('partitions', 'high-watermark'),
  /** A leader counts on one more than the controller has confirmed. */
  'isr-expanding': shown(
    'partitions',
    'isr-changed',
    (o) => o.maximalIsr.length > o.committedIsr.length,
  ),
  'isr-shrunk': shown('partitions', 'partition-committed', (o) => o.isr.length < o.replicas.length),
  'isr-full': shown('partitions', 'partition-committed', (o) => o.isr.length === o.replicas.length),
  'elr-used': shown('partitions', 'partition-committed', (o) => o.elr.length > 0),
  registered: shown('nodes', 'broker-committed', (o) => o.fenced),
  unfenced: shown('nodes', 'broker-committed', (o) => !o.fenced),
  'shutting-down': shown('nodes', 'broker-committed', (o) => o.inControlledShutdown),
  'quorum-leader': shown('nodes', 'quorum-state', (o) => o.role === 'leader'),
  'quorum-candidate': shown('nodes', 'quorum-state', (o) => o.role === 'candidate'),
  'vote-granted': shown('nodes', 'vote-granted'),
  'quorum-high-watermark-moved': shown('nodes', 'quorum-high-watermark'),
  'voter-change-appended': shown('voters', 'voters-appended'),
  'fetch-response': answered('nodes', 'Fetch'),
  'produce-response': answered('nodes', 'Produce'),
  'groups-loaded': shown('groups', 'groups-loaded', (o) => o.groups > 0),
  'join-group-response': answered('groups', 'JoinGroup'),
  'sync-group-response': answered('groups', 'SyncGroup'),
  'member-revoking': shown('groups', 'member-assigned', (o) => !o.found && o.revoking.length > 0),
  'offset-fetch-response': answered('groups', 'OffsetFetch'),
  'offset-commit-response': answered('groups', 'OffsetCommit', 'TxnOffsetCommit'),
  'init-producer-id-response': answered('transactions', 'InitProducerId'),
  'transaction-ongoing': shown('transactions', 'transaction', (o) => o.status === 'Ongoing'),
  'transaction-prepared': shown('transactions', 'transaction', (o) =>
    o.status.startsWith('Prepare'),
  ),
  'end-txn-response': answered('transactions', 'EndTxn'),
  'marker-appended': shown('transactions', 'marker-appended'),
  'http-response': answered('services', 'HTTP'),
} as const satisfies Record<string, Sight>;

export type SightName = keyof typeof sights;

export const sightNames = Object.keys(sights) as SightName[];

export const sightOf = (name: SightName): Sight => sights[name];

export const sightsOf = (...fields: readonly Field[]): SightName[] =>
  sightNames.filter((name) => fields.includes(sightOf(name).field));

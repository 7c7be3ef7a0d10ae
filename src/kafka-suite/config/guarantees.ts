/**
 * The one table of guarantees: what a configuration promises. The budget reads it to know what may
 * be generated, the check to know what is owed; no second place decides either. Kafka acknowledges
 * from the page cache of `copies` machines, so a committed record outlives what leaves one of them
 * whole.
 */

import { destroysData, type Harm } from '../../harness/faults/harm.ts';
import { offsetsTopic, quorumTopic } from '../../kafka/metadata/internal-topics.ts';
import { topicOf } from '../model/incarnations.ts';

export interface TopicGuarantees {
  readonly topic: string;
  /** Machines that hold an acks=all record when it is acknowledged: min ISR, or RF if fewer. */
  readonly copies: number;
  /** So many brokers may be down, and acks=all is answered all the same: RF less min ISR. */
  readonly spares: number;
  /** Every append is synced before it is acknowledged (flush.messages=1). */
  readonly flushed: boolean;
  /** Nothing is ever old or large enough to be deleted. */
  readonly keepsAll: boolean;
  /** Of each key only the last record may be there. */
  readonly isCompacted?: boolean;
  /** Clients may ask for the deletion of its records. */
  readonly isEmptied?: boolean;
  /** No replica without all committed records is ever elected. */
  readonly cleanElections: boolean;
}

/** What a producer asks for, and so is promised. */
export interface ProducerGuarantees {
  /** It numbers its batches, and brokers do not forget it (producer.id.expiration.ms). */
  readonly idempotent: boolean;
  readonly acks: 'all' | 0 | 1;
  /** It is the built-in client with `max.in.flight.requests.per.connection=1`. */
  readonly oneInFlight?: boolean;
}

/** What an application of a consumer group goes by, and what may become of its offsets. */
export interface GroupGuarantees {
  readonly commits: 'after' | 'auto' | 'before' | 'with-results';
  readonly reset: 'earliest' | 'latest';
  /** An administrator may set what is committed, or delete it. */
  readonly offsetsMove: boolean;
  /** What is committed may grow too old. */
  readonly offsetsExpire: boolean;
  /** What it writes may be deleted. */
  readonly resultsGo?: boolean;
}

/** A topic as it was made before anything else happened. */
export interface InitialTopic {
  readonly name: string;
  readonly partitions: number;
  readonly configs: Readonly<Record<string, string>>;
  /** It exists only once a service has created it. */
  readonly createdByService?: boolean | undefined;
}

export interface Guarantees {
  readonly topics: ReadonlyMap<string, TopicGuarantees>;
  readonly initial: readonly InitialTopic[];
  /** The cluster-wide defaults that the controller sets by itself when it first starts. */
  readonly initialDefaults?: Readonly<Record<string, string>>;
  /** Of all producers but those of `producers`. */
  readonly idempotent: boolean;
  readonly acks: 'all' | 0 | 1;
  readonly oneInFlight?: boolean;
  /** By number, those that differ. */
  readonly producers: ReadonlyMap<number, ProducerGuarantees>;
  /** Consumer groups, by name. Their coordinators' topic is among the topics. */
  readonly groups: ReadonlyMap<string, GroupGuarantees>;
  /**
   * Whether to assume that anything may fail. Findings are checked without this assumption, by the
   * elections that really happened (`checks/given-up.ts`).
   */
  readonly faulty: boolean;
  /** Consumers ask for committed records only. */
  readonly readsCommitted: boolean;
  /** No two transactions have one epoch: all speak the second protocol, all the time (KIP-890). */
  readonly epochPerTransaction: boolean;
  /** Coordinators may forget a transactional id that is idle, and its producer is refused then. */
  readonly transactionalIdsExpire?: boolean;
  /** The property that a scenario beyond the promise asks for, whether owed or not. */
  readonly asked: string | null;
}

/** What may be promised; each property names the one that it rests on. */
export type Applicability =
  /** Owed always: what no configuration gives up. */
  | 'always'
  /** Committed records stay. A partition gives this up with an unclean election. */
  | 'committed-stays'
  /** What was acknowledged stays: committed-stays, and acks=all once a leader is lost. */
  | 'acknowledged-stays'
  /**
   * What coordinators of groups committed stays, and so does what it is about: committed-stays,
   * also of the topic in which groups are kept.
   */
  | 'groups-stay'
  /** Nothing is acknowledged before it is synced: flush.messages=1; the quorum's log always. */
  | 'synced-first'
  /** One producer's records stand in the order sent, each once (KIP-98): idempotent producers. */
  | 'idempotence'
  /** Acknowledged offsets increase: idempotence, or acks=all with one request in flight. */
  | 'send-order'
  /** A group processes every record below what it commits: it commits what it has processed. */
  | 'processes-all'
  /** Readers get committed records only: they ask for that. */
  | 'committed-records-only'
  /** Each record that a group reads has one result: it commits with its results. */
  | 'results-once'
  /** A group processes no record again: it commits before, and what is committed stays. */
  | 'processes-once';

/** To whom something is promised, where it is not the same to all. */
export interface Promisee {
  readonly producer?: number | undefined;
  readonly group?: string | undefined;
}

/** Whether `whyNotPromised` finds no reason. */
export const isPromised = (...given: Parameters<typeof whyNotPromised>): boolean =>
  whyNotPromised(...given) === null;

const unclean = 'unclean.leader.election.enable=true';

/**
 * The setting that gives up a guarantee for a partition (`orders-0`; null for the cluster) and for
 * a producer or group. Null if the guarantee is given.
 */
export function whyNotPromised(
  appliesWhen: Applicability,
  guarantees: Guarantees,
  partition: string | null,
  { producer, group: name }: Promisee = {},
): string | null {
  if (appliesWhen === 'always') return null;
  const { topics, producers, faulty, groups } = guarantees;
  const needsTopic = partition !== null && (faulty || appliesWhen === 'synced-first');
  const topic = needsTopic ? topics.get(topicOf(partition)) : undefined;
  if (appliesWhen === 'synced-first') {
    const isFlushed = partition !== null && (topic?.flushed ?? topicOf(partition) === quorumTopic);
    return isFlushed ? null : 'flush.messages>1';
  }
  if (faulty && topic?.cleanElections === false) return unclean;
  const { idempotent, acks, oneInFlight } =
    (producer === undefined ? undefined : producers.get(producer)) ?? guarantees;
  const group = name === undefined ? undefined : groups.get(name);
  switch (appliesWhen) {
    case 'committed-stays':
      return null;
    case 'acknowledged-stays':
      return acks === 'all' || !faulty ? null : `acks=${acks}`;
    case 'groups-stay':
      return whyOffsetsGo(guarantees);
    case 'idempotence':
      return idempotent ? null : 'enable.idempotence=false';
    case 'send-order':
      return idempotent || (acks === 'all' && oneInFlight) ? null : 'enable.idempotence=false';
    case 'committed-records-only':
      return guarantees.readsCommitted ? null : 'isolation.level=read_uncommitted';
    case 'processes-all':
      return whySkips(group);
    case 'results-once':
      return whySkips(group) ?? whyResultsVary(group!, guarantees);
    case 'processes-once':
      return group?.commits === 'before' ? whyOffsetsGo(guarantees) : 'commit after processing';
  }
}

const whyOffsetsGo = ({ topics, faulty }: Guarantees): string | null =>
  faulty && topics.get(offsetsTopic)?.cleanElections === false ? unclean : null;

const whySkips = (group: GroupGuarantees | undefined): string | null =>
  group === undefined || group.commits === 'before' ? 'commit before processing' : null;

/**
 * Whether a group is held to a partition's records from the first on, or only from where it began.
 * Who begins at the end is promised nothing of a partition that is added while it reads; a scenario
 * beyond the promise may ask for that.
 */
export function readsFromStart(
  { asked, groups, initial }: Guarantees,
  group: string,
  partition: string,
): boolean {
  if (groups.get(group)?.reset === 'earliest') return true;
  const topic = initial.find(({ name }) => name === topicOf(partition));
  if (asked !== 'processed-at-least-once' || topic === undefined) return false;
  return Number(partition.slice(topic.name.length + 1)) >= topic.partitions;
}

function whyResultsVary(group: GroupGuarantees, guarantees: Guarantees): string | null {
  if (group.commits !== 'with-results') return 'commit outside the transaction';
  if (!guarantees.readsCommitted) return 'isolation.level=read_uncommitted';
  return whyOffsetsGo(guarantees);
}

/** What is promised of the topic of a partition; undefined for internal ones. */
export function topicGuarantees(
  { topics }: Guarantees,
  partition: string,
): TopicGuarantees | undefined {
  return topics.get(topicOf(partition));
}

/**
 * Why the configuration does not survive a fault of such harm that hits these machines; null
 * when it does. `many`: it may affect several of them at once; `voters`: of how many the quorum is.
 */
export function beyondPromise(
  { topics }: Guarantees,
  harm: Harm,
  injection: { readonly many: boolean; readonly mayHitVoter: boolean; readonly voters: number },
): string | null {
  if (!destroysData(harm)) return null;
  // Where unclean elections are allowed nothing acknowledged is owed anyway.
  const owed = [...topics.values()].filter((topic) => topic.cleanElections);
  const flushed = owed.every((topic) => topic.flushed);
  if (harm === 'destroys-disk' && injection.mayHitVoter)
    return 'a voter that returns with an empty disk has forgotten its votes';
  if (harm === 'replaces-disk' && injection.mayHitVoter && !sparesVoter(injection.voters, 1))
    return 'the quorum has no majority without this voter';
  if (harm === 'destroys-unsynced' && flushed && owed.length > 0) return null;
  if (injection.many)
    return 'the affected machines may hold the only copies of acknowledged records';
  const single = owed.find((topic) => topic.copies < 2);
  return single === undefined
    ? null
    : `one machine may hold the only copy of acknowledged records in ${single.topic}`;
}

/** These name their transaction by its epoch alone. */
const ofOneTransaction = ['EndTxn', 'WriteTxnMarkers', 'TxnOffsetCommit'];

/**
 * Why Kafka's protocol does not survive that a request of this API is taken up behind later ones of
 * its sender; null when it does.
 */
export function whyNotLate(
  { epochPerTransaction, groups }: Guarantees,
  api: string,
): string | null {
  if (api === 'ConsumerGroupHeartbeat')
    return "within one epoch, a member's old and current ownership cannot be told apart";
  if (api === 'OffsetCommit' && [...groups.values()].some(({ commits }) => commits === 'before'))
    return 'it rewinds the offset, so records meant to be processed at most once are processed again';
  if (ofOneTransaction.includes(api) && !epochPerTransaction)
    return 'in transaction protocol v1 it would apply to a later transaction (KAFKA-17754)';
  return null;
}

/** Whether the quorum elects and commits without so many of its voters. */
export function sparesVoter(voters: number, replaced: number): boolean {
  return voters - replaced >= Math.floor(voters / 2) + 1;
}

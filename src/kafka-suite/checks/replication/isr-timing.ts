/**
 * Verifies that a leader proposes to remove a follower from the ISR when it has lagged for
 * `replica.lag.time.max.ms` and not before, and to add one that has caught up. It does not verify
 * that the controller accepts the proposal.
 */
import type { NodeId } from '../../../base/ids.ts';
import { noCase } from '../../../harness/check/exit.ts';
import type { fetchApi } from '../../../kafka/protocol/apis/01-fetch.ts';
import type { Moment } from '../../model/node-time.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Invariant } from '../contract.ts';
import type { CheckContext } from '../definition.ts';
import type { Statement } from '../requests.ts';
import { FetchSessions, type Wanted } from './fetch-sessions.ts';
import { Leadership } from './leadership.ts';
import { isOfMetadata, replicaOf } from './responses.ts';

type OfReplica = SeenOf<'isr-changed' | 'follower-started' | 'log-opened' | 'log-deleted'>;

/** A follower's fetch when the leader started to process it. */
interface Received {
  readonly at: Moment;
  /** The requested partitions that the node led, if the fetch had reached their log ends. */
  readonly atEnd: ReadonlySet<Leadership>;
  /** Whether the follower's broker was eligible for an ISR, as the leader knew it. */
  readonly mayJoin: boolean;
}

/** What is known of one process. */
interface Leader {
  /** By topic id and partition index. */
  readonly led: Map<string, Map<number, Leadership>>;
  readonly received: Map<object, Received>;
}

const indexOf = (partition: string): number =>
  Number(partition.slice(partition.lastIndexOf('-') + 1));

export function isrTimingInvariant(context: CheckContext): Invariant {
  const leaders = new Map<NodeId, Leader>();
  /** By the node that knows it, and by broker. */
  const brokers = new Map<NodeId, Map<NodeId, SeenOf<'broker-committed'>['observation']>>();
  const sessions = new FetchSessions();
  const ofTopic = ({ observation: { node, topicId } }: OfReplica) =>
    leaders.get(node)?.led.get(topicId);
  const end = (seen: OfReplica): void =>
    void ofTopic(seen)?.delete(indexOf(seen.observation.partition));
  return {
    on: {
      'leader-started': (seen) => {
        const { node, topicId, partition } = seen.observation;
        const leader: Leader = leaders.get(node) ?? { led: new Map(), received: new Map() };
        const byIndex = leader.led.get(topicId) ?? new Map<number, Leadership>();
        leader.led.set(topicId, byIndex.set(indexOf(partition), new Leadership(seen, context)));
        leaders.set(node, leader);
      },
      'isr-changed': (seen) =>
        ofTopic(seen)?.get(indexOf(seen.observation.partition))?.isrChanged(seen),
      'follower-started': end,
      'log-opened': end,
      'log-deleted': end,
      'log-directory-offline': ({ observation }) => leaders.delete(observation.node),
      'metadata-image': ({ observation }) => leaders.delete(observation.node),
      'broker-committed': ({ observation }) => {
        const known = brokers.get(observation.node) ?? new Map();
        brokers.set(observation.node, known.set(observation.broker, observation));
      },
      'snapshot-loaded': ({ observation }) =>
        brokers.set(observation.node, new Map(observation.brokers.map((one) => [one.broker, one]))),
    },
    onReceive: {
      Fetch: ({ node, request, atUs }) => {
        const follower = replicaOf(request);
        if (follower < 0 || isOfMetadata(request)) return noCase;
        const leader = leaders.get(node);
        if (leader === undefined) return noCase;
        const broker = brokers.get(node)?.get(follower);
        const mayJoin =
          broker?.brokerEpoch === request.replicaState.replicaEpoch &&
          !broker.fenced &&
          !broker.inControlledShutdown;
        const atEnd = fetchedToEnd(leader, sessions.asked(request));
        leader.received.set(request, { at: context.momentOf(node, atUs), atEnd, mayJoin });
      },
    },
    onResponse: { Fetch: (statement) => fetched(leaders.get(statement.node), sessions, statement) },
    onRequest: {
      // A broker sends heartbeats whatever its followers do, so they serve as a timer.
      BrokerHeartbeat: ({ request, atUs }) => {
        if (request.wantShutDown) return noCase;
        for (const byIndex of leaders.get(request.brokerId)?.led.values() ?? [])
          for (const one of byIndex.values()) one.checkLag(atUs);
      },
    },
  };
}

function fetchedToEnd({ led }: Leader, wanted: readonly Wanted[]): Set<Leadership> {
  const atEnd = new Set<Leadership>();
  for (const { topic, asked } of wanted) {
    const leadership = led.get(topic)?.get(asked.partition);
    if (leadership !== undefined && asked.fetchOffset >= leadership.end) atEnd.add(leadership);
  }
  return atEnd;
}

function fetched(
  leader: Leader | undefined,
  sessions: FetchSessions,
  { request, answer, isClosed }: Statement<typeof fetchApi>,
): void {
  const follower = replicaOf(request);
  if (follower < 0 || isOfMetadata(request)) return noCase;
  const receipt = leader?.received.get(request);
  leader?.received.delete(request);
  const isHeard = receipt !== undefined && !isClosed && (answer.errorCode ?? 0) === 0;
  sessions.told(request, answer, true, ({ topicId = '' }, asked, told) => {
    if (!isHeard || asked === undefined) return noCase;
    if (told.errorCode !== 0 || told.divergingEpoch !== undefined) return noCase;
    const leadership = leader?.led.get(topicId)?.get(told.partitionIndex);
    if (leadership !== undefined && receipt.atEnd.has(leadership))
      leadership.caughtUp(follower, receipt.at, receipt.mayJoin);
  });
}

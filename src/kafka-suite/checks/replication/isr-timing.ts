/**
 * Verifies that a leader proposes to remove a follower from the ISR when it has lagged for
 * `replica.lag.time.max.ms` and not before, and to add one that has caught up. It does not verify
 * that the controller accepts the proposal.
 */
import type { NodeId, Offset } from '../../../base/ids.ts';
import type { fetchApi } from '../../../kafka/protocol/apis/01-fetch.ts';
import { metadataTopicId } from '../../../kafka/raft/wire.ts';
import type { Moment } from '../../model/node-time.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Invariant } from '../contract.ts';
import type { CheckContext } from '../definition.ts';
import type { Statement } from '../requests.ts';
import { FetchSessions } from './fetch-sessions.ts';
import { Leadership } from './leadership.ts';
import { replicaOf } from './responses.ts';

type OfReplica = SeenOf<'isr-changed' | 'follower-started' | 'log-opened' | 'log-deleted'>;

/** A follower's fetch when the leader started to process it. */
interface Received {
  readonly at: Moment;
  /** The log end of each partition that the node led. */
  readonly ends: ReadonlyMap<Leadership, Offset>;
  /** The follower's registration, as the leader knew it. */
  readonly broker: SeenOf<'broker-committed'> | undefined;
}

const keyOf = (topicId: string, partition: string): string =>
  `${topicId}/${partition.slice(partition.lastIndexOf('-') + 1)}`;

export function isrTimingInvariant(context: CheckContext): Invariant {
  const led = new Map<NodeId, Map<string, Leadership>>();
  const brokers = new Map<string, SeenOf<'broker-committed'>>();
  const received = new WeakMap<object, Received>();
  const sessions = new FetchSessions();
  const find = ({ observation: { node, topicId, partition } }: OfReplica) =>
    led.get(node)?.get(keyOf(topicId, partition));
  const end = ({ observation: { node, topicId, partition } }: OfReplica): void =>
    void led.get(node)?.delete(keyOf(topicId, partition));
  const fetched = ({ node, request, answer, isClosed }: Statement<typeof fetchApi>): void => {
    const receipt = received.get(request);
    if (receipt === undefined || (answer.errorCode ?? 0) !== 0) return;
    const follower = replicaOf(request);
    const { fenced, inControlledShutdown, brokerEpoch } = receipt.broker?.observation ?? {};
    const mayJoin =
      !fenced && !inControlledShutdown && brokerEpoch === request.replicaState.replicaEpoch;
    sessions.told(request, answer, true, ({ topicId }, asked, told) => {
      const leadership = led.get(node)?.get(`${topicId}/${told.partitionIndex}`);
      if (leadership === undefined || asked === undefined || isClosed) return;
      if (told.errorCode !== 0 || told.divergingEpoch !== undefined) return;
      if (asked.fetchOffset >= (receipt.ends.get(leadership) ?? Infinity))
        leadership.caughtUp(follower, receipt.at, mayJoin);
    });
  };
  return {
    on: {
      'leader-started': (seen) => {
        const { node, topicId, partition } = seen.observation;
        const ofNode = led.get(node) ?? new Map<string, Leadership>();
        led.set(node, ofNode.set(keyOf(topicId, partition), new Leadership(seen, context)));
      },
      'isr-changed': (seen) => find(seen)?.isrChanged(seen),
      'follower-started': end,
      'log-opened': end,
      'log-deleted': end,
      'log-directory-offline': ({ observation }) => led.delete(observation.node),
      'metadata-image': ({ observation }) => led.delete(observation.node),
      'snapshot-loaded': (seen) => {
        for (const observation of seen.observation.brokers)
          brokers.set(`${observation.node} ${observation.broker}`, { ...seen, observation });
      },
      'broker-committed': (seen) =>
        brokers.set(`${seen.observation.node} ${seen.observation.broker}`, seen),
    },
    receipts: {
      Fetch: ({ node, request, atUs }) => {
        const follower = replicaOf(request);
        if (follower < 0 || request.topics[0]?.topicId === metadataTopicId) return;
        const ends = new Map<Leadership, Offset>();
        for (const one of led.get(node)?.values() ?? []) ends.set(one, one.end);
        const broker = brokers.get(`${node} ${follower}`);
        received.set(request, { at: context.momentOf(node, atUs), ends, broker });
      },
    },
    statements: { Fetch: fetched },
    demands: {
      // A broker sends heartbeats whatever its followers do, so they serve as a timer.
      BrokerHeartbeat: ({ request, atUs }) => {
        if (request.wantShutDown) return;
        for (const one of led.get(request.brokerId)?.values() ?? []) one.checkLag(atUs);
      },
    },
  };
}

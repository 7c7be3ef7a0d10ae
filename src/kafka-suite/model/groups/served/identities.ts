/** What members have said about themselves, to whichever coordinator. */

import { decodeSubscription } from '../../../../kafka/client/group/consumer-protocol.ts';
import type { JoinGroupRequest } from '../../../../kafka/protocol/apis/11-join-group.ts';
import type { ConsumerGroupHeartbeatRequest } from '../../../../kafka/protocol/apis/68-consumer-group-heartbeat.ts';
import { MalformedError } from '../../../../kafka/protocol/malformed.ts';
import type { GroupRequest } from './exchange.ts';

/** The least and the greatest value that a coordinator may be using. */
export interface Range {
  readonly leastMs: number;
  readonly mostMs: number;
}

export const widened = (range: Range | null, ms: number): Range => ({
  leastMs: Math.min(range?.leastMs ?? ms, ms),
  mostMs: Math.max(range?.mostMs ?? ms, ms),
});

/** Orders are those of `Moment`, and -1 if the request was never received. */
export interface Identity {
  readonly memberId: string;
  readonly instanceId: string | null;
  /** Null with KIP-848, where the broker sets it. */
  session: Range | null;
  rebalance: Range;
  /** The topics that each of its subscriptions included. */
  topics: readonly string[] | null;
  /** The request that last made it a member. */
  joinedOrder: number;
  /** Its last request to join with epoch 0, and its last request to leave. */
  rejoinedOrder: number;
  leftOrder: number;
}

export class Identities {
  readonly #members = new Map<string, Identity>();
  /** By instance id, the last request that takes it from its holder or removes the holder. */
  readonly #claims = new Map<string, number>();
  /** The longest rebalance timeout that any member has requested. */
  longestRebalanceMs = 0;
  /** Values of `consumer.session.timeout.ms` that an administrator has requested. */
  alteredSession: Range | null = null;

  get(memberId: string): Identity | undefined {
    return this.#members.get(memberId);
  }

  /** A join tells a new member its id only in the response, so `memberId` can be that one. */
  describe({ api, body, instanceId }: GroupRequest, memberId: string): void {
    const { rebalanceMs, sessionMs, topics } = termsOf(api, body);
    this.longestRebalanceMs = Math.max(this.longestRebalanceMs, rebalanceMs);
    if (memberId === '') return;
    let known = this.#members.get(memberId);
    if (known === undefined) {
      if (rebalanceMs < 0) return;
      const never = { joinedOrder: -1, rejoinedOrder: -1, leftOrder: -1 };
      const rebalance = widened(null, rebalanceMs);
      known = { memberId, instanceId, session: null, rebalance, topics: null, ...never };
      this.#members.set(memberId, known);
    }
    if (rebalanceMs >= 0) known.rebalance = widened(known.rebalance, rebalanceMs);
    if (sessionMs !== null) known.session = widened(known.session, sessionMs);
    if (topics !== null) known.topics = (known.topics ?? topics).filter((t) => topics.includes(t));
  }

  claim(instanceId: string, order: number): void {
    this.#claims.set(instanceId, order);
  }

  isClaimed({ instanceId, joinedOrder }: Identity): boolean {
    return instanceId !== null && (this.#claims.get(instanceId) ?? -1) > joinedOrder;
  }
}

interface Terms {
  /** -1 or null if the request leaves it unchanged. */
  readonly rebalanceMs: number;
  readonly sessionMs: number | null;
  readonly topics: readonly string[] | null;
}

function termsOf(api: GroupRequest['api'], body: unknown): Terms {
  if (api === 'ConsumerGroupHeartbeat') {
    const { rebalanceTimeoutMs, subscribedTopicNames } = body as ConsumerGroupHeartbeatRequest;
    return { rebalanceMs: rebalanceTimeoutMs, sessionMs: null, topics: subscribedTopicNames };
  }
  const join = body as JoinGroupRequest;
  const { rebalanceTimeoutMs, sessionTimeoutMs: sessionMs } = join;
  // Version 0 has no rebalance timeout.
  const rebalanceMs = rebalanceTimeoutMs < 0 ? sessionMs : rebalanceTimeoutMs;
  return { rebalanceMs, sessionMs, topics: topicsOf(join) };
}

export const topicsOf = (join: JoinGroupRequest): readonly string[] =>
  subscriptionIn(join)?.topics ?? [];

/** Null if it is not a consumer's. */
export function subscriptionIn({
  protocolType,
  protocols: [first],
}: JoinGroupRequest): ReturnType<typeof decodeSubscription> | null {
  if (protocolType !== 'consumer' || first === undefined) return null;
  try {
    return decodeSubscription(first.metadata);
  } catch (error) {
    if (error instanceof MalformedError) return null;
    throw error;
  }
}

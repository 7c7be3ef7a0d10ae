/**
 * Verifies that a classic member joins with its real state, applies its assignment, rejoins when it
 * must, and stops when it is fenced. It does not verify the assignments that a leader computes.
 */
import { atRisk, skipped } from '../../../../base/mark.ts';
import { msToMicros } from '../../../../base/time.ts';
import {
  assignedIn,
  decodeSubscription,
} from '../../../../kafka/client/group/consumer-protocol.ts';
import { keyOf, ungrouped } from '../../../../kafka/client/group/topic-partition.ts';
import type { JoinGroupRequest } from '../../../../kafka/protocol/apis/11-join-group.ts';
import type { SyncGroupResponse } from '../../../../kafka/protocol/apis/14-sync-group.ts';
import { errorCode } from '../../../../kafka/protocol/errors.ts';
import type { Stay } from '../../../history/groups.ts';
import type { MemberStep, RequestStep, ResponseStep } from '../../../history/member-steps.ts';
import { subscriptionChangedInJoin } from '../excuses.ts';
import { memberFollowsCoordinator, memberReportsItsState } from './properties.ts';
import { type Blame, codeIn, isStillSigned, listed, Patience } from './steps.ts';

const { fencedInstanceId, illegalGeneration, none, rebalanceInProgress, unknownMemberId } =
  errorCode;

/** A generation whose assignment the member has received. */
interface Stable {
  readonly assigned: string;
  /** For a leader, the partitions that it knew when it assigned; otherwise -1. */
  readonly partitionCount: number;
  mustRejoin: string | null;
}

export class ClassicConduct {
  readonly #stay: Stay;
  readonly #blame: Blame;
  readonly #patience = new Patience();
  /** Its last JoinGroup or SyncGroup, while that has no response. */
  #pending: RequestStep | null = null;
  /** A failed heartbeat makes the member ignore the response to `#pending`. */
  #isAbandoned = false;
  #topics = '';
  #stable: Stable | null = null;

  constructor(stay: Stay, blame: Blame) {
    this.#stay = stay;
    this.#blame = blame;
  }

  /** Returns true for a response that fences the member. */
  take(step: MemberStep): boolean {
    if (step.is === 'response') return this.#response(step);
    if (step.is === 'loss') this.#stable = null;
    else if (step.api === 'Heartbeat') this.#checkProgress(step);
    else if (step.api === 'JoinGroup' || step.api === 'SyncGroup') {
      if (step.api === 'JoinGroup') this.#checkJoin(step);
      this.#pending = step;
      this.#isAbandoned = false;
      this.#stable = null;
    }
    return false;
  }

  #response(step: ResponseStep): boolean {
    const code = codeIn(step);
    const isFatal = code === unknownMemberId || code === fencedInstanceId;
    if (step.request.api === 'Heartbeat') {
      if (code !== none && code !== rebalanceInProgress) this.#isAbandoned = true;
      if (!isStillSigned(step)) return false;
      if (code === rebalanceInProgress && this.#stable !== null)
        this.#stable.mustRejoin ??= 'it was told that the group is rebalancing';
      // The response to a pending JoinGroup may bring the new generation.
      return isFatal || (code === illegalGeneration && this.#pending?.api !== 'JoinGroup');
    }
    if (step.request !== this.#pending) return false;
    this.#pending = null;
    if (this.#isAbandoned) return false;
    if (code === none && step.request.api === 'SyncGroup') this.#synced(step);
    return isFatal || code === illegalGeneration;
  }

  #synced({ body, owned, request }: ResponseStep): void {
    atRisk(memberFollowsCoordinator);
    const assigned = assignedIn((body as SyncGroupResponse).assignment).map(keyOf);
    const isLeader = (request.body as { assignments: unknown[] }).assignments.length > 0;
    const isComparable = listed(request.subscription.topics) === this.#topics;
    if (isLeader && !isComparable) skipped(memberFollowsCoordinator, subscriptionChangedInJoin);
    this.#patience.reset();
    this.#stable = {
      assigned: listed(assigned),
      partitionCount: isLeader && isComparable ? request.partitionCount : -1,
      mustRejoin: owned.every((one) => assigned.includes(one))
        ? null
        : 'it had to revoke partitions',
    };
  }

  #checkProgress(step: RequestStep): void {
    const due = this.#stable === null ? null : this.#whatIsDue(this.#stable, step);
    if (due === null) this.#patience.reset();
    else if (this.#patience.isOver(step)) this.#blame(memberFollowsCoordinator, step, due);
  }

  #whatIsDue(stable: Stable, { owned, partitionCount, subscription }: RequestStep): string | null {
    if (stable.mustRejoin !== null) return `did not rejoin after ${stable.mustRejoin}`;
    if (subscription.pattern === null && listed(subscription.topics) !== this.#topics)
      return 'did not rejoin after its subscription changed';
    if (stable.partitionCount >= 0 && partitionCount > stable.partitionCount)
      return 'leads the group and did not rejoin after it learned of new partitions';
    const has = listed(owned);
    return has === stable.assigned ? null : `owns ${has}, but was assigned ${stable.assigned}`;
  }

  #checkJoin(step: RequestStep): void {
    atRisk(memberReportsItsState);
    const what = this.#whyWrong(step);
    if (what !== null) this.#blame(memberReportsItsState, step, what);
  }

  #whyWrong({ body, owned, subscription }: RequestStep): string | null {
    const { assignors, maxPollIntervalUs, sessionTimeoutUs } = this.#stay;
    const { protocols, rebalanceTimeoutMs, sessionTimeoutMs } = body as JoinGroupRequest;
    const { generation, ownedPartitions, topics } = decodeSubscription(protocols[0]!.metadata);
    this.#topics = listed(topics);
    if (msToMicros(sessionTimeoutMs) !== sessionTimeoutUs)
      return `joined with a session timeout of ${sessionTimeoutMs} ms`;
    if (msToMicros(rebalanceTimeoutMs) !== maxPollIntervalUs)
      return `joined with a rebalance timeout of ${rebalanceTimeoutMs} ms`;
    if (subscription.pattern === null && this.#topics !== listed(subscription.topics))
      return `joined for ${this.#topics}, but subscribes to ${listed(subscription.topics)}`;
    const claimed = listed(ungrouped(ownedPartitions).map(keyOf));
    if (claimed !== listed(owned)) return `claimed ${claimed} while it owned ${listed(owned)}`;
    if (owned.length === 0) return null;
    if (generation < 0) return `claimed ${claimed} without a generation`;
    const mayKeep =
      assignors.every((name) => name === 'cooperative-sticky') &&
      ownedPartitions.every(({ topic }) => topics.includes(topic));
    return mayKeep ? null : `joined before it had revoked ${claimed}`;
  }
}

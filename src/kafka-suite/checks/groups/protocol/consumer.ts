/**
 * Verifies that a KIP-848 member reports its real state, reconciles its assignment, and stops when
 * it is fenced. It does not verify the assignment, which `assignments-watch.ts` does.
 */
import { atRisk, skipped } from '../../../../base/mark.ts';
import { msToMicros } from '../../../../base/time.ts';
import { holds, noCase } from '../../../../harness/check/exit.ts';
import { keyOf } from '../../../../kafka/client/group/topic-partition.ts';
import type {
  ConsumerGroupHeartbeatRequest as Request,
  ConsumerGroupHeartbeatResponse as Response,
} from '../../../../kafka/protocol/apis/68-consumer-group-heartbeat.ts';
import { errorCode } from '../../../../kafka/protocol/errors.ts';
import type {
  MemberStep,
  MemberSteps,
  RequestStep,
  ResponseStep,
} from '../../../history/member-steps.ts';
import { topicNameUnknown } from '../excuses.ts';
import { memberFollowsCoordinator, memberReportsItsState } from './properties.ts';
import { type Blame, codeIn, listed, Patience } from './steps.ts';

type Partitions = NonNullable<Request['topicPartitions']>;

/** Most heartbeats change no list, so each list is converted once. */
const converted = new WeakMap<Partitions, readonly string[]>();

function idsOf(topics: Partitions): readonly string[] {
  const ids =
    converted.get(topics) ??
    topics.flatMap(({ partitions, topicId }) => partitions.map((index) => `${topicId}-${index}`));
  converted.set(topics, ids);
  return ids;
}

export class ConsumerConduct {
  readonly #log: MemberSteps;
  readonly #blame: Blame;
  readonly #patience = new Patience();
  #pending: RequestStep | null = null;
  /** The epoch of its last response. It may always rejoin with 0 instead. */
  #epoch = 0;
  #hasFailed = false;
  #target: Partitions = [];
  /** What its heartbeats have said. A null field leaves the previous value in force. */
  #reported: Partitions = [];
  #topics: readonly string[] = [];
  #pattern = '';

  constructor(log: MemberSteps, blame: Blame) {
    this.#log = log;
    this.#blame = blame;
  }

  /** Returns true for a response that fences the member. */
  take(step: MemberStep): boolean {
    if (step.is === 'response') return step.request === this.#pending && this.#response(step);
    if (step.is !== 'request' || step.api !== 'ConsumerGroupHeartbeat') return false;
    atRisk(memberReportsItsState);
    const isLeave = (step.body as Request).memberEpoch < 0;
    this.#pending = isLeave ? null : step;
    const what = isLeave ? this.#whyWrongLeave(step) : this.#whyWrong(step);
    if (what !== null) this.#blame(memberReportsItsState, step, what);
    if (!isLeave) this.#checkProgress(step);
    return false;
  }

  #response(step: ResponseStep): boolean {
    this.#checkTaken(step);
    const code = codeIn(step);
    const isFenced = code === errorCode.fencedMemberEpoch || code === errorCode.unknownMemberId;
    this.#hasFailed = code !== errorCode.none;
    if (isFenced) this.#epoch = 0;
    if (this.#hasFailed) return isFenced || code === errorCode.fencedInstanceId;
    const { assignment, memberEpoch } = step.body as Response;
    this.#epoch = memberEpoch;
    if (!assignment) return false;
    atRisk(memberFollowsCoordinator);
    const target = assignment.topicPartitions;
    if (listed(idsOf(target)) !== listed(idsOf(this.#target))) this.#patience.reset();
    this.#target = target;
    return false;
  }

  /** The coordinator may give away any partition that the pending heartbeat does not report. */
  #checkTaken(step: ResponseStep): void {
    if (step.owned === step.request.owned) return noCase;
    const reported = this.#namesOf(this.#reported);
    if (reported === null) return skipped(memberReportsItsState, topicNameUnknown);
    const taken = step.owned.find((one) => !reported.includes(one));
    if (taken === undefined) return holds;
    const what = `took ${taken} while a heartbeat without it was in flight`;
    this.#blame(memberReportsItsState, step, what);
  }

  #whyWrongLeave({ body }: RequestStep): string | null {
    const { memberEpoch } = body as Request;
    const expected = this.#log.stay.instanceId === null ? -1 : -2;
    return memberEpoch === expected ? null : `left with epoch ${memberEpoch}, not ${expected}`;
  }

  #whyWrong({ body, owned, subscription }: RequestStep): string | null {
    const { memberEpoch, rebalanceTimeoutMs, subscribedTopicNames, topicPartitions } =
      body as Request;
    const allowed = [...idsOf(this.#reported), ...idsOf(this.#target)];
    if (memberEpoch === 0) [this.#target, this.#pattern] = [[], ''];
    this.#reported = topicPartitions ?? this.#reported;
    this.#topics = subscribedTopicNames ?? this.#topics;
    this.#pattern = (body as Request).subscribedTopicRegex ?? this.#pattern;
    if (memberEpoch !== 0 && memberEpoch !== this.#epoch)
      return `sent epoch ${memberEpoch} instead of ${this.#epoch}`;
    const isFull = rebalanceTimeoutMs >= 0 && subscribedTopicNames && topicPartitions;
    if (this.#hasFailed && !isFull) return 'did not send all fields after a failed heartbeat';
    if (
      rebalanceTimeoutMs >= 0 &&
      msToMicros(rebalanceTimeoutMs) !== this.#log.stay.maxPollIntervalUs
    )
      return `sent a rebalance timeout of ${rebalanceTimeoutMs} ms`;
    const wanted = subscription.pattern ?? listed(subscription.topics);
    const said =
      this.#pattern + (this.#pattern && this.#topics.length === 0 ? '' : listed(this.#topics));
    if (said !== wanted) return `reported the subscription ${said} instead of ${wanted}`;
    if (!idsOf(this.#reported).every((one) => allowed.includes(one)))
      return 'reported a partition that was not assigned to it';
    const reported = this.#named(this.#reported, memberReportsItsState);
    const kept = reported === null ? undefined : owned.find((one) => !reported.includes(one));
    return kept === undefined ? null : `did not report ${kept}, which its application still owned`;
  }

  #checkProgress(step: RequestStep): void {
    const target = this.#named(this.#target, memberFollowsCoordinator);
    const [owned, assigned] = [listed(step.owned), listed(target ?? [])];
    const isReported = listed(idsOf(this.#reported)) === listed(idsOf(this.#target));
    // A member takes new partitions only after a successful heartbeat.
    if (this.#hasFailed || target === null || (isReported && owned === assigned))
      this.#patience.reset();
    else if (this.#patience.isOver(step)) {
      const what = owned === assigned ? 'did not acknowledge' : `owns ${owned} instead of`;
      this.#blame(memberFollowsCoordinator, step, `${what} its assignment ${assigned}`);
    }
  }

  /** Null, and `property` is skipped, if the member never knew the name of one of the topics. */
  #named(topics: Partitions, property: { readonly name: string }): string[] | null {
    const names = this.#namesOf(topics);
    if (names === null) skipped(property, topicNameUnknown);
    return names;
  }

  #namesOf(topics: Partitions): string[] | null {
    const { topicNames } = this.#log;
    if (!topics.every(({ topicId }) => topicNames.has(topicId))) return null;
    return topics.flatMap(({ partitions, topicId }) =>
      partitions.map((partition) => keyOf({ topic: topicNames.get(topicId)!, partition })),
    );
  }
}

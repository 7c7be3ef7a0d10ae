/**
 * Membership by KIP-848: the coordinator assigns, and one request says all: ConsumerGroupHeartbeat.
 * An assignment is taken over step by step: what is not in it any more is given up and reported,
 * then what is new is taken and reported. A topic whose name is not known yet waits, and makes
 * nothing else move (KAFKA-16198).
 */

import { appendTo } from '../../../../base/collections.ts';
import type { Micros, Uuid } from '../../../../base/ids.ts';
import { mark } from '../../../../base/mark.ts';
import { msToMicros } from '../../../../base/time.ts';
import {
  type ConsumerGroupHeartbeatResponse,
  consumerGroupHeartbeatApi,
} from '../../../protocol/apis/68-consumer-group-heartbeat.ts';
import { errorCode, isRetriable } from '../../../protocol/errors.ts';
import { ClientError } from '../../errors.ts';
import { notTimed } from '../../wake-timer.ts';
import { isCoordinatorError } from '../coordinator-errors.ts';
import type { TopicPartition } from '../topic-partition.ts';
import { Member, named } from './member.ts';
import type {
  MemberIdentity,
  MemberSettings,
  Membership,
  MemberWorld,
  TopicSelection,
} from './membership.ts';

const leaveEpoch = -1;
/** A static member that will be back (KIP-345). */
const leaveForNowEpoch = -2;

interface OwnedPartition extends TopicPartition {
  readonly topicId: Uuid;
}

type AssignedTopics = readonly { readonly topicId: Uuid; readonly partitions: readonly number[] }[];

/** In the state `out`, the next heartbeat joins. */
type State = { readonly is: 'out' | 'leaving' | 'failed' } | Joined;

interface Joined {
  readonly is: 'in';
  /** The assignment that it has yet to reach; null if there is none. */
  target: AssignedTopics | null;
  /** What the coordinator has acknowledged. Null if everything must be sent again. */
  told: { readonly selection: TopicSelection; readonly owned: readonly OwnedPartition[] } | null;
  readonly heartbeatAtUs: Micros;
}

export class ConsumerMembership extends Member<OwnedPartition> implements Membership {
  readonly #serverAssignor: string | null;
  #state: State = { is: 'out' };
  #memberId: string;
  #epoch = 0;
  #selection: TopicSelection | null = null;
  /** The last one that was not null. A member keeps its session while it revokes before leaving. */
  #lastSelection: TopicSelection | null = null;
  /**
   * A heartbeat that was given up may still be taken up, and what is answered to it nobody hears.
   * Only who tells all is told its assignment again.
   */
  #hasStraggler = false;
  #hadPattern = false;
  #intervalUs: Micros;
  /** A token for the heartbeat that is in flight. */
  #out: object | null = null;
  protected readonly keyOf = idKeyOf;

  constructor(settings: MemberSettings, serverAssignor: string | null, world: MemberWorld) {
    super(settings, world);
    this.#serverAssignor = serverAssignor;
    this.#memberId = world.newMemberId();
    this.#intervalUs = settings.heartbeatIntervalUs;
  }

  get identity(): MemberIdentity {
    const { instanceId } = this.settings;
    const epoch = this.#state.is === 'in' ? this.#epoch : -1;
    return { memberId: this.#memberId, epoch, instanceId };
  }

  get assignedEpoch(): number {
    return this.identity.epoch;
  }

  get owned(): readonly TopicPartition[] {
    return this.held.map(named);
  }

  subscribe(selection: TopicSelection | null): void {
    if (this.#state.is === 'failed' || sameSelection(selection, this.#selection)) return;
    if (this.#selection === null) this.vigil.polled(this.world.nowUs());
    this.#selection = selection;
    this.#hadPattern ||= Boolean(selection?.pattern);
    this.#lastSelection = selection ?? this.#lastSelection;
    this.wake();
  }

  protected unsubscribe(): void {
    this.#selection = null;
  }

  metadataChanged(): void {
    this.wake();
  }

  commitRefused({ memberId }: MemberIdentity, code: number): void {
    if (memberId !== this.#memberId || this.#state.is !== 'in') return;
    if (code === errorCode.unknownMemberId || code === errorCode.fencedMemberEpoch) this.#fenced();
    this.wake();
  }

  protected step(nowUs: Micros): void {
    if (this.#state.is === 'in' && nowUs >= this.vigil.pollDeadlineUs) this.#pollExpired();
    if (nowUs >= this.#sessionEndUs) {
      this.world.coordinatorLost();
      this.#fenced();
    }
    if (!this.isListening) this.#proceed();
    const dueUs = this.#heartbeatDueUs;
    if (nowUs >= dueUs) this.#heartbeat(nowUs);
    this.wakeAtFirst(
      nowUs,
      this.#state.is === 'in' ? this.vigil.pollDeadlineUs : notTimed,
      this.#sessionEndUs,
      nowUs >= dueUs ? notTimed : dueUs,
    );
  }

  get #sessionEndUs(): Micros {
    return this.#state.is === 'in' ? this.vigil.sessionEndUs : notTimed;
  }

  /** At once where the coordinator does not know all yet. */
  get #heartbeatDueUs(): Micros {
    if (this.#out !== null || (this.#selection === null && this.held.length === 0)) return notTimed;
    if (this.#state.is === 'out' && !this.vigil.pollExpired) return this.retryAtUs;
    if (this.#state.is !== 'in') return notTimed;
    const { told, heartbeatAtUs } = this.#state;
    const hasNews = told?.selection !== this.#lastSelection || told.owned !== this.held;
    return hasNews ? this.retryAtUs : Math.max(heartbeatAtUs, this.retryAtUs);
  }

  #proceed(): void {
    if (this.#state.is === 'failed') this.announceGone();
    else if (this.#selection !== null) this.#reconcile();
    else if (this.held.length > 0) this.giveUp(this.held);
    else if (this.#state.is === 'in' || this.#out !== null) this.#depart();
    else if (this.#state.is === 'out') this.announceGone();
  }

  /** One step towards the assignment: first to give up, then to take. */
  #reconcile(): void {
    const state = this.#state;
    if (state.is !== 'in' || state.target === null) return;
    const assigned: OwnedPartition[] = [];
    const stillAssigned = new Set<string>();
    let waiting = false;
    for (const { topicId, partitions } of state.target) {
      const topic = this.#nameOf(topicId);
      if (topic === null) waiting = true;
      for (const partition of partitions) {
        stillAssigned.add(`${topicId}:${partition}`);
        if (topic !== null) assigned.push({ topicId, topic, partition });
      }
    }
    const { rules } = this.settings;
    const revoked = this.held.filter((each) => {
      const facts = { stillAssigned: stillAssigned.has(idKeyOf(each)) };
      return waiting ? rules.revokesWhileWaitingForMetadata(facts) : !facts.stillAssigned;
    });
    if (revoked.length > 0) {
      this.giveUp(revoked);
      return;
    }
    const added = this.without(assigned, this.held);
    // A heartbeat that has no answer yet says that it lacks them: they may be another's by now.
    const isAnswered = this.#out === null && state.told !== null;
    if (added.length === 0 && !waiting) state.target = null;
    else if (added.length > 0 && isAnswered) this.take(added);
    else if (added.length > 0) mark('partitions-wait-for-heartbeat');
  }

  /** What is owned keeps the name under which it was taken. */
  #nameOf(topicId: Uuid): string | null {
    const owned = this.held.find((each) => each.topicId === topicId);
    return owned?.topic ?? this.world.topicName(topicId);
  }

  #heartbeat(nowUs: Micros): void {
    const selection = this.#lastSelection as TopicSelection;
    const joins = this.#state.is === 'out';
    const told = this.#state.is === 'in' ? this.#state.told : null;
    const all = told === null || this.#hasStraggler;
    const { groupId, instanceId, rack, maxPollIntervalUs } = this.settings;
    const owned = this.held;
    const tellTopics = all || told.selection !== selection;
    // Null means unchanged, also in a join: the coordinator may still have this member or instance.
    const mayHavePattern = this.#hadPattern || instanceId !== null;
    const body = {
      groupId,
      memberId: this.#memberId,
      memberEpoch: this.#epoch,
      instanceId,
      rackId: all ? rack : null,
      rebalanceTimeoutMs: all ? maxPollIntervalUs / 1000 : -1,
      subscribedTopicNames: tellTopics ? selection.topics : null,
      subscribedTopicRegex: tellTopics
        ? (selection.pattern ?? (joins && !mayHavePattern ? null : ''))
        : null,
      serverAssignor: all ? this.#serverAssignor : null,
      topicPartitions: all || owned !== told.owned ? grouped(owned) : null,
    };
    const out = {};
    this.#out = out;
    const timeoutUs = this.heartbeatTimeoutUs;
    // Version 0 has no field for a pattern.
    const options = { timeoutUs, minVersion: body.subscribedTopicRegex ? 1 : 0 };
    this.world.send(consumerGroupHeartbeatApi, body, options, (response, failure) => {
      if (failure === 'no-answer') this.#hasStraggler = true;
      // What the coordinator knows is unclear until it has answered.
      if (this.#out !== out) return;
      this.#out = null;
      if (failure === 'unsupported-version') {
        const lacks = options.minVersion > 0 ? 'subscriptions by pattern' : 'groups';
        this.#fail(`the coordinator has no ${lacks} of KIP-848`, errorCode.unsupportedVersion);
      } else if (response === null || response.errorCode !== errorCode.none) {
        this.#refused(response?.errorCode ?? errorCode.networkException);
      } else {
        this.#answered(response, { selection, owned }, joins, nowUs);
      }
      this.wake();
    });
  }

  #answered(
    response: ConsumerGroupHeartbeatResponse,
    told: Joined['told'],
    joined: boolean,
    sentUs: Micros,
  ): void {
    const nowUs = this.world.nowUs();
    this.failures = 0;
    this.retryAtUs = 0;
    this.#memberId = response.memberId ?? this.#memberId;
    this.#epoch = response.memberEpoch;
    if (response.heartbeatIntervalMs > 0) {
      const { heartbeatIntervalUs, sessionTimeoutUs } = this.settings;
      const wantedUs = msToMicros(response.heartbeatIntervalMs);
      // The coordinator does not know the session after which this member gives up by itself.
      const isTooLong = wantedUs > sessionTimeoutUs / 2;
      this.#intervalUs = isTooLong ? Math.min(wantedUs, heartbeatIntervalUs) : wantedUs;
    }
    const before = this.#state.is === 'in' ? this.#state.target : null;
    const target = response.assignment?.topicPartitions ?? before;
    this.#state = { is: 'in', target, told, heartbeatAtUs: sentUs + this.#intervalUs };
    if (joined) this.vigil.begins(sentUs);
    this.vigil.heard(sentUs, nowUs);
  }

  #refused(code: number): void {
    switch (code) {
      case errorCode.fencedMemberEpoch:
      case errorCode.unknownMemberId:
        this.#fenced();
        // One that is refused as it joins has nothing new to say so soon.
        if (this.failures++ > 0) this.backOff();
        return;
      case errorCode.unreleasedInstanceId:
        // A former life of this member: its session ends some time.
        mark('instance-id-unreleased');
        this.backOff();
        return;
      default:
        if (this.#state.is === 'in') this.#state.told = null;
        if (isCoordinatorError(code)) this.world.coordinatorLost();
        if (isCoordinatorError(code) || isRetriable(code)) this.backOff();
        else this.#fail('the group refuses this member', code);
    }
  }

  /** The coordinator has given its partitions away, or may have: it loses all and joins anew. */
  #fenced(): void {
    this.#epoch = this.settings.rules.epochAfterFencing(this.#epoch);
    this.#lose();
  }

  #lose(): void {
    this.#out = null;
    if (this.#state.is === 'in') this.#state = { is: 'out' };
    this.loseAll();
  }

  #fail(what: string, code: number): void {
    this.#state = { is: 'failed' };
    this.#lose();
    this.world.fail(new ClientError('broker', what, 'failed', code));
  }

  #pollExpired(): void {
    this.vigil.expirePoll();
    this.#sendLeave(() => {});
    this.#epoch = 0;
    this.#lose();
  }

  /** Who subscribes again before the answer comes begins anew, and owns nothing until then. */
  #depart(): void {
    this.#state = { is: 'leaving' };
    this.#out = null;
    this.#epoch = 0;
    this.#sendLeave(() => {
      this.#state = { is: 'out' };
    });
  }

  #sendLeave(then: () => void): void {
    const { groupId, instanceId, requestTimeoutUs } = this.settings;
    const memberEpoch = instanceId === null ? leaveEpoch : leaveForNowEpoch;
    const body = { groupId, memberId: this.#memberId, memberEpoch, instanceId };
    const options = { timeoutUs: requestTimeoutUs };
    this.world.send(consumerGroupHeartbeatApi, body, options, this.awaitLeave(then));
  }
}

function sameSelection(a: TopicSelection | null, b: TopicSelection | null): boolean {
  if (a === null || b === null) return a === b;
  return a.pattern === b.pattern && a.topics.join() === b.topics.join();
}

const idKeyOf = ({ topicId, partition }: OwnedPartition): string => `${topicId}:${partition}`;

function grouped(owned: readonly OwnedPartition[]): { topicId: Uuid; partitions: number[] }[] {
  const topics = new Map<Uuid, number[]>();
  for (const { topicId, partition } of owned) {
    appendTo(topics, topicId, partition);
  }
  return [...topics].map(([topicId, partitions]) => ({ topicId, partitions }));
}

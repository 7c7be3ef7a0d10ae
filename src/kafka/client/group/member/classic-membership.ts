/**
 * Membership by the classic protocol: join, sync, heartbeat, leave. Eager, it gives up all before
 * it joins; cooperative, it keeps what it owns, gives up what a generation takes from it, and joins
 * again. While a join waits at the coordinator a cooperative member goes on with heartbeats: what
 * it owns is its own only as long as it hears that its coordinator lives.
 */

import { sameItems } from '../../../../base/collections.ts';
import type { Micros } from '../../../../base/ids.ts';
import { mark } from '../../../../base/mark.ts';
import { type JoinGroupResponse, joinGroupApi } from '../../../protocol/apis/11-join-group.ts';
import { heartbeatApi } from '../../../protocol/apis/12-heartbeat.ts';
import { leaveGroupApi } from '../../../protocol/apis/13-leave-group.ts';
import { type SyncGroupResponse, syncGroupApi } from '../../../protocol/apis/14-sync-group.ts';
import { describeGroupsApi } from '../../../protocol/apis/15-describe-groups.ts';
import { errorCode, isRetriable } from '../../../protocol/errors.ts';
import { MalformedError } from '../../../protocol/malformed.ts';
import { ClientError } from '../../errors.ts';
import { notTimed } from '../../wake-timer.ts';
import { type Assignor, type Claim, noClaim, type RebalanceProtocol } from '../assign/assignor.ts';
import { assignedIn, decodeAssignment, encodeSubscription } from '../consumer-protocol.ts';
import { isCoordinatorError } from '../coordinator-errors.ts';
import { groupedByTopic, keyOf, type TopicPartition, ungrouped } from '../topic-partition.ts';
import { encodedAssignments, type Leadership, leadershipOf } from './leading.ts';
import { Member } from './member.ts';
import type {
  MemberIdentity,
  MemberSettings,
  Membership,
  MemberWorld,
  SendFailure,
  TopicSelection,
} from './membership.ts';

const protocolType = 'consumer';
/** A join is answered within the rebalance timeout; this much more is allowed for. */
const joinGraceUs: Micros = 5_000_000;

/** A response counts only while the state that sent its request is the current one. */
type State = { readonly is: 'out' | 'leaving' | 'failed' } | Joining | Syncing | Stable;

interface Joining {
  readonly is: 'joining';
  readonly topics: readonly string[];
}

interface Syncing {
  readonly is: 'syncing';
  /** What it subscribed to in its join. */
  readonly topics: readonly string[];
  /** Set while a leader waits for the metadata that it needs to assign. */
  toAssign: { readonly leadership: Leadership; readonly untilUs: Micros } | null;
  assignedFor: Stable['assignedFor'];
  /** Topics of a group that it leads, and that its previous incarnation may have assigned. */
  readonly returnsTo: readonly string[] | null;
}

interface Stable {
  readonly is: 'stable';
  rejoin: boolean;
  /** For a leader, the partition counts that its assignment was made for. */
  assignedFor: ReadonlyMap<string, number> | null;
}

export class ClassicMembership extends Member<TopicPartition> implements Membership {
  readonly #assignors: readonly Assignor[];
  readonly #protocol: RebalanceProtocol;
  #state: State = { is: 'out' };
  #memberId = '';
  #generation = -1;
  /** The generation whose assignment this member has got. */
  #assignedGeneration = -1;
  /** As last assigned; an eager member gives it up before it joins, and wants it back. */
  #had: Claim = noClaim;
  #topics: readonly string[] | null = null;
  #heartbeatAtUs: Micros = 0;
  #heartbeatOut = false;
  protected readonly keyOf = keyOf;

  constructor(settings: MemberSettings, assignors: readonly Assignor[], world: MemberWorld) {
    super(settings, world);
    this.#assignors = assignors;
    const cooperative = assignors.every(({ protocol }) => protocol === 'cooperative');
    this.#protocol = cooperative ? 'cooperative' : 'eager';
  }

  get identity(): MemberIdentity {
    const { instanceId } = this.settings;
    return { memberId: this.#memberId, epoch: this.#generation, instanceId };
  }

  get assignedEpoch(): number {
    return this.#assignedGeneration;
  }

  get owned(): readonly TopicPartition[] {
    return this.held;
  }

  subscribe(selection: TopicSelection | null): void {
    const topics = selection === null ? null : [...selection.topics].sort();
    if (this.#state.is === 'failed' || sameItems(topics, this.#topics)) return;
    if (this.#topics === null) this.vigil.polled(this.world.nowUs());
    this.#topics = topics;
    if (this.#state.is === 'stable') this.#state.rejoin = true;
    this.wake();
  }

  protected unsubscribe(): void {
    this.#topics = null;
  }

  metadataChanged(): void {
    if (this.#state.is === 'stable') this.#lookAtTopics(this.#state);
    this.wake();
  }

  commitRefused({ memberId, epoch }: MemberIdentity, code: number): void {
    if (memberId !== this.#memberId || epoch !== this.#generation) return;
    if (this.#state.is === 'stable' && code === errorCode.rebalanceInProgress)
      this.#state.rejoin = true;
    else if (this.#state.is === 'stable' || code === errorCode.unknownMemberId) this.#refused(code);
    this.wake();
  }

  protected step(nowUs: Micros): void {
    if (this.#isIn && nowUs >= this.vigil.pollDeadlineUs) this.#pollExpired();
    if (nowUs >= this.#sessionEndUs) {
      this.world.coordinatorLost();
      this.#lose(true);
    }
    if (this.#state.is === 'syncing') this.#share(this.#state, nowUs);
    const mayGoOn = !this.vigil.pollExpired || this.#topics === null;
    if (!this.isListening && mayGoOn) this.#proceed(nowUs);
    if (nowUs >= this.#heartbeatDueUs) this.#heartbeat(nowUs);
    this.wakeAtFirst(
      nowUs,
      this.#isIn ? this.vigil.pollDeadlineUs : notTimed,
      this.#sessionEndUs,
      this.#heartbeatDueUs,
      (this.#state.is === 'syncing' ? this.#state.toAssign?.untilUs : null) ?? notTimed,
      this.#state.is === 'out' && this.retryAtUs > nowUs ? this.retryAtUs : notTimed,
    );
  }

  /** The group knows this member, or will. */
  get #isIn(): boolean {
    return this.#memberId !== '' || this.#state.is === 'joining';
  }

  get #sessionEndUs(): Micros {
    const counts =
      this.held.length > 0 || this.#state.is === 'syncing' || this.#state.is === 'stable';
    return counts ? this.vigil.sessionEndUs : notTimed;
  }

  get #heartbeatDueUs(): Micros {
    const inGeneration = this.#state.is === 'syncing' || this.#state.is === 'stable';
    const joins = this.#state.is === 'joining' && this.#memberId !== '';
    const due =
      !this.#heartbeatOut &&
      !this.vigil.pollExpired &&
      this.#state.is !== 'leaving' &&
      (inGeneration || joins || this.held.length > 0);
    return due ? this.#heartbeatAtUs : notTimed;
  }

  /** What is next: to give up, to join, to leave. */
  #proceed(nowUs: Micros): void {
    if (this.#state.is === 'failed') {
      this.#gone();
      return;
    }
    if (this.#topics === null) {
      if (this.held.length > 0) this.giveUp(this.held);
      else if (this.#state.is !== 'leaving') this.#depart();
      return;
    }
    if (this.#state.is !== 'out' && !(this.#state.is === 'stable' && this.#state.rejoin)) return;
    const topics = this.#topics;
    const toGiveUp =
      this.#protocol === 'eager'
        ? this.held
        : this.held.filter(({ topic }) => !topics.includes(topic));
    if (toGiveUp.length > 0) this.giveUp(toGiveUp);
    else if (nowUs >= this.retryAtUs) this.#join(nowUs, topics);
  }

  /** A leader shares out anew where topics are not what it has shared out. */
  #lookAtTopics(stable: Stable): void {
    for (const [topic, count] of stable.assignedFor ?? []) {
      const known = this.world.partitionCount(topic);
      if (known === null || known === count) continue;
      mark('leader-sees-new-partitions');
      stable.rejoin = true;
    }
  }

  #join(nowUs: Micros, topics: readonly string[]): void {
    const joining: Joining = { is: 'joining', topics };
    this.#state = joining;
    if (this.held.length === 0) {
      this.#heartbeatAtUs = nowUs + this.settings.heartbeatIntervalUs;
    }
    const { groupId, instanceId, sessionTimeoutUs, maxPollIntervalUs } = this.settings;
    const body = {
      groupId,
      sessionTimeoutMs: sessionTimeoutUs / 1000,
      rebalanceTimeoutMs: maxPollIntervalUs / 1000,
      memberId: this.#memberId,
      groupInstanceId: instanceId,
      protocolType,
      protocols: this.#assignors.map((assignor) => this.#protocolOf(assignor, topics)),
    };
    const timeoutUs = maxPollIntervalUs + joinGraceUs;
    const options = { timeoutUs, mayWait: true };
    this.world.send(joinGroupApi, body, options, (response, failure) => {
      if (this.#state !== joining) return;
      if (response === null) this.#unanswered(failure);
      else this.#joined(joining, response, nowUs);
      this.wake();
    });
  }

  #protocolOf(assignor: Assignor, topics: readonly string[]) {
    const generation = this.settings.rules.claimedGeneration({
      joined: this.#generation,
      assigned: this.#assignedGeneration,
    });
    const metadata = encodeSubscription({
      topics,
      userData: assignor.userData(this.#had),
      ownedPartitions: groupedByTopic(this.held),
      generation,
      rack: this.settings.rack,
    });
    return { name: assignor.name, metadata };
  }

  #joined({ topics }: Joining, response: JoinGroupResponse, sentUs: Micros): void {
    const code = response.errorCode;
    if (code === errorCode.memberIdRequired) {
      this.#memberId = response.memberId;
      this.#state = { is: 'out' };
      return;
    }
    if (code !== errorCode.none) {
      this.#refused(code);
      return;
    }
    const nowUs = this.world.nowUs();
    this.#memberId = response.memberId;
    this.#generation = response.generationId;
    this.failures = 0;
    // With something to lose only what was heard on the way counts.
    if (this.held.length > 0) this.vigil.heard(sentUs, nowUs);
    else this.vigil.begins(nowUs);
    this.#heartbeatAtUs = nowUs + this.settings.heartbeatIntervalUs;
    const { protocolName } = response;
    const leads = response.leader === response.memberId;
    const assignor = this.#assignors.find(({ name }) => name === protocolName);
    if (assignor === undefined) {
      this.#fail(`the group has chosen an assignor that is not ours: ${protocolName}`, 0);
      return;
    }
    const leadership = leads ? leadershipOf(assignor, response) : null;
    const mayReturn = this.settings.instanceId !== null && this.#assignedGeneration < 0;
    const returnsTo = mayReturn ? (leadership?.topics ?? null) : null;
    const syncing: Syncing = {
      is: 'syncing',
      topics,
      returnsTo,
      toAssign: null,
      assignedFor: null,
    };
    this.#state = syncing;
    if (leadership !== null && !response.skipAssignment) {
      const untilUs = nowUs + Math.floor(this.settings.sessionTimeoutUs / 2);
      syncing.toAssign = { leadership, untilUs };
    } else this.#sync(syncing, assignor.name, []);
  }

  /**
   * A leader that came back shares nothing out (KIP-814), or in vain where it does not know that.
   * So it asks what its former self has shared out: what was added to a topic since nobody has.
   */
  #learnShares(topics: readonly string[]): void {
    const generation = this.#generation;
    const { groupId, requestTimeoutUs: timeoutUs } = this.settings;
    const body = { groups: [groupId], includeAuthorizedOperations: false };
    this.world.send(describeGroupsApi, body, { timeoutUs }, (response) => {
      if (generation !== this.#generation || this.#state.is !== 'stable') return;
      const counts = new Map(topics.map((topic) => [topic, 0]));
      for (const { memberAssignment } of response?.groups[0]?.members ?? []) {
        for (const { topic } of assignedIn(memberAssignment))
          counts.set(topic, (counts.get(topic) ?? 0) + 1);
      }
      this.#state.assignedFor = counts;
      this.metadataChanged();
    });
  }

  /** Shares out once all topics are known; what is not known in time, nobody gets. */
  #share(syncing: Syncing, nowUs: Micros): void {
    if (syncing.toAssign === null) return;
    const { leadership, untilUs } = syncing.toAssign;
    const counts = new Map<string, number>();
    let allKnown = true;
    for (const topic of leadership.topics) {
      const count = this.world.partitionCount(topic);
      if (count === null) allKnown = false;
      counts.set(topic, count ?? 0);
    }
    if (!allKnown && nowUs < untilUs) return;
    syncing.toAssign = null;
    syncing.assignedFor = counts;
    const { rules } = this.settings;
    this.#sync(syncing, leadership.assignor.name, encodedAssignments(leadership, counts, rules));
  }

  #sync(
    syncing: Syncing,
    protocolName: string,
    assignments: { memberId: string; assignment: Uint8Array }[],
  ): void {
    const sentUs = this.world.nowUs();
    const { groupId, instanceId, maxPollIntervalUs } = this.settings;
    const body = {
      groupId,
      generationId: this.#generation,
      memberId: this.#memberId,
      groupInstanceId: instanceId,
      protocolType,
      protocolName,
      assignments,
    };
    const options = { timeoutUs: maxPollIntervalUs + joinGraceUs, mayWait: true };
    this.world.send(syncGroupApi, body, options, (response, failure) => {
      if (this.#state !== syncing) return;
      if (response === null) this.#unanswered(failure);
      else this.#synced(syncing, response, sentUs);
      this.wake();
    });
  }

  #synced(
    { topics, assignedFor, returnsTo }: Syncing,
    response: SyncGroupResponse,
    sentUs: Micros,
  ): void {
    if (response.errorCode !== errorCode.none) {
      this.#refused(response.errorCode);
      return;
    }
    let assigned: TopicPartition[];
    try {
      assigned = ungrouped(decodeAssignment(response.assignment).partitions);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      this.#fail(`the leader's assignment cannot be read: ${error.message}`, 0);
      return;
    }
    this.vigil.heard(sentUs, this.world.nowUs());
    const stable: Stable = { is: 'stable', assignedFor, rejoin: !sameItems(topics, this.#topics) };
    if (stable.rejoin && this.#topics !== null) mark('subscription-changed-in-rebalance');
    this.#state = stable;
    this.#assignedGeneration = this.#generation;
    this.#had = { owned: assigned, generation: this.#generation };
    if (returnsTo !== null) this.#learnShares(returnsTo);
    this.#lookAtTopics(stable);
    // The application unsubscribed meanwhile, and is still revoking all its partitions.
    if (this.isListening) {
      stable.rejoin = true;
      return;
    }
    const added = this.without(assigned, this.held);
    const revoked = this.without(this.held, assigned);
    if (revoked.length === 0) {
      this.take(added);
      return;
    }
    // What is given up now others can have in the next round only.
    mark('cooperative-revocation');
    stable.rejoin = true;
    this.giveUp(revoked, () => this.take(added));
  }

  #heartbeat(nowUs: Micros): void {
    this.#heartbeatOut = true;
    this.#heartbeatAtUs = nowUs + this.settings.heartbeatIntervalUs;
    const { groupId, instanceId } = this.settings;
    const memberId = this.#memberId;
    const generationId = this.#generation;
    const body = { groupId, generationId, memberId, groupInstanceId: instanceId };
    const timeoutUs = this.heartbeatTimeoutUs;
    this.world.send(heartbeatApi, body, { timeoutUs }, (response) => {
      this.#heartbeatOut = false;
      if (this.#state.is === 'leaving') return;
      const code = response?.errorCode ?? errorCode.networkException;
      // The answer to a former id says nothing, but the next heartbeat has waited for it.
      if (memberId === this.#memberId) this.#heartbeatAnswered(code, generationId, nowUs);
      this.wake();
    });
  }

  #heartbeatAnswered(code: number, generationId: number, sentUs: Micros): void {
    if (code === errorCode.none || code === errorCode.rebalanceInProgress) {
      this.vigil.heard(sentUs, this.world.nowUs());
      if (code !== errorCode.none && this.#state.is === 'stable') this.#state.rejoin = true;
    } else if (isCoordinatorError(code)) {
      // What waits at a coordinator that is gone may wait for ever.
      if (this.#state.is === 'joining' || this.#state.is === 'syncing') this.#retry();
      else this.world.coordinatorLost();
    } else if (generationId === this.#generation && !isRetriable(code)) {
      // While a join is out the group may have gone on to the generation that its answer names.
      const joins = this.#state.is === 'joining';
      // Its first join may yet arrive, and make a member whom nobody is.
      if (joins && code === errorCode.unknownMemberId && generationId < 0)
        this.#sendLeave(() => {});
      const isOld = joins && code === errorCode.illegalGeneration;
      if (!isOld) this.#refused(code);
    }
  }

  /** What an error says about the member; it joins again where it may. */
  #refused(code: number): void {
    switch (code) {
      case errorCode.unknownMemberId:
        this.#lose(false);
        return;
      case errorCode.illegalGeneration:
        mark('member-behind-generation');
        this.#lose(true);
        return;
      case errorCode.rebalanceInProgress:
        this.#toOut();
        return;
      default:
        if (isCoordinatorError(code) || isRetriable(code)) this.#retry();
        else this.#fail('the group refuses this member', code);
    }
  }

  #unanswered(failure: SendFailure | null): void {
    if (failure === 'unsupported-version') {
      this.#fail('the coordinator has no classic groups', errorCode.unsupportedVersion);
    } else {
      this.#retry();
    }
  }

  /** Joins again after a pause; what is owned stays so, within the session. */
  #retry(): void {
    this.world.coordinatorLost();
    this.backOff();
    this.#toOut();
  }

  #toOut(): void {
    if (this.#state.is !== 'leaving' && this.#state.is !== 'failed') this.#state = { is: 'out' };
  }

  #lose(keepMemberId: boolean): void {
    this.#generation = -1;
    this.#assignedGeneration = -1;
    if (!keepMemberId) this.#memberId = '';
    this.#toOut();
    this.loseAll();
  }

  #fail(what: string, code: number): void {
    this.#state = { is: 'failed' };
    this.#lose(false);
    this.world.fail(new ClientError('broker', what, 'failed', code));
  }

  /** The application does not poll: others shall have the partitions (KIP-62). */
  #pollExpired(): void {
    this.vigil.expirePoll();
    // A static member only stops to show itself (KIP-345); its session ends by itself.
    if (this.settings.instanceId !== null) return;
    mark('stalled-member-leaves');
    if (this.#memberId !== '') this.#sendLeave(() => {});
    this.#lose(false);
  }

  #depart(): void {
    const isKnown = this.#memberId !== '';
    this.#toOut();
    if (!isKnown || this.settings.instanceId !== null) {
      this.#gone();
      return;
    }
    this.#state = { is: 'leaving' };
    this.#sendLeave(() => {
      this.#state = { is: 'out' };
      this.#gone();
    });
  }

  #gone(): void {
    if (this.#state.is !== 'failed') this.#state = { is: 'out' };
    this.#generation = -1;
    this.#assignedGeneration = -1;
    if (this.settings.instanceId === null) this.#memberId = '';
    this.announceGone();
  }

  #sendLeave(then: () => void): void {
    const { groupId, requestTimeoutUs } = this.settings;
    const memberId = this.#memberId;
    const body = { groupId, memberId, members: [{ memberId, groupInstanceId: null }] };
    this.world.send(leaveGroupApi, body, { timeoutUs: requestTimeoutUs }, this.awaitLeave(then));
  }
}

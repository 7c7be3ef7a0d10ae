/** Drives our client's group membership the way librdkafka behaves towards its application. */
import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import { backoffDelayUs } from '../../kafka/client/backoff.ts';
import type { ClientError } from '../../kafka/client/errors.ts';
import type { Assignor } from '../../kafka/client/group/assign/assignor.ts';
import type { CoordinatorLink } from '../../kafka/client/group/coordinator-link.ts';
import { ClassicMembership } from '../../kafka/client/group/member/classic-membership.ts';
import { ConsumerMembership } from '../../kafka/client/group/member/consumer-membership.ts';
import { newMemberId } from '../../kafka/client/group/member/member-id.ts';
import {
  type MemberIdentity,
  type MemberSettings,
  type Membership,
  type MemberWorld,
  nobody,
} from '../../kafka/client/group/member/membership.ts';
import { TopicView } from '../../kafka/client/group/topic-view.ts';
import { WakeTimer } from '../../kafka/client/wake-timer.ts';
import { joinGroupApi } from '../../kafka/protocol/apis/11-join-group.ts';
import { errorCode } from '../../kafka/protocol/errors.ts';
import type { Session } from '../connection/session.ts';
import { codeOf, codes } from '../errors.ts';
import { GroupErrors } from './group-errors.ts';
import type { Rebalances } from './rebalances.ts';
import type { Subscription } from './subscription.ts';

export interface GroupParts {
  readonly session: Session;
  readonly member: MemberSettings;
  /** Null with the consumer protocol of KIP-848. */
  readonly assignors: readonly Assignor[] | null;
  readonly link: CoordinatorLink;
  readonly rebalances: Rebalances;
  /** For errors that `consume` returns. */
  readonly onError: (code: number) => void;
}

const rejoinUs = msToMicros(1000);

export class Group {
  subscription: Subscription | null = null;
  /** From a JoinGroup request until the assignment arrives. */
  isJoining = false;
  readonly errors: GroupErrors;
  readonly #parts: GroupParts;
  readonly #wake: WakeTimer;
  #membership: Membership;
  /** When `max.poll.interval.ms` runs out. Null during a poll, and once it has run out. */
  #pollByUs: Micros | null = null;
  /** The last generation or member epoch; −1 before the first, and after an illegal generation. */
  #lastEpoch = -1;
  #isPolling = false;
  #isLeaving = false;

  constructor(parts: GroupParts) {
    this.#parts = parts;
    this.errors = new GroupErrors(parts.session, parts.link, parts.onError);
    this.#wake = new WakeTimer(parts.session.bridge.host, () => this.#woken());
    this.#membership = this.#newMembership();
    parts.session.parts.updater.listen(() => {
      this.#select();
      this.#membership.metadataChanged();
    });
  }

  /** A former member does not commit as a non-member, so the coordinator rejects its commits. */
  get identity(): MemberIdentity {
    const { identity } = this.#membership;
    if (identity.epoch >= 0) return identity;
    if (this.#lastEpoch < 0) return this.subscription === null ? nobody : identity;
    if (this.#parts.assignors === null) return { ...identity, epoch: 0 };
    return { ...identity, memberId: '', epoch: this.#lastEpoch };
  }

  subscribe(subscription: Subscription | null): void {
    if (this.subscription === null) this.polls(this.#isPolling);
    this.subscription = subscription;
    if (subscription === null) this.#parts.rebalances.revokeNothing();
    this.#select();
  }

  /** A call of `consume` begins or ends. */
  polls(isPolling: boolean): void {
    this.#isPolling = isPolling;
    this.#pollByUs = isPolling ? null : this.#nowUs() + this.#parts.member.maxPollIntervalUs;
    if (this.#pollByUs !== null) this.#wake.wakeAt(this.#pollByUs);
    this.#membership.waits(isPolling);
  }

  commitRefused(identity: MemberIdentity, code: number): void {
    if (code === errorCode.fencedInstanceId) {
      this.errors.fatal();
      this.#select();
    }
    if (code === errorCode.illegalGeneration) this.#lastEpoch = -1;
    this.#membership.commitRefused(identity, code);
  }

  leave(done: () => void): void {
    this.#isLeaving = true;
    this.#parts.rebalances.revokeNothing();
    this.#membership.leave(done);
  }

  close(): void {
    this.#wake.close();
  }

  #nowUs(): Micros {
    return this.#parts.session.bridge.host.clock.monotonicUs();
  }

  #select(): void {
    const selection = this.subscription === null ? null : this.subscription.selection();
    if (selection !== undefined && !this.#isLeaving)
      this.#membership.subscribe(this.errors.isFatal ? null : selection);
  }

  #woken(): void {
    this.#checkPoll();
    this.#membership.wake();
    if (this.#pollByUs !== null) this.#wake.wakeAt(this.#pollByUs);
  }

  #checkPoll(): void {
    if (this.#pollByUs === null || this.#nowUs() < this.#pollByUs) return;
    this.#pollByUs = null;
    if (this.subscription === null || !this.#parts.rebalances.hasJoined) return;
    this.#parts.onError(codes.maxPollExceeded);
    // A static member sends no LeaveGroup, but librdkafka still drops its id and its partitions.
    if (this.#parts.member.instanceId === null || this.#parts.assignors === null) return;
    // The membership must see the overdue poll first, or it would join again at once.
    this.#membership.wake();
    this.#membership.commitRefused(this.#membership.identity, errorCode.unknownMemberId);
  }

  /** librdkafka reports most errors of a join and tries again. With KIP-848, they are fatal. */
  #failed(error: ClientError): void {
    const { session, assignors, onError } = this.#parts;
    if (assignors === null || error.code === errorCode.fencedInstanceId) {
      this.errors.fatal();
      return;
    }
    onError(codeOf(error));
    session.bridge.host.timers.after(rejoinUs, () => {
      if (this.#isLeaving) return;
      this.#membership = this.#newMembership();
      this.#membership.waits(this.#isPolling);
      this.#select();
    });
  }

  #newMembership(): Membership {
    const { session, member, assignors } = this.#parts;
    if (assignors !== null) return new ClassicMembership(member, assignors, this.#world());
    const assignor = session.settings.global.values['group.remote.assignor'] || null;
    return new ConsumerMembership(member, assignor, this.#world());
  }

  #world(): MemberWorld {
    const { session, link, rebalances, assignors } = this.#parts;
    const { settings } = session.parts;
    const view = new TopicView(session.parts, false);
    return {
      nowUs: () => this.#nowUs(),
      backoffUs: (attempt) => backoffDelayUs(settings.retryBackoff, attempt, settings.random),
      wakeAt: (atUs) => this.#wake.wakeAt(atUs),
      newMemberId: () => newMemberId(settings.random),
      send: (api, body, { timeoutUs, mayWait }, onAnswer) => {
        const options = { timeoutUs, lane: mayWait ? 'rebalances' : 'heartbeats' } as const;
        const send = (): void =>
          link.send(api, body, options, (response, failure) => {
            const code = this.errors.translate(api, Object(response).errorCode);
            const translated = response && Object.assign(response, { errorCode: code });
            onAnswer(translated, failure === 'not-sent' ? 'no-answer' : failure);
            const { epoch } = this.#membership.identity;
            if (epoch >= 0 || code === errorCode.illegalGeneration) this.#lastEpoch = epoch;
          });
        const joins = api.key === joinGroupApi.key || Object(body).memberEpoch === 0;
        if (!joins) return send();
        this.isJoining = assignors !== null;
        // A member joins again only after its application has given up what was lost.
        rebalances.revokeNothing();
        rebalances.whenIdle(() => (this.#isLeaving ? onAnswer(null, 'no-answer') : send()));
      },
      coordinatorLost: () => link.lost(),
      partitionCount: (topic) => view.partitionCount(topic),
      topicName: (id) => view.topicName(id),
      assign: (added, done) => {
        this.isJoining = false;
        rebalances.assign(added, done);
      },
      revoke: (partitions, done) =>
        rebalances.revoke(partitions, () => {
          // With KIP-848 too, an incremental revocation is followed by an assignment.
          const goesOn = this.subscription !== null && !this.#isLeaving;
          if (assignors === null && goesOn) rebalances.assign([], done);
          else done();
        }),
      lose: (partitions) => {
        this.#checkPoll();
        rebalances.lose(partitions);
      },
      fail: (error) => this.#failed(error),
    };
  }
}

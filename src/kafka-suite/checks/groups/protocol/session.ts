/**
 * Verifies that a member with partitions sends its heartbeats in time, and drops the partitions
 * when its session ends and not before. It does not verify the coordinator's timers.
 */
import type { Micros } from '../../../../base/ids.ts';
import { atRisk } from '../../../../base/mark.ts';
import { microsToMs, msToMicros } from '../../../../base/time.ts';
import { holds, noCase } from '../../../../harness/check/exit.ts';
import { errorCode, isRetriable } from '../../../../kafka/protocol/errors.ts';
import type { MemberStep, MemberSteps, ResponseStep } from '../../../history/member-steps.ts';
import { senderOf } from '../../../model/groups/served/exchange.ts';
import { memberTracksSession } from './properties.ts';
import { type Blame, codeIn } from './steps.ts';

/** Timers that are due at the same time run in any order. */
const slackUs: Micros = 100_000;

const isHeartbeat = (api: string): boolean => api.endsWith('Heartbeat');

export class SessionConduct {
  readonly #log: MemberSteps;
  readonly #blame: Blame;
  #intervalUs: Micros;
  /** By the member's own count, its session began between these two times. */
  #earliestUs: Micros = -Infinity;
  #latestUs: Micros = -Infinity;
  #heartbeat: MemberStep | null = null;
  /** Since when the next heartbeat is awaited; infinite while one is in flight or backs off. */
  #idleUs: Micros = Infinity;
  #rejectedUs: Micros = -1;
  #leftUs: Micros = -1;

  constructor(log: MemberSteps, blame: Blame) {
    this.#log = log;
    this.#blame = blame;
    this.#intervalUs = log.heartbeatIntervalUs;
  }

  take(step: MemberStep): void {
    if (step.owned.length > 0) this.#checkTimers(step);
    if (step.is === 'response') this.#response(step);
    else if (step.is === 'loss') this.#checkLoss(step);
    else if (isHeartbeat(step.api) || step.api === 'LeaveGroup') {
      const isLeave =
        step.api === 'LeaveGroup' ||
        (step.api !== 'Heartbeat' && senderOf(step.body).generation < 0);
      if (isLeave) this.#leftUs = step.atUs;
      else if (step.owned.length > 0) atRisk(memberTracksSession);
      this.#heartbeat = isLeave ? null : step;
      this.#idleUs = Infinity;
    }
  }

  #response(step: ResponseStep): void {
    const { atUs, body, owned, request, signature } = step;
    const code = codeIn(step);
    const isAccepted = code === errorCode.none || code === errorCode.rebalanceInProgress;
    if (!isAccepted && !isRetriable(code)) this.#rejectedUs = atUs;
    const isJoin = request.api === 'JoinGroup';
    if (isAccepted && (isJoin || request.api === 'SyncGroup' || isHeartbeat(request.api)))
      this.#latestUs = Math.max(this.#latestUs, isJoin && owned.length === 0 ? atUs : request.atUs);
    if (isJoin && this.#idleUs < atUs) this.#idleUs = atUs;
    if (request !== this.#heartbeat) return noCase;
    if (isAccepted || request.api === 'Heartbeat') this.#idleUs = atUs;
    if (!isAccepted) return noCase;
    if (senderOf(request.body).memberId === signature.memberId) this.#earliestUs = request.atUs;
    const { heartbeatIntervalMs = 0 } = body as { heartbeatIntervalMs?: number };
    if (heartbeatIntervalMs > 0) this.#intervalUs = msToMicros(heartbeatIntervalMs);
  }

  #checkTimers(step: MemberStep): void {
    const { atUs, overdueUs } = step;
    const [idleUs, latestUs] = [this.#idleUs, this.#latestUs];
    // A member stops its heartbeats while its application exceeds `max.poll.interval.ms`.
    if (atUs - idleUs > this.#intervalUs + slackUs && overdueUs < idleUs) {
      const what = `sent no heartbeat for ${microsToMs(atUs - idleUs)} ms`;
      this.#blame(memberTracksSession, step, what, idleUs);
      this.#idleUs = Infinity;
    }
    if (atUs - latestUs > this.#log.stay.sessionTimeoutUs + slackUs) {
      const what = `owned partitions ${microsToMs(atUs - latestUs)} ms after it last renewed its session`;
      this.#blame(memberTracksSession, step, what, latestUs);
    }
  }

  #checkLoss(step: MemberStep): void {
    const { atUs, overdueUs } = step;
    const { instanceId, maxPollIntervalUs, protocol, sessionTimeoutUs } = this.#log.stay;
    const silentUs = atUs - this.#earliestUs;
    if (this.#rejectedUs === atUs || silentUs >= sessionTimeoutUs - slackUs) return holds;
    const hasLeft = this.#leftUs === atUs && (protocol === 'consumer' || instanceId === null);
    if (overdueUs === atUs && hasLeft) return holds;
    const what =
      overdueUs === atUs
        ? 'exceeded max.poll.interval.ms and did not leave as its kind of member must'
        : `dropped its partitions ${microsToMs(silentUs)} ms after a successful heartbeat`;
    this.#blame(
      memberTracksSession,
      step,
      what,
      Math.min(this.#earliestUs, atUs - maxPollIntervalUs),
    );
  }
}

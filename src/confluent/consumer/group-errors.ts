/**
 * librdkafka's reactions to the errors of a group's coordinator: which are fatal, which `consume`
 * returns, and how often.
 */
import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { CoordinatorLink } from '../../kafka/client/group/coordinator-link.ts';
import { coordinatorIn } from '../../kafka/client/group/coordinator-query.ts';
import {
  type FindCoordinatorResponse,
  findCoordinatorApi,
} from '../../kafka/protocol/apis/10-find-coordinator.ts';
import { heartbeatApi } from '../../kafka/protocol/apis/12-heartbeat.ts';
import { consumerGroupHeartbeatApi } from '../../kafka/protocol/apis/68-consumer-group-heartbeat.ts';
import { errorCode, isRetriable } from '../../kafka/protocol/errors.ts';
import type { Api } from '../../kafka/protocol/schema.ts';
import type { Session } from '../connection/session.ts';
import { codes } from '../errors.ts';

const repeatUs = msToMicros(5000);

export class GroupErrors {
  /** The consumer can no longer subscribe or commit. */
  isFatal = false;
  readonly #session: Session;
  readonly #onError: (code: number) => void;
  #last: { readonly code: number; readonly atUs: Micros } | null = null;

  /** librdkafka looks for the coordinator even if the application never uses its group. */
  constructor(session: Session, link: CoordinatorLink, onError: (code: number) => void) {
    this.#session = session;
    this.#onError = onError;
    link.onRequest = (api) => (response) => {
      if (api !== findCoordinatorApi.name || response === null) return;
      const code = coordinatorIn(response as FindCoordinatorResponse).errorCode;
      if (code !== errorCode.none && !isRetriable(code)) this.#report(code, Infinity);
    };
    link.lookUp();
  }

  fatal(): void {
    if (!this.isFatal) this.#onError(codes.fatal);
    this.isFatal = true;
  }

  /** The code that makes our membership react to a response as librdkafka does. */
  translate({ key }: Api, code: number): number {
    const ignored = errorCode.requestTimedOut;
    // The member keeps its partitions until its session ends.
    if (key === heartbeatApi.key && code === errorCode.groupAuthorizationFailed) return ignored;
    if (key !== consumerGroupHeartbeatApi.key) return code;
    // Our membership would wait for the other member's session to end.
    if (code === errorCode.unreleasedInstanceId) return errorCode.fencedInstanceId;
    if (code !== errorCode.topicAuthorizationFailed) return code;
    this.#report(code, repeatUs);
    return ignored;
  }

  #report(code: number, quietUs: Micros): void {
    const atUs = this.#session.bridge.host.clock.monotonicUs();
    if (this.#last?.code === code && atUs <= this.#last.atUs + quietUs) return;
    this.#last = { code, atUs };
    this.#onError(code);
  }
}

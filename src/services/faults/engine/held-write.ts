/**
 * A write that is delayed or made to fail, so that a second fault, such as a crash, can be injected
 * while it is incomplete. A record can be lost between the service's acknowledgement of it and the
 * completion of the write. So the second fault comes at that acknowledgement, or else once the
 * service's timers have had time to fire.
 */

import type { Micros } from '../../../base/ids.ts';
import type { ServiceContext } from '../../context/context.ts';
import type { Effect } from '../../observed/effect-kinds.ts';
import type { ObservedEffect } from '../../observed/effects.ts';
import type { ServiceProcess } from '../../observed/processes.ts';
import type { RequestFrame } from '../../observed/protocol.ts';
import { type Hold, infoOf } from '../actions.ts';
import type { ArmedFault } from './armed.ts';
import { contentOf } from './failing-write.ts';

/**
 * The maximum number of file errors to inject at one instant of virtual time. Without a limit, a
 * blocking retry loop would never let the timer run that ends the fault.
 */
const mostErrorsAtOnce = 100;

export class HeldWrite {
  readonly armed: ArmedFault;
  readonly second: Hold['second'];
  readonly afterMs: number;
  readonly isDelayed: boolean;
  /** When a later request of the same operation last overtook the delayed write; -1 if none has. */
  overtakenUs: Micros = -1;
  readonly #content: string;
  #errors = { atUs: -1, count: 0 };

  /** `request` is null for a write to a file. */
  constructor(armed: ArmedFault, request: RequestFrame | null) {
    const { by, second, afterMs } = infoOf(armed.action).holds!;
    this.armed = armed;
    this.second = second;
    this.afterMs = afterMs;
    this.isDelayed = by === 'delay';
    this.#content = request ? contentOf(request) : '';
  }

  /** Whether this file operation must fail. As on a full disk, it fails for every file. */
  failsFile({ operation }: Effect, nowUs: Micros): boolean {
    if (this.armed.isOver || operation !== this.armed.operation) return false;
    if (this.#errors.atUs !== nowUs) this.#errors = { atUs: nowUs, count: 0 };
    return ++this.#errors.count <= mostErrorsAtOnce;
  }

  /**
   * Whether to delay or fail `request` too. A fault that injects errors fails every request of the
   * same operation. One that delays affects only retries of the write, so later records overtake
   * it.
   */
  holds(request: RequestFrame, nowUs: Micros): boolean {
    if (this.armed.isOver || request.effect?.operation !== this.armed.operation) return false;
    if (!this.isDelayed || (this.#content !== '' && contentOf(request).includes(this.#content)))
      return true;
    this.overtakenUs = nowUs;
    return false;
  }
}

interface LoadRequest extends ObservedEffect {
  readonly sentUs: Micros;
  readonly respondedUs: Micros;
  readonly response: { readonly status: number } | null;
}

/**
 * An HTTP response this soon after a write was delayed or failed is not taken as acknowledging that
 * write: it may belong to another request, which never waited for it.
 */
const othersRespondUs = 250_000;

/**
 * Whether `writer` has acknowledged the input that it was handling at `sinceUs`, by an offset
 * commit or a 2xx response.
 */
export function hasPromised(
  { effects, messaging, processes }: ServiceContext,
  writer: ServiceProcess,
  sinceUs: Micros,
): boolean {
  const isAccepted = (one: LoadRequest): boolean =>
    one.sentUs <= sinceUs &&
    one.respondedUs > sinceUs + othersRespondUs &&
    (one.response?.status ?? 500) < 300 &&
    processes.of(one) === writer;
  return (
    messaging.hasCommittedSince(writer, sinceUs) ||
    effects.of<LoadRequest>('request').some(isAccepted)
  );
}

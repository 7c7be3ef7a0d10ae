/**
 * A write that the first fault of a pair keeps from completing, by a delay or by errors. A record
 * is at risk from when its service acknowledges it until the write is stored. The second fault is
 * injected at that acknowledgement, or else once the service's timers have had time to fire.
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

/** Caps the errors in one instant. A blocking retry loop lets no timer run to end the fault. */
const mostErrorsAtOnce = 100;

export class HeldWrite {
  readonly armed: ArmedFault;
  readonly second: Hold['second'];
  readonly afterMs: number;
  readonly isDelayed: boolean;
  /** When another request of the same operation last overtook the held write. */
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
   * Whether to hold `request`. Errors hit every request of the operation. A delay hits only the
   * retries of the held write, so later records overtake it.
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

/** Responses within this time may belong to requests that did not wait for the held write. */
const othersRespondUs = 250_000;

/** Whether the process has acknowledged, by a commit or a 2xx, the input it had at `sinceUs`. */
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

/**
 * Tracks a write that a `final-error` fault fails until the client library gives up. The errors are
 * retriable, because a service is not required to survive other errors. The library has given up
 * when the handler that sent the write gets an error, the process ends, or the retries stop and the
 * handler is not waiting.
 */

import type { Micros } from '../../../base/ids.ts';
import { secondsToMicros } from '../../../base/time.ts';
import type { Work } from '../../../node-runtime/probe/work.ts';
import type { ServiceProcess } from '../../observed/processes.ts';
import type { RequestFrame } from '../../observed/protocol.ts';
import type { ArmedFault } from './armed.ts';
import type { Exchange } from './tapped-connection.ts';

const leastSilenceUs = secondsToMicros(5);
/** The factor by which the gap between retries can grow: a backoff doubles, and has jitter. */
const mostGrowth = 4;

/** A key that a request shares with its retries. Empty if the protocol cannot identify retries. */
export const contentOf = (request: RequestFrame): string =>
  request.records?.() ?? request.retryKey?.() ?? '';

export class FailingWrite {
  readonly armed: ArmedFault;
  readonly #writer: ServiceProcess;
  readonly #content: string;
  /** The handler invocation that sent the write. Null unless the process is instrumented. */
  readonly #work: Work | null;
  readonly #firstUs: Micros;
  #lastUs: Micros;
  #longestGapUs: Micros = 0;

  constructor(
    armed: ArmedFault,
    writer: ServiceProcess,
    { request, port }: Exchange,
    nowUs: Micros,
  ) {
    this.armed = armed;
    this.#work = writer.code.lastWrite(port)?.work ?? null;
    this.#writer = writer;
    this.#content = contentOf(request);
    this.#firstUs = this.#lastUs = nowUs;
  }

  /**
   * Whether `request` must fail. All requests of the same operation do, not only the retries, so
   * that none overtakes the failing write.
   */
  rejects(request: RequestFrame, nowUs: Micros): boolean {
    const { armed } = this;
    if (armed.isOver || this.isGivenUp(nowUs) || request.effect?.operation !== armed.operation)
      return false;
    if (contentOf(request).includes(this.#content)) {
      this.#longestGapUs = Math.max(this.#longestGapUs, nowUs - this.#lastUs);
      this.#lastUs = nowUs;
    }
    return true;
  }

  isGivenUp(nowUs: Micros): boolean {
    const { end } = this.#writer;
    if (end !== null || this.#hasReachedCode) return true;
    const silenceUs = Math.max(leastSilenceUs, mostGrowth * this.#longestGapUs);
    return nowUs - this.#lastUs > silenceUs && !this.#isAwaited;
  }

  /**
   * Whether `request` retries the failed write, which shows that the client library had not given
   * up after all.
   */
  isLateRetry(request: RequestFrame): boolean {
    return (
      request.effect?.operation === this.armed.operation &&
      !this.#hasReachedCode &&
      this.#content !== '' &&
      contentOf(request).includes(this.#content)
    );
  }

  get #isAwaited(): boolean {
    const last = this.#work?.steps.findLast(({ did }) => did === 'await');
    return last !== undefined && last.atUs <= this.#firstUs && last.endUs === Infinity;
  }

  get #hasReachedCode(): boolean {
    const { steps = [] } = this.#work ?? {};
    return steps.some(
      ({ did, atUs }) => atUs > this.#firstUs && (did === 'throw' || did === 'catch'),
    );
  }
}

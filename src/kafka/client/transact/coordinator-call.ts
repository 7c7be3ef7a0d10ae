/**
 * One request to a coordinator, again and again until it is granted, refused, or out of time. A
 * promise that is still open when the producer closes is rejected.
 */
import type { Micros } from '../../../base/ids.ts';
import { mark } from '../../../base/mark.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { Api, RequestInput, ResponseOf } from '../../protocol/schema.ts';
import { backoffDelayUs } from '../backoff.ts';
import { ClientError } from '../errors.ts';
import { isCoordinatorError, leavesOpen } from '../group/coordinator-errors.ts';
import type { CoordinatorLink } from '../group/coordinator-link.ts';
import type { ClientSettings } from '../settings.ts';

export interface CallOptions<A extends Api> {
  readonly link: CoordinatorLink;
  readonly api: A;
  readonly body: RequestInput<A>;
  readonly maxVersion?: number;
  readonly codeOf: (answer: ResponseOf<A>) => number;
  /** For errors: `the commit`. */
  readonly what: string;
  readonly withinUs: Micros;
  /** Asked before it is repeated; always, where it is not given. */
  readonly isWanted?: () => boolean;
}

const closed = 'the producer was closed';

export class CoordinatorCalls {
  readonly #settings: ClientSettings;
  readonly #open = new Set<(error: ClientError) => void>();
  #isClosed = false;

  constructor(settings: ClientSettings) {
    this.#settings = settings;
  }

  call<A extends Api>(options: CallOptions<A>): Promise<ResponseOf<A>> {
    return new Promise((resolve, reject) => {
      const fail = (error: ClientError): void => {
        if (this.#open.delete(fail)) reject(error);
      };
      this.#open.add(fail);
      if (this.#isClosed) {
        fail(new ClientError('closed', closed));
        return;
      }
      const deadlineUs = this.#nowUs() + options.withinUs;
      const done = (answer: ResponseOf<A>): void => {
        if (this.#open.delete(fail)) resolve(answer);
      };
      this.#attempt(options, { deadlineUs, done, fail }, 1, false);
    });
  }

  close(): void {
    this.#isClosed = true;
    for (const fail of [...this.#open]) fail(new ClientError('closed', closed, 'unknown'));
  }

  #attempt<A extends Api>(
    options: CallOptions<A>,
    end: {
      readonly deadlineUs: Micros;
      readonly done: (answer: ResponseOf<A>) => void;
      readonly fail: (error: ClientError) => void;
    },
    attempt: number,
    mayBeDone: boolean,
  ): void {
    const { api, body, codeOf, link, maxVersion, what } = options;
    const { host, random, requestTimeoutUs, retryBackoff, rules } = this.#settings;
    const leftUs = Math.max(1000, end.deadlineUs - this.#nowUs());
    const timeoutUs = Math.min(requestTimeoutUs, leftUs);
    const limits = maxVersion === undefined ? {} : { maxVersion };
    link.send(api, body, { timeoutUs, lane: 'offsets', ...limits }, (answer, failure) => {
      const code = answer === null ? errorCode.networkException : codeOf(answer);
      if (answer !== null && code === errorCode.none) {
        end.done(answer);
        return;
      }
      const isOpen = mayBeDone || failure === 'no-answer' || leavesOpen.has(code);
      const outcome = isOpen ? 'unknown' : 'failed';
      if (failure === 'unsupported-version') {
        end.fail(new ClientError('unsupported-version', `${what}: no version we know`, outcome));
        return;
      }
      if (isCoordinatorError(code)) link.lost();
      if (rules.checkTransactionError(code) !== 'passes') {
        if (isOpen) mark('refused-after-unknown-attempt');
        end.fail(new ClientError('broker', `${what} is refused`, outcome, code));
        return;
      }
      const delayUs = backoffDelayUs(retryBackoff, attempt, random);
      if (this.#nowUs() + delayUs >= end.deadlineUs) {
        mark('transaction-call-timed-out');
        end.fail(new ClientError('timeout', `${what} took too long`, outcome, code));
        return;
      }
      host.timers.after(delayUs, () => {
        if (!this.#open.has(end.fail)) return;
        if (options.isWanted?.() ?? true) this.#attempt(options, end, attempt + 1, isOpen);
        else end.fail(new ClientError('aborted', `${what} is not wanted any more`, outcome, code));
      });
    });
  }

  #nowUs(): Micros {
    return this.#settings.host.clock.monotonicUs();
  }
}

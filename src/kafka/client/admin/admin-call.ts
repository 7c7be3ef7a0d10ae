import type { Micros } from '../../../base/ids.ts';
import { msToMicros } from '../../../base/time.ts';
import type { Timer } from '../../../host/timers.ts';
import type { Api, RequestInput, ResponseOf } from '../../protocol/schema.ts';
import { backoffDelayUs } from '../backoff.ts';
import type { ClientParts } from '../client-parts.ts';
import type { BrokerConnection } from '../connect/connection.ts';
import type { Endpoint } from '../connect/connection-pool.ts';
import { ClientError, type Outcome } from '../errors.ts';

export interface Asked<T> {
  /** Null where no answer came. */
  readonly response: T | null;
  /** No answer came, but the broker may have done what was asked. */
  readonly maybeDone: boolean;
}

/**
 * One procedure of the admin, bounded in time as a whole: its attempts and the pauses between them.
 */
export class AdminCall {
  readonly #client: ClientParts;
  readonly #what: string;
  readonly #deadlineUs: Micros;
  #attempts = 0;
  /** An earlier attempt may have been carried out. */
  maybeDone = false;
  /** The last retriable error, for the message. */
  lastCode = 0;

  readonly #onDoubt: (() => void) | undefined;

  constructor(
    client: ClientParts,
    what: string,
    timeoutMs: number,
    onDoubt: (() => void) | undefined,
  ) {
    this.#onDoubt = onDoubt;
    this.#client = client;
    this.#what = what;
    this.#deadlineUs = client.settings.host.clock.monotonicUs() + msToMicros(timeoutMs);
  }

  get leftMs(): number {
    const leftUs = this.#deadlineUs - this.#client.settings.host.clock.monotonicUs();
    return Math.max(1, Math.floor(leftUs / 1000));
  }

  /** If it ends without success now: a refusal says nothing of the attempts before. */
  get outcome(): Outcome {
    return this.maybeDone ? 'unknown' : 'failed';
  }

  /** Of a request that is sent now. */
  get timeoutUs(): Micros {
    return Math.min(this.#client.settings.requestTimeoutUs, msToMicros(this.leftMs));
  }

  /** One attempt at one broker, any one where no endpoint is given. */
  async ask<A extends Api>(
    api: A,
    body: RequestInput<A>,
    endpoint?: Endpoint,
    maxVersion?: number,
  ): Promise<Asked<ResponseOf<A>>> {
    const connection = await this.#connection(endpoint);
    if (connection === null) return { response: null, maybeDone: false };
    const newest = connection.version(api);
    const version = Math.min(newest, maxVersion ?? newest);
    if (version < 0) {
      const who = connection.address.host;
      throw new ClientError('unsupported-version', `${who} speaks no ${api.name} we know`);
    }
    return new Promise((resolve) => {
      connection.send(api, version, body, this.timeoutUs, (response, failure) => {
        if (response === null) connection.noteFailure();
        const maybeDone =
          response === null && failure !== 'refused' && failure !== 'connect-timeout';
        if (maybeDone) {
          this.doubt();
        }
        resolve({ response, maybeDone });
      });
    });
  }

  /** What the last attempt asked for may have been done, or may yet be. */
  doubt(): void {
    this.maybeDone = true;
    this.#onDoubt?.();
  }

  /** Waits before another attempt; rejects when the time is up. */
  async pause(): Promise<void> {
    this.#attempts++;
    const { settings } = this.#client;
    const { host } = settings;
    const delayUs = backoffDelayUs(settings.retryBackoff, this.#attempts, settings.random);
    if (host.clock.monotonicUs() + delayUs >= this.#deadlineUs) {
      throw new ClientError('timeout', `${this.#what} took too long`, this.outcome, this.lastCode);
    }
    await new Promise<void>((resolve) => {
      host.timers.after(delayUs, resolve);
    });
  }

  /** Null where none can be had now, or in the time that is left. */
  #connection(endpoint: Endpoint | undefined): Promise<BrokerConnection | null> {
    const { control, settings } = this.#client;
    const leftUs = msToMicros(this.leftMs);
    // Connecting and negotiating have bounds of their own.
    const isShort = leftUs < settings.connectTimeoutUs + settings.metadataTimeoutUs;
    return new Promise((resolve) => {
      let isFound = false;
      let timer: Timer | null = null;
      const found = (connection: BrokerConnection | null): void => {
        isFound = true;
        timer?.cancel();
        resolve(connection);
      };
      if (endpoint === undefined) control.any(found);
      else control.to(endpoint, found);
      if (isShort && !isFound) timer = settings.host.timers.after(leftUs, () => resolve(null));
    });
  }
}

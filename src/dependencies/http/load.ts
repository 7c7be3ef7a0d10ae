/** HTTP requests as the load of a scenario: a set-up step, a steady rate and optional retries. */

import type { Micros } from '../../base/ids.ts';
import { msToMicros, secondsToMicros } from '../../base/time.ts';
import type { Host } from '../../host/host.ts';
import type { HttpCall, HttpResponse } from '../../services/declared/calls.ts';
import { type LoadState, type Pace, pace, userInput } from '../../services/load/pace.ts';
import type { Router } from '../../services/observed/router.ts';
import { describeOutcome, exchange, type Outcome } from './client.ts';
import type { EncodedRequest, HttpRequest } from './message.ts';
import { addressOfUrl, encodeRequest } from './message.ts';

export interface RequestContext {
  /** A seeded number in [0, 1). */
  random(): number;
  /** The virtual wall clock, in milliseconds since 1970. */
  readonly nowMs: number;
  /** What `setUp` returned. */
  // biome-ignore lint/suspicious/noExplicitAny: its shape is the user's own
  readonly state: any;
}

/** `n` counts from 0. Returning nothing ends the load. */
export type MakeRequest = (n: number, context: RequestContext) => HttpRequest | null | undefined;

/** `send` resolves with a response of any status, and rejects if there is none. */
export type SetUp = (send: (request: HttpRequest) => Promise<HttpResponse>) => unknown;

export interface HttpLoad extends Pick<HttpRequest, 'method' | 'path' | 'headers'> {
  readonly http: string;
  readonly perSecond: number;
  readonly count?: number | undefined;
  readonly request?: MakeRequest | undefined;
  readonly setUp?: SetUp | undefined;
  readonly retries?: number | undefined;
  readonly timeoutMs?: number | undefined;
}

/** One request. A retry is another attempt. */
export interface Attempt extends HttpCall, Pick<Outcome, 'response' | 'error'> {
  /** The index of its entry in `load`; null for a request of `setUp`. */
  readonly load: number | null;
  /** The `n` that `request` was given. */
  readonly number?: number | undefined;
  readonly key: string | null;
  readonly sentUs: Micros;
}

export interface HttpLoadRole {
  readonly state: LoadState;
  readonly router: Router;
  /** How long the load is planned to run. */
  readonly seconds: number;
  now(): Micros;
  isPaused(): boolean;
  /** `peer` is how the machine `server` knows the connection. */
  onAttempt(attempt: Attempt, server: string, peer: string): void;
}

/** What a set-up step leaves for the requests after it. */
interface Session {
  state: unknown;
  readonly cookies: Map<string, string>;
}

const defaultTimeoutMs = 30_000;
const retryAfterUs = secondsToMicros(1);

const isRetriable = ({ response }: Outcome): boolean =>
  response === null || response.status >= 500 || [408, 429].includes(response.status);

export class HttpLoads {
  readonly #host: Host;
  readonly #role: HttpLoadRole;
  /** Entries with the same function share one run of it. */
  readonly #sessions = new Map<SetUp | undefined, Promise<Session>>();

  constructor(host: Host, role: HttpLoadRole) {
    this.#host = host;
    this.#role = role;
  }

  async start(load: HttpLoad, index: number): Promise<void> {
    const { state, isPaused } = this.#role;
    const { setUp, perSecond, count: total = Infinity } = load;
    state.settingUp++;
    if (!this.#sessions.has(setUp)) this.#sessions.set(setUp, this.#setUp(load, index));
    const session = await this.#sessions.get(setUp)!;
    state.settingUp--;
    const problemOf = (n: number, error: unknown): string =>
      `load.${index}: request ${n} was not sent: ${String(error)}`;
    const paced: Pace = { state, index, field: 'request', perSecond, total, isPaused, problemOf };
    pace(this.#host, paced, (n, nowMs) => {
      const given = userInput(paced, n, () => this.#make(load, index, session, n, nowMs));
      if (given === undefined || given === null) return null;
      const defaults = { ...load, headers: headersOf(load, session) };
      const request = encodeRequest(load.http, defaults, given);
      const send = (): void =>
        void this.#send(load, index, request, given.key ?? null, n).catch((error) => {
          state.problem ??= problemOf(n, error);
        });
      return { key: given.key, send };
    });
  }

  async #setUp(load: HttpLoad, index: number): Promise<Session> {
    const session: Session = { state: undefined, cookies: new Map() };
    let last = '';
    try {
      session.state = await load.setUp?.(async (given) => {
        const request = encodeRequest(load.http, { headers: headersOf(load, session) }, given);
        const outcome = await this.#attempt(load, request, null, null);
        last = `. Its last request was ${request.call.method} ${request.call.url}: ${describeOutcome(outcome)}`;
        for (const pair of outcome.cookies) session.cookies.set(pair.split('=', 1)[0]!, pair);
        if (outcome.response === null) throw new Error('no response');
        return outcome.response;
      });
    } catch (error) {
      this.#role.state.problem ??= `load.${index}.setUp threw ${String(error)}${last}`;
    }
    return session;
  }

  #make(
    load: HttpLoad,
    index: number,
    session: Session,
    n: number,
    nowMs: number,
  ): ReturnType<MakeRequest> {
    const contents = this.#host.random.stream(`contents/${index}`);
    const context = { random: () => contents.next(), nowMs, state: session.state };
    return load.request === undefined ? {} : load.request(n, context);
  }

  async #send(
    load: HttpLoad,
    index: number,
    request: EncodedRequest,
    key: string | null,
    n: number,
  ): Promise<void> {
    const { timers } = this.#host;
    const { state } = this.#role;
    const planned = Math.min(load.count ?? Infinity, load.perSecond * this.#role.seconds);
    state.count(index, request.bytes.length, planned);
    for (let left = load.retries ?? 0; !state.isFinished; left--) {
      const outcome = await this.#attempt(load, request, index, key, n);
      if (left === 0 || !isRetriable(outcome)) return;
      await new Promise<void>((resolve) => timers.after(retryAfterUs, resolve));
    }
  }

  async #attempt(
    { timeoutMs = defaultTimeoutMs }: HttpLoad,
    request: EncodedRequest,
    load: number | null,
    key: string | null,
    number?: number,
  ): Promise<Outcome> {
    const { router, state, now, onAttempt } = this.#role;
    const target = router.next(addressOfUrl(request.call.url), this.#host.machine);
    const sentUs = now();
    state.pending++;
    const outcome = await exchange(this.#host, target, request, msToMicros(timeoutMs));
    state.pending--;
    const { response, error, peer } = outcome;
    const attempt = { ...request.call, load, number, key, sentUs, response, error };
    onAttempt(attempt, target.host, peer);
    return outcome;
  }
}

const headersOf = ({ headers }: HttpLoad, { cookies }: Session): HttpRequest['headers'] =>
  cookies.size === 0 ? headers : { cookie: [...cookies.values()].join('; '), ...headers };

/**
 * Who asked whom what, and what came of it: told to whoever listens, from both sides of each
 * connection. Nobody listens outside a traced or counted trial; then a request costs a comparison.
 * Listening changes nothing.
 */

import type { Host } from '../../host/host.ts';
import { errorCode, errorName } from '../protocol/errors.ts';
import type { Request, RpcFailure } from './contract.ts';

/**
 * `asked`: handed to a channel, which may still wait for its connection. `received`: its turn has
 * come on the server. `answered`: the answer is written; also where the API has none, for acks=0.
 * `heard`: the answer has arrived. `failed`: none will.
 */
export type RpcStep = 'asked' | 'received' | 'answered' | 'heard' | 'failed';

export interface RpcEvent {
  readonly step: RpcStep;
  /** On which machine, and the other end of its connection. */
  readonly machine: string;
  readonly peer: string;
  readonly api: string;
  readonly version: number;
  /** Counted anew by each channel. */
  readonly correlationId: number;
  /** Names of the error codes in the answer, each once, without NONE. */
  readonly errors: readonly string[];
  readonly failure: RpcFailure | null;
}

/** One end of an exchange, as both sides know it. */
interface Exchange {
  readonly api: { readonly name: string };
  readonly version: number;
  readonly correlationId: number;
}

export interface End {
  readonly machine: string;
  readonly peer: string;
  readonly tap: RpcTap | undefined;
}

/** `answer`: its body, searched for error codes only where somebody listens. */
export function tell(
  step: RpcStep,
  end: End,
  exchange: Exchange,
  answer: unknown = null,
  failure: RpcFailure | null = null,
): void {
  const { machine, peer, tap } = end;
  if (tap === undefined || tap.listeners.size === 0) return;
  const { api, version, correlationId } = exchange;
  const errors = errorsIn(answer);
  for (const listener of tap.listeners)
    listener({ step, machine, peer, api: api.name, version, correlationId, errors, failure });
}

/** All error codes of an answer, wherever its API has them, by name. */
export function errorsIn(answer: unknown): readonly string[] {
  if (answer === null) return noErrors;
  const found = new Set<number>();
  collect(answer, found);
  if (found.size === 0) return noErrors;
  return [...found].sort((a, b) => a - b).map(errorName);
}

const noErrors: readonly string[] = [];

/** Each answer of a traced trial comes here twice: nothing is made on the way. */
function collect(value: unknown, found: Set<number>): void {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return;
  if (Array.isArray(value)) {
    for (const element of value) collect(element, found);
    return;
  }
  const fields = value as Readonly<Record<string, unknown>>;
  for (const name in fields) {
    const field = fields[name];
    if (typeof field === 'object') collect(field, found);
    else if (name === 'errorCode' && field !== errorCode.none) found.add(field as number);
  }
}

/** What is said over a connection, whole: a request as it is sent, or answered. */
export interface Said extends Omit<End, 'tap'> {
  readonly request: unknown;
  /** Null of a request that is sent, or taken up. */
  readonly answer: unknown;
  /** The request has had its effect, but its connection is closed: the answer goes nowhere. */
  readonly isClosed?: boolean;
  /** Set where a server shows it. */
  readonly correlationId?: number;
  /** Set where a server takes the request up. */
  readonly version?: number | undefined;
}

/** A request whose API or version is not served. Its connection is closed. */
export interface RefusedRequest {
  readonly peer: string;
  readonly apiKey: number;
  readonly version: number;
  /** Null if no version of the API is served. */
  readonly served: readonly [least: number, most: number] | null;
  readonly isByApache?: true;
}

type Readers = Map<string, (said: Said) => void>;

/** The `tap` of the hosts of a trial. */
export class RpcTap {
  /** Each gets every step of every exchange. */
  readonly listeners = new Set<(event: RpcEvent) => void>();
  /** Readers of whole requests and responses, by API name. */
  readonly sent: Readers = new Map();
  readonly takenUp: Readers = new Map();
  readonly answered: Readers = new Map();
  readonly timedOut: Readers = new Map();
  onRefused?: (request: RefusedRequest) => void;
}

export const tapOf = (host: Host): RpcTap | undefined => host.tap as RpcTap | undefined;

export function showSent(end: End, api: { readonly name: string }, request: unknown): void {
  end.tap?.sent.get(api.name)?.({ machine: end.machine, peer: end.peer, request, answer: null });
}

/** Its handler gets it now, however long a fault held it. Its answer is shown with this body. */
export function showTakenUp(host: Host, request: Request): void {
  const { api, body, correlationId, session, version } = request;
  const { peer } = session;
  tapOf(host)?.takenUp.get(api.name)?.({
    machine: host.machine,
    peer,
    request: body,
    answer: null,
    correlationId,
    version,
  });
}

/** The request itself is not kept. */
export function showTimedOut({ machine, peer, tap }: End, api: { readonly name: string }): void {
  tap?.timedOut.get(api.name)?.({ machine, peer, request: null, answer: null });
}

export function showAnswered(
  { machine, peer, tap, isClosed }: End & { readonly isClosed: boolean },
  { api, body, correlationId }: Pick<Request, 'api' | 'body' | 'correlationId'>,
  answer: unknown,
): void {
  tap?.answered.get(api.name)?.({ machine, peer, request: body, answer, isClosed, correlationId });
}

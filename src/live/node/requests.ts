/**
 * A node's requests while orders are in force: each passes here on its way in, and its answer on
 * its way out. What is held or slowed goes on in an event of the node's own process, so that
 * nothing reaches one that has ended.
 */

import { msToMicros } from '../../base/time.ts';
import type { Host } from '../../host/host.ts';
import { encodeRequest, encodeResponse } from '../../kafka/protocol/message.ts';
import type { Api } from '../../kafka/protocol/schema.ts';
import type { Intercept, Request } from '../../kafka/rpc/contract.ts';
import { errorAnswer } from '../../kafka/rpc/error-answers.ts';
import type { NodeMeter } from '../metrics/node-meter.ts';
import type { Disturbances, InForce } from './disturbances.ts';
import { askerOf, isAmong, type Order } from './orders.ts';

type Way = 'requests' | 'answers';

type CountedOrder = Extract<Order, { times: number }>;

interface Held {
  readonly way: Way;
  readonly then: () => void;
  readonly length: () => number;
}

/** For the listeners of one process. */
export function disturbed(host: Host, disturbances: Disturbances, meter: NodeMeter): Intercept {
  const open = new Set<Passage>();
  disturbances.onChange(() => {
    for (const passage of open) passage.reconsider();
  });
  return (request, handle) => {
    meter.request(request.api, request.body);
    const asker = askerOf(request.session);
    if (asker === null) handle(request);
    else new Passage(host, disturbances, request, asker, open, meter).arrive(handle);
  };
}

class Passage implements Request {
  readonly api: Api;
  readonly version: number;
  readonly correlationId: number;
  readonly body: unknown;
  readonly #host: Host;
  readonly #disturbances: Disturbances;
  readonly #request: Request;
  readonly #asker: NonNullable<ReturnType<typeof askerOf>>;
  readonly #open: Set<Passage>;
  readonly #meter: NodeMeter;
  /** What waits for the end of an order. */
  #held: Held | null = null;

  constructor(
    host: Host,
    disturbances: Disturbances,
    request: Request,
    asker: NonNullable<ReturnType<typeof askerOf>>,
    open: Set<Passage>,
    meter: NodeMeter,
  ) {
    this.#meter = meter;
    this.#host = host;
    this.#disturbances = disturbances;
    this.#request = request;
    this.#asker = asker;
    this.#open = open;
    this.api = request.api;
    this.version = request.version;
    this.correlationId = request.correlationId;
    this.body = request.body;
    open.add(this);
  }

  get session() {
    return this.#request.session;
  }

  arrive(handle: (request: Request) => void): void {
    const then = (): void => {
      const refusal = this.#take(this.#disturbances.all('refuse'), 'requestsRefused');
      if (refusal === null) handle(this);
      else this.#refuse(refusal.order.error);
    };
    const { api, version, correlationId, body, session } = this;
    const length = () =>
      encodeRequest(api, version, correlationId, session.clientId, body as never).length;
    this.#pass({ way: 'requests', then, length });
  }

  respond(body: unknown): void {
    const loss = this.#take(this.#disturbances.all('lose-answers'), 'answersLost');
    if (loss !== null) this.disconnect();
    else this.#answer(body);
  }

  respondNothing(): void {
    this.#end(() => this.#request.respondNothing());
  }

  disconnect(): void {
    this.#end(() => this.#request.disconnect());
  }

  guard<T extends unknown[]>(callback: (...args: T) => void): (...args: T) => void {
    return this.#request.guard(callback);
  }

  /** An order has come or gone. */
  reconsider(): void {
    if (this.#isCut()) this.disconnect();
    const held = this.#held;
    if (held === null || this.#holdOn(held.way) !== undefined) return;
    this.#held = null;
    this.#after(0, () => this.#pass(held));
  }

  #answer(body: unknown): void {
    if ('client' in this.#asker) this.#meter.responseToClient(this.api, body);
    const then = (): void => this.#end(() => this.#request.respond(body as never));
    const { api, version, correlationId } = this;
    const length = () => encodeResponse(api, version, correlationId, body as never).length;
    this.#pass({ way: 'answers', then, length });
  }

  #pass(held: Held): void {
    const { way, then, length } = held;
    if (!this.#open.has(this)) return;
    if (this.#isCut()) {
      this.disconnect();
      return;
    }
    const hold = this.#holdOn(way);
    if (hold !== undefined) {
      this.#disturbances.count(hold.id, `${way}Held`);
      this.#held = held;
      return;
    }
    const lagMs = this.#lagMs(way, length);
    if (lagMs === 0) then();
    else this.#after(lagMs, then);
  }

  #after(ms: number, then: () => void): void {
    this.#host.timers.after(msToMicros(ms), this.#request.guard(then));
  }

  #holdOn(way: Way) {
    return this.#disturbances
      .all('hold')
      .find(({ order }) => order[way] && isAmong(this.#asker, order.whose));
  }

  #lagMs(way: Way, length: () => number): number {
    let sum = 0;
    for (const { id, order } of this.#disturbances.all('lag')) {
      if (!isAmong(this.#asker, order.whose)) continue;
      if (way === 'requests') this.#disturbances.count(id, 'requestsSlowed');
      const { lagMs, bytesPerSecond } = order;
      sum += lagMs + (bytesPerSecond === null ? 0 : (1_000 * length()) / bytesPerSecond);
    }
    return sum;
  }

  #isCut(): boolean {
    const cuts = this.#disturbances.all('cut');
    const cut = cuts.find(({ order }) => isAmong(this.#asker, order.whose));
    if (cut === undefined) return false;
    this.#disturbances.count(cut.id, 'connectionsCut');
    return true;
  }

  /** Uses up one time of the first of these orders that is meant for this request. */
  #take<Ordered extends CountedOrder>(
    orders: readonly InForce<Ordered>[],
    name: string,
  ): InForce<Ordered> | null {
    const found = orders.find(
      ({ order, left }) =>
        left > 0 &&
        (order.api === null || order.api === this.api.name) &&
        isAmong(this.#asker, order.whose),
    );
    if (found === undefined) return null;
    found.left--;
    this.#disturbances.count(found.id, name);
    return found;
  }

  #refuse(code: number): void {
    const answer = errorAnswer(this.api, this.version, this.body, code);
    if (answer === null) this.disconnect();
    else this.#answer(answer);
  }

  /** A request is answered once; what was cut meanwhile is answered no more. */
  #end(how: () => void): void {
    if (this.#open.delete(this)) how();
  }
}

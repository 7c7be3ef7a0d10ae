import type { Host } from '../../host/host.ts';
import type { Intercept, Request } from '../../kafka/rpc/contract.ts';
import { showAnswered, tapOf } from '../../kafka/rpc/tap.ts';
import type { Roster } from '../model/roster.ts';

/** A request that a node has read and not taken up yet. */
export interface Arrival {
  readonly request: Request;
  /** Of the process that has read it. */
  readonly host: Host;
  readonly handle: (request: Request) => void;
}

/** True where it has taken the request: it is then its business to have it handled. */
export type Catcher = (arrival: Arrival) => boolean;

/** Faults that strike single requests, between a node's listeners and its handlers. */
export class RequestsUnderFault {
  readonly #catchers = new Map<string, Set<Catcher>>();

  /** Offers it each request of that machine, until what it returns is called. */
  catch(machine: string, catcher: Catcher): () => void {
    const catchers = this.#of(machine).add(catcher);
    return () => catchers.delete(catcher);
  }

  /** For one process of a node. */
  interceptOf(host: Host): Intercept {
    const catchers = this.#of(host.machine);
    return (request, handle) => {
      if (catchers.size > 0) {
        for (const catcher of catchers) if (catcher({ request, host, handle })) return;
      }
      handle(request);
    };
  }

  #of(machine: string): Set<Catcher> {
    const catchers = this.#catchers.get(machine) ?? new Set();
    this.#catchers.set(machine, catchers);
    return catchers;
  }
}

/** Offers the catcher the requests that a node receives, or that a client sends to brokers. */
export function catchRequestsOf(
  machine: string,
  { requests, roster }: { readonly requests: RequestsUnderFault; readonly roster: Roster },
  catcher: Catcher,
): () => void {
  if (roster.nodes.includes(machine)) return requests.catch(machine, catcher);
  const sent: Catcher = (arrival) =>
    machineOfPeer(arrival.request.session.peer) === machine && catcher(arrival);
  const releases = roster.brokers.map((broker) => requests.catch(broker, sent));
  return () => {
    for (const release of releases) release();
  };
}

/** The same request; in place of its answer, whichever, `end` runs. Checkers still see that. */
export function unanswered({ host, request }: Arrival, end: () => void = () => {}): Request {
  const { api, version, correlationId, body, session } = request;
  const respond = (answer: unknown): void => {
    showAnswered(
      { machine: host.machine, peer: session.peer, tap: tapOf(host), isClosed: true },
      request,
      answer,
    );
    end();
  };
  const ends = { respond, respondNothing: end, disconnect: end };
  return {
    api,
    version,
    correlationId,
    body,
    session,
    ...ends,
    guard: request.guard.bind(request),
  };
}

/** Has its process handle it, if that still lives. `isHungUp`: its connection was closed. */
export function takeUp(arrival: Arrival, isHungUp: boolean): void {
  const { handle, host, request } = arrival;
  const work = request.guard(() => handle(isHungUp ? unanswered(arrival) : request));
  host.timers.after(0, work);
}

/** `p1` of `p1:40001`. */
export const machineOfPeer = (peer: string): string => peer.slice(0, peer.indexOf(':'));

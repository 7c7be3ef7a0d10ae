import { getOrCreate } from '../../base/collections.ts';
import type { Host } from '../../host/host.ts';
import type { Intercept, Request } from '../../kafka/rpc/contract.ts';
import { withEnds } from '../../kafka/rpc/request.ts';
import { showAnswered, tapOf } from '../../kafka/rpc/tap.ts';
import type { ClusterTopology } from '../model/topology.ts';

/** A request that a node has read and not taken up yet. */
export interface Arrival {
  readonly request: Request;
  /** Of the process that has read it. */
  readonly host: Host;
  readonly handle: (request: Request) => void;
}

/** True where it has taken the request: it is then its business to have it handled. */
export type Catcher = (arrival: Arrival) => boolean;

interface Waiter {
  selects(arrival: Arrival): boolean;
  inject(): void;
}

/** Faults that affect single requests, between a node's listeners and its handlers. */
export class RequestsUnderFault {
  readonly #catchers = new Map<string, Set<Catcher>>();
  /** Faults that begin with the next request that they select, oldest first. */
  readonly #waiting = new Set<Waiter>();

  /** Offers it each request of that machine, until what it returns is called. */
  catch(machine: string, catcher: Catcher): () => void {
    const catchers = this.#of(machine).add(catcher);
    return () => catchers.delete(catcher);
  }

  /** A request starts at most one waiting fault, and only if no active fault takes it. */
  wait(waiter: Waiter): () => void {
    this.#waiting.add(waiter);
    return () => this.#waiting.delete(waiter);
  }

  /** For one process of a node. */
  interceptOf(host: Host): Intercept {
    const catchers = this.#of(host.machine);
    return (request, handle) => {
      const isQuiet = catchers.size === 0 && this.#waiting.size === 0;
      if (isQuiet || !this.#offer({ request, host, handle }, catchers)) handle(request);
    };
  }

  #offer(arrival: Arrival, catchers: ReadonlySet<Catcher>): boolean {
    for (const catcher of catchers) if (catcher(arrival)) return true;
    for (const waiter of this.#waiting) {
      if (!waiter.selects(arrival)) continue;
      const before = catchers.size;
      waiter.inject();
      return [...catchers].slice(before).some((catcher) => catcher(arrival));
    }
    return false;
  }

  #of(machine: string): Set<Catcher> {
    return getOrCreate(this.#catchers, machine, () => new Set());
  }
}

/** Offers the catcher the requests that a node receives, or that a client sends to brokers. */
export function catchRequestsOf(
  machine: string,
  {
    requests,
    topology,
  }: { readonly requests: RequestsUnderFault; readonly topology: ClusterTopology },
  catcher: Catcher,
): () => void {
  if (topology.nodes.includes(machine)) return requests.catch(machine, catcher);
  const sent: Catcher = (arrival) =>
    machineOfPeer(arrival.request.session.peer) === machine && catcher(arrival);
  const releases = topology.brokers.map((broker) => requests.catch(broker, sent));
  return () => {
    for (const release of releases) release();
  };
}

/** Whether one of these machines has received or, if it is a client, sent the request. */
export function involves(
  { host, request }: Arrival,
  machines: readonly string[],
  { nodes }: ClusterTopology,
): boolean {
  const sender = machineOfPeer(request.session.peer);
  return machines.includes(host.machine) || (machines.includes(sender) && !nodes.includes(sender));
}

/** The same request; in place of its answer, whichever, `end` runs. Checkers still see that. */
export function unanswered({ host, request }: Arrival, end: () => void = () => {}): Request {
  const { session } = request;
  const respond = (answer: unknown): void => {
    showAnswered(
      { machine: host.machine, peer: session.peer, tap: tapOf(host), isClosed: true },
      request,
      answer,
    );
    end();
  };
  return withEnds(request, { respond, respondNothing: end, disconnect: end });
}

/** Has its process handle it, if that still lives. `isHungUp`: its connection was closed. */
export function takeUp(arrival: Arrival, isHungUp: boolean): void {
  const { handle, host, request } = arrival;
  const work = request.guard(() => handle(isHungUp ? unanswered(arrival) : request));
  host.timers.after(0, work);
}

/** `p1` of `p1:40001`. */
export const machineOfPeer = (peer: string): string => peer.slice(0, peer.indexOf(':'));

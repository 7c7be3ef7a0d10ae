/** What the processes of services did, in order of time. Each dependency adds its own events. */

import { ofKind } from '../../base/growing.ts';
import type { Micros } from '../../base/ids.ts';
import type { Cause } from '../../node-runtime/probe/current-site.ts';
import type { SourceSite } from '../../node-runtime/probe/probe.ts';
import type { Work } from '../../node-runtime/probe/work.ts';
import type { World } from '../../sim/world.ts';
import type { ServiceProcesses } from './processes.ts';
import { WriteLog } from './writes.ts';

/**
 * The key of the field that links an event to the inputs being handled. It is a symbol, so that
 * JSON leaves the field out.
 */
export const doneFor: unique symbol = Symbol('doneFor');

export interface EventOrigin {
  readonly machine: string;
  /** 1 for the machine's first process, 2 after its first restart, and so on. */
  readonly incarnation: number;
  /** Virtual microseconds since the trial began. */
  readonly atUs: Micros;
  /** The line of the service that caused the event. Set only in a run with `callSites`. */
  readonly site?: SourceSite;
  /** The inputs whose handler caused the event, if known. Set only in a run with `callSites`. */
  readonly [doneFor]?: Work;
}

/**
 * Returns the fields of an `EventOrigin` that only instrumented code can supply: the source line,
 * and the inputs being handled.
 */
export const recorded = (cause: Cause | null | undefined): Partial<EventOrigin> => ({
  ...(cause?.site && { site: cause.site }),
  ...(cause?.work && { [doneFor]: cause.work }),
});

export interface ObservedEffect extends EventOrigin {
  readonly is: string;
}

/**
 * A change in the life cycle of a process on one of the scenario's `machines`. `killed` means by a
 * fault, or at the end of the grace period after SIGTERM.
 */
export interface ProcessEvent extends EventOrigin {
  readonly is: 'process';
  readonly step: 'start' | 'sigterm' | 'exit' | 'killed';
  /** The exit code of an `exit`. */
  readonly code?: number;
}

/**
 * The bytes of one write to a server, and those received before the next write. Both are strings
 * with one character per byte.
 */
export interface Exchange {
  readonly origin: EventOrigin;
  /** The client's `machine:port`, by which the server identifies the connection. */
  readonly peer?: string;
  readonly sent: string;
  received: string;
  /** When the last bytes arrived; Infinity if none did. */
  doneUs: Micros;
  /** If the server is another service: its source line that sent the response. */
  responseSite?: SourceSite | null | undefined;
}

export interface Traffic {
  readonly connections: { readonly server: string; readonly exchanges: Exchange[] }[];
  /** How many more bytes of traffic may be recorded. If negative, the recording is incomplete. */
  bytesLeft: number;
}

export const isSameProcess = (one: EventOrigin, other: EventOrigin): boolean =>
  one.machine === other.machine && one.incarnation === other.incarnation;

export class Effects {
  readonly all: ObservedEffect[];
  readonly traffic: Traffic = { connections: [], bytesLeft: 32 << 20 };
  readonly writes = new WriteLog();
  readonly #world: World;
  readonly #processes: ServiceProcesses;

  constructor(world: World, processes: ServiceProcesses, all: ObservedEffect[]) {
    this.#world = world;
    this.#processes = processes;
    this.all = all;
  }

  add<Event extends ObservedEffect>(event: Event): void {
    this.all.push(event);
    this.#world.tell(event.machine, () => {
      const { machine: _, site: __, ...observed } = event;
      return { is: 'observed', observed };
    });
  }

  of<Event extends ObservedEffect>(kind: Event['is']): Event[] {
    return ofKind(this.all, kind) as Event[];
  }

  /**
   * Returns the client process of the connection from `peer` (`machine:port`), and the source line
   * that last wrote to that connection.
   */
  originOfPeer(peer: string): EventOrigin {
    const world = this.#world;
    const [machine, port] = peer.split(':') as [string, string];
    const incarnation = world.machine(machine).incarnationOfPort(Number(port));
    const cause = this.#processes.of({ machine, incarnation })?.code.lastWrite(Number(port));
    return { machine, incarnation, atUs: world.now, ...recorded(cause) };
  }
}

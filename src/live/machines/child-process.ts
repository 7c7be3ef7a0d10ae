/**
 * A machine whose node runs in a process of its own: a crash is SIGKILL, a pause SIGSTOP. Orders go
 * over the channel between the two, and come back as what they did.
 */

import type { ChildProcess } from 'node:child_process';
import type { NodeId } from '../../base/ids.ts';
import type { Observation } from '../../kafka/observation.ts';
import { isWindows } from '../../real/windows.ts';
import { type Layout, machineOf } from '../layout.ts';
import { NodeMeter, type NodeSample } from '../metrics/node-meter.ts';
import { Disturbances } from '../node/disturbances.ts';
import type { Counts, Order } from '../node/orders.ts';
import { isTold, type LiveMachine, type MachineEvents } from './machine.ts';

/** What the node's process is told. It begins only when it has all orders that are in force. */
type Told =
  { readonly begin: number; readonly order: Order } | { readonly end: number } | 'sample' | Start;
type Tells =
  | { readonly sample: NodeSample }
  | { readonly observation: Observation }
  | { readonly id: number; readonly counts: Counts };

/** The layout travels over the channel, so that no secret is on a command line. */
interface Start {
  readonly layout: Layout;
}

export const startMessage = (layout: Layout): Start => ({ layout });

export interface ChildOptions {
  readonly layout: () => Layout;
  readonly fork: () => ChildProcess;
  readonly signal: (child: ChildProcess, signal: NodeJS.Signals) => void;
}

const sampleTimeoutMs = 2_000;

export class ChildMachine implements LiveMachine {
  readonly name: string;
  readonly #options: ChildOptions;
  readonly #events: MachineEvents;
  readonly #orders = new Map<number, Order>();
  readonly #sampling = new Set<(sample: NodeSample | null) => void>();
  #child: ChildProcess | null = null;
  #isPaused = false;
  #wasAsked = false;

  constructor(node: NodeId, options: ChildOptions, events: MachineEvents) {
    this.name = machineOf(node);
    this.#options = options;
    this.#events = events;
  }

  get state(): LiveMachine['state'] {
    if (this.#child === null) return 'dead';
    if (this.#wasAsked) return 'stopping';
    return this.#isPaused ? 'paused' : 'running';
  }

  get pid(): number | null {
    return this.#child?.pid ?? null;
  }

  get pauseProblem(): string | undefined {
    if (!isWindows()) return undefined;
    return 'pause needs SIGSTOP, which Windows lacks: use cluster(), or isolate the broker';
  }

  start(): void {
    const child = this.#options.fork();
    this.#child = child;
    this.#isPaused = false;
    this.#wasAsked = false;
    child.on('message', (tells: Tells) => {
      if (child !== this.#child) return;
      if ('observation' in tells) this.#events.observe(tells.observation);
      else if ('sample' in tells) for (const settle of this.#sampling) settle(tells.sample);
      else this.#events.effect(tells.id, tells.counts);
    });
    const ended = (how: string, isClean: boolean): void => {
      if (child !== this.#child) return;
      this.#child = null;
      this.#events.ended(this.#wasAsked || isClean, how);
    };
    child.once('exit', (code, signal) => ended(signal ?? `code ${code}`, code === 0));
    child.once('error', (error) => ended(error.message, false));
    for (const [id, order] of this.#orders) this.#tell({ begin: id, order });
    this.#tell(startMessage(this.#options.layout()));
  }

  crash(): void {
    this.#signal('SIGKILL');
  }

  pause(): void {
    this.#isPaused = true;
    if (this.#child !== null) this.#options.signal(this.#child, 'SIGSTOP');
  }

  resume(): void {
    this.#isPaused = false;
    if (this.#child !== null) this.#options.signal(this.#child, 'SIGCONT');
  }

  stop(): void {
    this.#signal('SIGTERM');
  }

  begin(id: number, order: Order): void {
    this.#orders.set(id, order);
    this.#tell({ begin: id, order });
  }

  end(id: number): void {
    this.#orders.delete(id);
    this.#tell({ end: id });
  }

  sample(): Promise<NodeSample | null> {
    if (this.#child === null || this.#isPaused) return Promise.resolve(null);
    return new Promise((resolve) => {
      const settle = (sample: NodeSample | null): void => {
        clearTimeout(timer);
        this.#sampling.delete(settle);
        resolve(sample);
      };
      const timer = setTimeout(() => settle(null), sampleTimeoutMs);
      this.#sampling.add(settle);
      this.#tell('sample');
    });
  }

  #signal(signal: 'SIGKILL' | 'SIGTERM'): void {
    this.#wasAsked = true;
    if (this.#child !== null) this.#options.signal(this.#child, signal);
  }

  #tell(told: Told): void {
    // What has ended meanwhile hears nothing, and its next process all.
    if (this.#child?.connected) this.#child.send(told, () => {});
  }
}

export interface OrdersOfParent {
  readonly layout: Layout;
  readonly disturbances: Disturbances;
  readonly meter: NodeMeter;
  readonly observe: (observation: Observation) => void;
}

/** The other side: the orders of the parent, for the node of this process, once it may begin. */
export function ordersOfParent(): Promise<OrdersOfParent> {
  const tell = (tells: Tells): void => {
    if (process.connected) process.send!(tells, () => {});
  };
  const disturbances = new Disturbances((id, counts) => tell({ id, counts }));
  const meter = new NodeMeter();
  const observe = (observation: Observation): void => {
    if (isTold(observation)) tell({ observation });
  };
  return new Promise((resolve) => {
    process.on('message', (told: Told) => {
      if (told === 'sample') tell({ sample: meter.sample() });
      else if ('layout' in told) {
        resolve({ layout: told.layout, disturbances, meter, observe });
      } else if ('order' in told) disturbances.begin(told.begin, told.order);
      else disturbances.end(told.end);
    });
  });
}

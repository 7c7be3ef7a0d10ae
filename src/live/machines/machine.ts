/**
 * The contract of a machine of a live cluster, as faults may act on it. Its node runs in a process
 * of its own (`child-process.ts`), where a crash is SIGKILL, or beside others in one (`in-
 * process.ts`).
 */

import type { Observation } from '../../kafka/observation.ts';
import type { NodeSample } from '../metrics/node-meter.ts';
import type { OnEffect } from '../node/disturbances.ts';
import type { Order } from '../node/orders.ts';

export interface LiveMachine {
  /** `b1`. */
  readonly name: string;
  /** `stopping`: it was asked to end, by whatever signal, and is still there. */
  readonly state: 'running' | 'paused' | 'stopping' | 'dead';
  /** Of the process that its node runs in. */
  readonly pid: number | null;
  /** Why `pause` cannot work here, if it cannot. */
  readonly pauseProblem?: string | undefined;
  /** Begins a new process; there must be none. */
  start(): void;
  /** Ends it at once. `ended` follows. */
  crash(): void;
  pause(): void;
  resume(): void;
  /** Asks for a clean shutdown. `ended` follows. */
  stop(): void;
  /** The order holds from now on, also for later processes of the machine. */
  begin(id: number, order: Order): void;
  end(id: number): void;
  /** What its process has counted. Null if there is none, or if it does not respond. */
  sample(): Promise<NodeSample | null>;
}

export interface MachineEvents {
  /** What its node shows, as far as `isTold`. */
  readonly observe: (observation: Observation) => void;
  readonly effect: OnEffect;
  /** Its process has ended: as it was asked to, by `crash` or `stop`, or by itself. */
  readonly ended: (wasAsked: boolean, how: string) => void;
}

/** What the state of a cluster and its triggers are made of; the rest is too much, or no data. */
const told: ReadonlySet<string> = new Set<Observation['kind']>([
  'partition-committed',
  'broker-committed',
  'topic-committed',
  'metadata-applied',
  'snapshot-loaded',
  'voters-committed',
  'quorum-state',
  'vote-granted',
  'leader-started',
  'follower-started',
  'isr-changed',
  'log-truncated',
  'log-opened',
  'groups-loaded',
  'group-generation',
  'group-epoch',
  'member-assigned',
]);

export const isTold = ({ kind }: { readonly kind: string }): boolean => told.has(kind);

import type { Clock } from './clock.ts';
import type { Disk } from './disk.ts';
import type { Network } from './network.ts';
import type { Points } from './points.ts';
import type { RandomSource } from './random.ts';
import type { Timers } from './timers.ts';

/**
 * The interface through which a process reaches time, randomness, network and disk. One Host
 * belongs to one process incarnation; after the process ends, none of its callbacks runs. `sim/`
 * implements it on virtual time, `real/` on sockets, files and system time.
 */
export interface Host {
  /** The machine's name, which other machines use as `Address.host`. */
  readonly machine: string;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: RandomSource;
  readonly network: Network;
  readonly disk: Disk;
  readonly points: Points;
  /** Lets a simulation observe what programs send each other. The programs define its type. */
  readonly tap?: object | undefined;
  /**
   * Writes a log line. In a simulation it goes to the trace. `peer` is set if the line says why a
   * client was rejected.
   */
  log(level: LogLevel, message: string, peer?: string): void;
  /**
   * Exits this process: 0 after a requested clean shutdown, `tryAgainStatus` after an unrequested
   * one, any other code for a halt. Connections are reset as in a crash. Code after the call may
   * run until the event ends, but has no effect.
   */
  exit(code: number, reason: string): void;
}

/** Whoever watches over a process starts it anew then (EX_TEMPFAIL of sysexits). */
export const tryAgainStatus = 75;

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/**
 * A program for a machine, called once per process incarnation. `stop` requests a clean shutdown
 * (SIGTERM); the program calls `host.exit(0, …)` when it has finished.
 */
export type Program = (host: Host) => RunningProgram;

export interface RunningProgram {
  stop(): void;
  /**
   * Receives this process's unhandled rejections, at the end of the event that caused them. Without
   * it, an unhandled rejection fails a simulated run. `wasThrown` is true for an exception from a
   * listener that the runtime called.
   */
  onRejection?(reason: unknown, wasThrown?: boolean, promise?: unknown): void;
  /** A promise that was reported to `onRejection` has got a handler. */
  onRejectionHandled?(promise: unknown): void;
}

/**
 * Runs a scenario's `ready` and `read`, which use real files and sockets. They take turns with the
 * simulation: virtual time stands still while they work, and passes while they wait for a process.
 */

import type { Socket } from 'node:net';
import type { Micros } from '../../base/ids.ts';
import type { ConnectionHandler } from '../../host/network.ts';
import type { Kernel } from '../../sim/kernel.ts';
import type { Peer } from './connections.ts';

/** A process gets this long to respond before the call has its next turn. */
const turnUs = 5_000;
/** After this long without a sign of the call, as much virtual time passes. */
const quietMs = 100;
/** A call that uses no process should need no virtual time, also on a busy host. */
const patientMs = 5_000;
/** Bytes that follow each other this closely arrive in one turn. */
const gatherMs = 2;

export class OutsideCalls {
  readonly #kernel: Kernel;
  /** Calls to start, and what sockets have received. */
  readonly #starts: (() => void)[] = [];
  readonly #inputs: (() => void)[] = [];
  #running = 0;
  #isPatient = true;
  #wake = (): void => {};

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  /** Starts `call` between two events. */
  call<T>(call: () => T | Promise<T>): Promise<T> {
    this.#running++;
    return new Promise<void>((start) => this.#starts.push(start)).then(call).finally(() => {
      this.#running--;
      this.#wake();
    });
  }

  /** `accept` returns undefined if the process does not listen. */
  connect(socket: Socket, accept: (peer: Peer) => ConnectionHandler | undefined): void {
    let handler: ConnectionHandler | undefined;
    const post = (input: () => void): void => {
      this.#inputs.push(input);
      this.#wake();
    };
    this.#isPatient = false;
    post(() => {
      handler = accept(peerOf(socket));
      if (handler === undefined) socket.destroy();
    });
    socket.on('data', (bytes: Uint8Array) => post(() => handler?.onData(bytes)));
    socket.on('close', () => post(() => handler?.onClose('ended')));
  }

  /** As the kernel's `run`. */
  async run(limit: Micros, condition: () => boolean): Promise<void> {
    const kernel = this.#kernel;
    let goesOn = true;
    const isUndisturbed = (): boolean => {
      goesOn = condition();
      return goesOn && this.#starts.length === 0;
    };
    do {
      const forUs = this.#running > 0 ? await this.#giveTurn() : Infinity;
      await kernel.run(Math.min(limit, kernel.now + forUs), isUndisturbed);
    } while (
      goesOn &&
      kernel.failure === null &&
      kernel.now < limit &&
      kernel.pending + this.#running > 0
    );
  }

  /** Returns how much virtual time may pass before the next turn. */
  async #giveTurn(): Promise<Micros> {
    for (const start of this.#starts.splice(0)) start();
    const isActive =
      this.#inputs.length > 0 || (await this.#sign(this.#isPatient ? patientMs : quietMs));
    this.#isPatient &&= isActive;
    for (let left = 50; left > 0 && (await this.#sign(gatherMs)); ) left--;
    for (const input of this.#inputs.splice(0)) input();
    if (this.#running === 0) return Infinity;
    return isActive ? turnUs : quietMs * 1000;
  }

  /** Whether a call ended or sent something within that real time. */
  #sign(withinMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      // Sockets are polled between a timer and an immediate.
      const timer = setTimeout(() => setImmediate(resolve, false), withinMs);
      this.#wake = () => {
        clearTimeout(timer);
        resolve(true);
      };
    });
  }
}

const peerOf = (socket: Socket): Peer => ({
  write(bytes) {
    if (socket.writable) socket.write(bytes);
    return true;
  },
  endWriting: () => socket.end(),
  close: () => socket.end(),
  reset: () => socket.destroy(),
  pauseReading: () => socket.pause(),
  resumeReading: () => socket.resume(),
});

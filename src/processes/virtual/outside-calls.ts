/**
 * Runs a scenario's `ready` and `read`, which use real files and sockets. They take turns with the
 * simulation. Virtual time stands still until a call has sent something, and then passes until the
 * process has responded. So how long a call takes on the host changes nothing. A call that acts
 * out of turn, as after a timer of its own, makes the trial inexact.
 */

import type { Socket } from 'node:net';
import type { Micros } from '../../base/ids.ts';
import type { ConnectionHandler } from '../../host/network.ts';
import type { Kernel } from '../../sim/kernel.ts';
import type { Peer } from './connections.ts';

/** A response is complete when nothing has followed for this long. */
const stepUs = 5_000;
/** Without a response, the call gets its next turn after this long. */
const turnUs = 1_000_000;
/** The others count idle milliseconds of the event loop, which a busy host does not shorten. */
const gatherTicks = 3;
/** A call that is silent for this long waits for a process. */
const quietTicks = 200;
/** One without a connection may be starting a program or loading a module. */
const patientTicks = 5_000;

interface Line {
  readonly socket: Socket;
  /** Undefined once the process has been offered the connection. */
  open: (() => ConnectionHandler | undefined) | undefined;
  handler?: ConnectionHandler | undefined;
  readonly sent: Buffer[];
  isHttp?: boolean;
  isClosed: boolean;
  /** An HTTP client has closed it while it was idle, which depends on the host's clock. */
  hasExpired?: boolean;
}

export class OutsideCalls {
  /** The virtual time that Ordeal has added to the calls: two steps for each response. */
  overheadUs: Micros = 0;
  readonly #kernel: Kernel;
  readonly #onInexact: (why: string) => void;
  readonly #starts: (() => void)[] = [];
  /** In the order in which they connected. */
  readonly #lines = new Set<Line>();
  /** What the processes have done to sockets since the last turn. */
  readonly #outputs: (() => void)[] = [];
  /** The sockets that have got something in the current turn. */
  readonly #served = new Set<Socket>();
  #running = 0;
  /** Requests, and ends of calls. */
  #signs = 0;
  #isPatient = true;
  /** When the processes' turn is next looked at, and when it ends at the latest. */
  #turn: { stepEndUs: Micros; readonly endUs: Micros; outputs: number } | null = null;

  constructor(kernel: Kernel, onInexact: (why: string) => void) {
    this.#kernel = kernel;
    this.#onInexact = onInexact;
  }

  /** Starts `call` between two events. */
  call<T>(call: () => T | Promise<T>): Promise<T> {
    this.#running++;
    return new Promise<void>((start) => this.#starts.push(start)).then(call).finally(() => {
      this.#running--;
      this.#signs++;
    });
  }

  /** `accept` returns undefined if the process does not listen. */
  connect(socket: Socket, accept: (peer: Peer) => ConnectionHandler | undefined): void {
    const line: Line = {
      socket,
      sent: [],
      isClosed: false,
      open: () => accept(this.#peerOf(socket)),
    };
    if ([...this.#lines].some(({ hasExpired }) => hasExpired))
      this.#onInexact('replaces a connection that a timer has closed');
    this.#lines.add(line);
    socket.setNoDelay(true);
    socket.on('data', (bytes: Buffer) => {
      line.isHttp ??= /^[A-Z]+ \S+ HTTP\/1/.test(bytes.toString('latin1', 0, 2_000));
      line.sent.push(bytes);
      this.#signs++;
    });
    socket.on('close', () => {
      line.isClosed = true;
      line.hasExpired = line.isHttp === true && !this.#served.has(socket);
    });
  }

  /** As the kernel's `run`. */
  async run(limit: Micros, condition: () => boolean): Promise<void> {
    const kernel = this.#kernel;
    let goesOn = true;
    const isUndisturbed = (): boolean => {
      goesOn = condition();
      return goesOn && (this.#turn !== null || this.#starts.length === 0);
    };
    do {
      if (this.#running > 0 && this.#isDue()) await this.#giveTurn();
      await kernel.run(Math.min(limit, this.#turn?.stepEndUs ?? Infinity), isUndisturbed);
    } while (
      goesOn &&
      kernel.failure === null &&
      kernel.now < limit &&
      kernel.pending + this.#running > 0
    );
  }

  #isDue(): boolean {
    const [turn, { now }, { length }] = [this.#turn, this.#kernel, this.#outputs];
    if (turn === null || now < turn.stepEndUs) return turn === null;
    const isComplete = length > 0 && length === turn.outputs;
    [turn.outputs, turn.stepEndUs] = [length, now + stepUs];
    return isComplete || now >= turn.endUs;
  }

  async #giveTurn(): Promise<void> {
    if (this.#turn === null && this.#lines.size > 0)
      this.#onInexact('keeps a connection open between its calls');
    const outputs = this.#outputs.splice(0);
    for (const output of outputs) output();
    if (outputs.length > 0) this.overheadUs += 2 * stepUs;
    if (this.#turn !== null && (await this.#awaitSign()) && outputs.length === 0)
      this.#onInexact('acts by a timer while it waits for a process');
    while (this.#starts.length > 0) {
      this.#starts.shift()!();
      await this.#awaitSign();
    }
    this.#served.clear();
    for (const line of this.#lines) this.#deliver(line);
    const { now } = this.#kernel;
    this.#turn =
      this.#running > 0 ? { stepEndUs: now + stepUs, endUs: now + turnUs, outputs: 0 } : null;
    if (this.#turn === null) await this.#gather();
  }

  #deliver(line: Line): void {
    if (line.open) {
      line.handler = line.open();
      if (line.handler === undefined) this.#peerOf(line.socket).reset();
    }
    line.open = undefined;
    if (line.sent.length > 0) line.handler?.onData(Buffer.concat(line.sent.splice(0)));
    // An HTTP client would close its idle connection by the host's clock.
    const isOpen = !line.isClosed || line.hasExpired;
    if (isOpen && !(line.isHttp && this.#running === 0)) return;
    line.socket.destroy();
    line.handler?.onClose('ended');
    this.#lines.delete(line);
  }

  /** Whether a call has ended or sent something. */
  async #awaitSign(): Promise<boolean> {
    const before = this.#signs;
    for (let [ticks, quiet] = [0, 0]; this.#signs === before; ticks++) {
      const isConnected = [...this.#lines].some(({ isClosed }) => !isClosed);
      this.#isPatient &&= ticks < patientTicks;
      if ((isConnected || !this.#isPatient) && ++quiet > quietTicks) return false;
      await tick();
    }
    await this.#gather();
    return true;
  }

  /** What follows closely belongs to the same turn. */
  async #gather(): Promise<void> {
    for (let [idle, left] = [0, quietTicks]; idle < gatherTicks && left > 0; left--) {
      const before = this.#signs;
      await tick();
      idle = this.#signs === before ? idle + 1 : 0;
    }
  }

  #peerOf(socket: Socket): Peer {
    const later = (act: () => unknown): boolean =>
      socket.destroyed || this.#outputs.push(() => this.#served.add(socket) && act()) > 0;
    return {
      write: (bytes) => later(() => socket.writable && socket.write(bytes)),
      endWriting: () => later(() => socket.end()),
      close: () => later(() => socket.end()),
      reset: () => later(() => socket.destroy()),
      pauseReading() {},
      resumeReading() {},
    };
  }
}

/** Sockets are polled between a timer and an immediate. */
const tick = (): Promise<void> =>
  new Promise((resolve) => setTimeout(() => setImmediate(resolve), 1));

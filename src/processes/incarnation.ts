/** One start of a machine's command. In the simulation it is a process that carries its traffic. */

import type { Socket } from 'node:net';
import type { Host } from '../host/host.ts';
import type { Address, Connection } from '../host/network.ts';
import type { ReadyCheck, RealMachine } from '../services/commands/fields.ts';
import { bridge } from './bridge.ts';
import type { Pacer } from './pacer.ts';
import type { Ports } from './ports.ts';
import type { ProcessGroup } from './process-group.ts';

export interface IncarnationParts {
  readonly pacer: Pacer;
  readonly ports: Ports;
  readonly real: RealMachine;
  /** The ports of the simulated network that lead to `real.port`. */
  readonly served: readonly number[];
  readonly ready: ReadyCheck | undefined;
  /** The commands that are still to run, in order. The last one is the machine's own. */
  readonly steps: ((onLine: (line: string) => void) => ProcessGroup)[];
}

export class Incarnation {
  group: ProcessGroup | undefined;
  whyNotReady: string | null = 'it does not listen on {{port}}';
  /** Resolves when none of its processes is left. */
  readonly gone: Promise<void>;
  readonly #host: Host;
  readonly #parts: IncarnationParts;
  readonly #post: (callback: () => void) => void;
  readonly #sockets = new Set<Socket>();
  #state: 'running' | 'paused' | 'ended' = 'running';
  #isStopping = false;

  constructor(
    host: Host,
    parts: IncarnationParts,
    previous: Incarnation | undefined,
    onLine: (line: string) => void,
  ) {
    this.#host = host;
    this.#parts = parts;
    this.#post = parts.pacer.queue((delayUs, run) => host.timers.after(delayUs, run));
    // The previous process may still hold ports and file locks.
    this.gone = Promise.resolve(previous?.gone)
      .then(() => this.#run(onLine))
      .catch((error: unknown) => {
        onLine(String(error));
        return 126;
      })
      .then((code) => {
        const reason =
          this.#isStopping && [0, 143].includes(code) ? 'SIGTERM' : `exit code ${code}`;
        // Its last output and bytes come first.
        this.#post(() => host.timers.after(1_000, () => host.exit(code, reason)));
      });
  }

  stop(): void {
    this.#isStopping = true;
    this.group?.signal('SIGTERM');
  }

  /** Called within the event of a fault, so the signal is sent before any further byte. */
  become(state: 'running' | 'paused' | 'ended'): void {
    if (this.#state === 'ended') return;
    this.#state = state;
    this.group?.signal(
      ({ running: 'SIGCONT', paused: 'SIGSTOP', ended: 'SIGKILL' } as const)[state],
    );
    if (state !== 'ended') return;
    this.whyNotReady ??= 'it is not running';
    for (const socket of this.#sockets) socket.destroy();
  }

  /** The process has connected to the loopback port that stands for `address`. */
  connect(socket: Socket, address: Address): void {
    if (this.#state === 'ended' || this.group === undefined) {
      socket.destroy();
      return;
    }
    let connection: Connection;
    const handler = bridge(this.#own(socket), this.#post, () => connection);
    this.#post(() => {
      connection = this.#host.network.connect(address, handler);
    });
  }

  async #run(onLine: (line: string) => void): Promise<number> {
    const { steps } = this.#parts;
    while (this.#state !== 'ended' && !this.#isStopping) {
      this.group = steps[0]!(onLine);
      if (this.#state === 'paused') this.group.signal('SIGSTOP');
      if (steps.length === 1) this.#probe(0);
      const code = await this.group.ended;
      if (code !== 0 || steps.length === 1) return code;
      steps.shift();
    }
    return 143;
  }

  /** Many services never listen, so the interval grows. */
  #probe(attempt: number): void {
    const check = async (): Promise<void> => {
      const isReady = await this.#isReady();
      this.#post(() => (isReady ? this.#listen() : this.#probe(attempt + 1)));
    };
    this.#host.timers.after(Math.min(50_000 + attempt * 10_000, 1_000_000), () => void check());
  }

  async #isReady(): Promise<boolean> {
    const { ports, real, ready } = this.#parts;
    if (!(await ports.isOpen(real.port))) return false;
    try {
      if (this.whyNotReady?.includes('{{port}}')) this.whyNotReady = 'server.ready did not succeed';
      return (await ready?.(real)) !== false;
    } catch (error) {
      this.whyNotReady = `server.ready threw ${String(error)}`;
      return false;
    }
  }

  #listen(): void {
    const { ports, real, served } = this.#parts;
    this.whyNotReady = null;
    for (const port of served)
      this.#host.network.listen(
        port,
        (connection) => bridge(this.#own(ports.connect(real.port)), this.#post, () => connection),
        () => {},
      );
  }

  #own(socket: Socket): Socket {
    this.#sockets.add(socket);
    return socket.on('close', () => this.#sockets.delete(socket));
  }
}

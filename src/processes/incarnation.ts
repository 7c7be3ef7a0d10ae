/** One start of a machine's command. In the simulation it is a process that carries its traffic. */

import type { Socket } from 'node:net';
import type { Host } from '../host/host.ts';
import type { Address, Connection } from '../host/network.ts';
import type { OwnMachine } from '../services/context/machines.ts';
import type { RealMachine } from '../services/declared/command-fields.ts';
import { bridge } from './bridge.ts';
import type { ProcessNetwork } from './network/network.ts';
import { exitReason } from './output.ts';
import type { ProcessGroup } from './process-group.ts';
import type { Pacer } from './real-time/pacer.ts';

export interface IncarnationParts {
  readonly pacer: Pacer;
  readonly network: ProcessNetwork;
  readonly real: RealMachine;
  readonly server: OwnMachine['server'];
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
  readonly #ports = new Set<number>();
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
        const reason = exitReason(code, this.#isStopping);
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

  /** The process has connected to `address`. Without a socket, only the attempt is repeated here. */
  connect(socket: Socket | null, address: Address): void {
    if (this.#state === 'ended' || this.group === undefined) {
      socket?.destroy();
      return;
    }
    let connection: Connection;
    const handler = socket
      ? bridge(this.#own(socket), this.#post, () => connection)
      : { onOpen: () => connection.close(), onData() {}, onClose() {} };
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
      const ports = await this.#readyPorts();
      this.#post(() => {
        for (const port of ports) if (!this.#ports.has(port)) this.#listen(port);
        this.#probe(attempt + 1);
      });
    };
    this.#host.timers.after(Math.min(50_000 + attempt * 10_000, 500_000), () => void check());
  }

  async #readyPorts(): Promise<readonly number[]> {
    const { network, real, server } = this.#parts;
    const ports = await network.openPorts();
    if (server === undefined || this.whyNotReady === null || !ports.includes(server.port))
      return ports;
    try {
      if (this.whyNotReady.includes('{{port}}')) this.whyNotReady = 'server.ready did not succeed';
      return (await server.ready?.(real)) === false ? [] : ports;
    } catch (error) {
      this.whyNotReady = `server.ready threw ${String(error)}`;
      return [];
    }
  }

  #listen(port: number): void {
    const { network, server } = this.#parts;
    if ((server?.port ?? port) === port) this.whyNotReady = null;
    this.#ports.add(port);
    this.#host.network.listen(
      port,
      (connection) => bridge(this.#own(network.connect(port)), this.#post, () => connection),
      () => {},
    );
  }

  #own(socket: Socket): Socket {
    this.#sockets.add(socket);
    return socket.on('close', () => this.#sockets.delete(socket));
  }
}

/** Keeps the ports of a simulated machine open while its program listens, and is ready. */

import type { Host } from '../../host/host.ts';
import type { Listener } from '../../host/network.ts';
import type { Addresses } from './addresses.ts';
import type { Connections } from './connections.ts';

export interface Readiness {
  readonly port: number;
  /** Where it must listen, if that is not `{{port}}`. */
  readonly expectedAt?: string | undefined;
  /** Resolves with why the server is not ready, or with null. */
  readonly check: (() => Promise<string | null>) | undefined;
}

const checksEveryUs = 250_000;

export class Listeners {
  /** A port is here once for each socket that listens on it. */
  readonly ports: number[] = [];
  readonly #host: Host;
  readonly #addresses: Addresses;
  readonly #connections: Connections;
  readonly #server: Readiness | undefined;
  readonly #open = new Map<number, Listener>();
  #whyWaiting: string | null;
  #isChecking = false;

  constructor(host: Host, addresses: Addresses, connections: Connections, server?: Readiness) {
    this.#host = host;
    this.#addresses = addresses;
    this.#connections = connections;
    this.#server = server;
    this.#whyWaiting = server?.check ? 'server.ready did not succeed' : null;
  }

  get routes(): Map<number, number> {
    return this.#addresses.routesTo(this.ports);
  }

  get whyNotReady(): string | null {
    return this.isListening
      ? this.#whyWaiting
      : `it does not listen on ${this.#server?.expectedAt ?? '{{port}}'}`;
  }

  add(port: number): void {
    this.ports.push(port);
    this.#update();
  }

  remove(port: number): void {
    this.ports.splice(this.ports.indexOf(port), 1);
    this.#update();
  }

  get isListening(): boolean {
    return this.#server ? this.routes.has(this.#server.port) : this.routes.size > 0;
  }

  #update(): void {
    const { routes } = this;
    if (this.#whyWaiting !== null) {
      if (this.isListening && !this.#isChecking) void this.#check();
      // The members of a cluster become ready only when they reach each other on other ports.
      routes.delete(this.#server!.port);
    }
    for (const [port, listener] of this.#open)
      if (!routes.has(port) && this.#open.delete(port)) listener.close();
    for (const port of routes.keys()) {
      if (this.#open.has(port)) continue;
      const listener = this.#host.network.listen(
        port,
        (peer) =>
          this.#connections.accept(
            this.routes.get(port) ?? port,
            peer,
            this.#addresses.ipOfPeer(peer.peer),
          ),
        () => {},
      );
      this.#open.set(port, listener);
    }
  }

  async #check(): Promise<void> {
    this.#isChecking = true;
    const why = await this.#server!.check!();
    this.#host.timers.after(why === null ? 0 : checksEveryUs, () => {
      [this.#whyWaiting, this.#isChecking] = [why, false];
      this.#update();
    });
  }
}

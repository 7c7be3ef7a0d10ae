/**
 * A process in namespaces of its own. Each connection that it opens, to any host and port, goes to
 * the simulated network, and each port on which it listens is a port of its simulated machine.
 */

import type { Socket } from 'node:net';
import type { Address } from '../../host/network.ts';
import { isLoopback, type Launch } from '../../services/commands/wiring.ts';
import { addressName } from '../../services/observed/router.ts';
import { loopback } from '../ports.ts';
import { firstClientPort, Namespace, type NamespaceParts } from './namespace.ts';
import type { NetworkParts, ProcessNetwork } from './network.ts';
import { socketsOf } from './socket-table.ts';

/** A SYN is sent again after a second. */
const pollMs = 200;

export class IsolatedNetwork implements ProcessNetwork {
  readonly localOf = null;
  readonly #parts: NetworkParts;
  readonly #namespace: Namespace;
  /** By loopback port, where it leads. With several addresses, connections go to them in turn. */
  readonly #aliases = new Map<number, Address[]>();
  /** The values of `{{port:host}}`, by address. */
  readonly #placeholders = new Map<string, number>();
  readonly #gatewayPorts = new Set<number>();
  readonly #loopbackPorts = new Map<number, 'listen' | 'allow'>();
  /** By port, the address that leads to the process. */
  #listening = new Map<number, Address>();
  #polled: Promise<void> = Promise.resolve();
  #timer: ReturnType<typeof setInterval> | undefined;

  constructor(parts: NetworkParts, namespace: Omit<NamespaceParts, 'onConnect'>) {
    this.#parts = parts;
    this.#namespace = new Namespace({
      ...namespace,
      onConnect: (address, socket) => parts.onConnect(this.#targetOf(address), socket),
    });
  }

  async start(): Promise<void> {
    const { wiring, launches, served, ports, real } = this.#parts;
    await this.#namespace.start();
    const named = launches.flatMap((launch) => wiring.addressesIn(launch));
    for (const { port } of [...wiring.known, ...named].filter((one) => !isLoopback(one)))
      await this.#serveInGateway(port);
    for (const [port, targets] of wiring.loopbackAliases(named)) this.#aliases.set(port, targets);
    // Another port may be one on which the service is about to listen, so it is served on demand.
    for (const port of this.#aliases.keys())
      if (!served.includes(port) && wiring.isServerProtocol(this.#aliases.get(port)![0]!))
        await this.#onLoopback('listen', port);
    for (const address of launches.flatMap((launch) => wiring.portPlaceholdersIn(launch))) {
      const port = await ports.reserve();
      this.#placeholders.set(addressName(address), port);
      this.#aliases.set(port, [address]);
      await this.#onLoopback('listen', port);
    }
    // For the scenario's own code.
    await ports.listen(real.port, (socket) => {
      const inside = this.connect(served[0]!);
      socket.on('close', () => inside.destroy()).pipe(inside);
      inside.on('error', () => socket.destroy()).pipe(socket);
    });
    this.#timer = setInterval(() => void this.#poll(), pollMs);
  }

  wired(launch: Launch): Launch {
    const { wiring, served, real } = this.#parts;
    const usesPort = JSON.stringify(launch).includes('{{port}}');
    return wiring.replace(
      launch,
      (address) =>
        usesPort && isLoopback(address) && served.includes(address.port)
          ? { host: loopback, port: real.port }
          : address,
      (address) => this.#placeholders.get(addressName(address))!,
    );
  }

  enter(words: readonly string[], cwd: string, env: Launch['env']): string[] {
    return this.#namespace.enter(words, cwd, env);
  }

  async openPorts(): Promise<number[]> {
    const { real, served, ports } = this.#parts;
    await this.#poll();
    const own = [...this.#listening.keys()];
    const fixed = own.filter((port) => port < firstClientPort && !ports.isReserved(port));
    return [...new Set([...(own.includes(real.port) ? served : []), ...fixed])];
  }

  connect(port: number): Socket {
    const usual = { host: loopback, port: this.#parts.real.port };
    const listening = this.#listening;
    return this.#namespace.connect(listening.get(port) ?? listening.get(usual.port) ?? usual);
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#namespace.close();
  }

  #targetOf(address: Address): Address {
    const targets = isLoopback(address) ? this.#aliases.get(address.port) : undefined;
    if (targets === undefined) return address;
    targets.push(targets.shift()!);
    return targets.at(-1)!;
  }

  /** It fails only while the namespace is closed. */
  #poll(): Promise<void> {
    this.#polled = this.#polled.then(() => this.#update()).catch(() => {});
    return this.#polled;
  }

  async #update(): Promise<void> {
    const { wiring, served, real, onConnect } = this.#parts;
    const { listening, connecting } = socketsOf(this.#namespace.inner.pid);
    const own = listening.filter(({ port }) => this.#loopbackPorts.get(port) !== 'listen');
    for (const { port } of own) await this.#onLoopback('allow', port);
    this.#listening = new Map(own.map((address) => [address.port, address]));
    for (const address of connecting) {
      const { port } = address;
      if (!isLoopback(address)) await this.#serveInGateway(port);
      if (!isLoopback(address) || this.#loopbackPorts.has(port)) continue;
      const mayBeOwn = port === real.port || (served.includes(port) && own.length === 0);
      const leadsOn =
        this.#aliases.has(port) || served.includes(port) || wiring.layout.learnsAddresses;
      const isServed = leadsOn === true && !mayBeOwn;
      await this.#onLoopback(isServed ? 'listen' : 'allow', port);
      if (!isServed && !mayBeOwn) onConnect(address, null);
    }
  }

  async #serveInGateway(port: number): Promise<void> {
    if (this.#gatewayPorts.has(port)) return;
    this.#gatewayPorts.add(port);
    await this.#namespace.gateway.send('listen', port);
  }

  async #onLoopback(command: 'listen' | 'allow', port: number): Promise<void> {
    if (this.#loopbackPorts.has(port)) return;
    this.#loopbackPorts.set(port, command);
    await this.#namespace.inner.send(command, port);
  }
}

/**
 * Routes the hosts and ports that a service's code uses to the machines of a trial. An address with
 * several machines acts as a round-robin load balancer over the machines that listen.
 */
import * as z from 'zod';
import type { Host } from '../../host/host.ts';
import type { Address, Connection, ConnectionHandler, Network } from '../../host/network.ts';
import { machineOf } from '../../node-runtime/modules/addresses.ts';

export const addressSchema = z
  .string()
  .max(300)
  .regex(/^[\w.-]+:[1-9]\d{0,4}$/, 'expected a host and a port, such as localhost:9092');

/** Parses `host:port`. */
export function parseAddress(text: string): Address {
  const at = text.lastIndexOf(':');
  return { host: text.slice(0, at), port: Number(text.slice(at + 1)) };
}

/**
 * Normalises an address to `host:port` in lower case. The host becomes `localhost` if it is the
 * machine `self` or a loopback address.
 */
export function addressName({ host, port }: Address, self = 'localhost'): string {
  const machine = machineOf(host.toLowerCase().replace(/^\[(.*)\]$/, '$1'), self);
  return `${machine === self ? 'localhost' : machine}:${port}`;
}

/** Opens a connection to an address that has no route and no listener. */
export type Fallback = (host: Host, address: Address, handler: ConnectionHandler) => Connection;

export class Router {
  /**
   * Handles connections to unknown addresses. Only `ordeal init` sets it, to learn where those
   * addresses should lead.
   */
  fallback: Fallback | null = null;
  readonly #routes = new Map<string, readonly Address[]>();
  readonly #turns = new Map<string, number>();
  readonly #instances: ReadonlyMap<string, readonly string[]>;
  readonly #isListening: (address: Address) => boolean;

  /**
   * `instances` maps each service's name to its machines. A connection to that name, on any port,
   * goes to one of those machines.
   */
  constructor(
    instances: ReadonlyMap<string, readonly string[]>,
    isListening: (address: Address) => boolean,
  ) {
    this.#instances = instances;
    this.#isListening = isListening;
  }

  add(address: Address, targets: readonly Address[]): void {
    const machines = targets.flatMap((target) => this.#instancesAt(target));
    this.#routes.set(addressName(address), machines);
  }

  /**
   * Returns the addresses to which a connection from the machine `self` to `address` can go. If a
   * process listens at `address` itself, that takes precedence over any route.
   */
  targetsOf(address: Address, self: string): readonly Address[] {
    if (this.#isListening(address)) return [address];
    return this.#routes.get(addressName(address, self)) ?? this.#instancesAt(address);
  }

  /** Whether every machine behind the address listens. */
  isReady(address: Address, self: string): boolean {
    return this.targetsOf(address, self).every(this.#isListening);
  }

  /**
   * Picks the target for a new connection from `self` to `address`, round-robin among the machines
   * that are listening.
   */
  next(address: Address, self: string): Address {
    const all = this.targetsOf(address, self);
    const live = all.filter(this.#isListening);
    if (live.length < 2) return live[0] ?? all[0]!;
    const key = `${self} ${addressName(address, self)}`;
    const turn = this.#turns.get(key) ?? 0;
    this.#turns.set(key, turn + 1);
    return live[turn % live.length]!;
  }

  /**
   * Returns a copy of `host` whose outgoing connections go through this router. `host` must be a
   * plain object, because it is copied by spreading.
   */
  routed(host: Host): Host {
    const network: Network = {
      listen: (...values) => host.network.listen(...values),
      connect: (address, handler) => {
        const target = this.next(address, host.machine);
        return this.fallback !== null && target === address && !this.#isListening(address)
          ? this.fallback(host, address, handler)
          : host.network.connect(target, handler);
      },
    };
    return { ...host, network };
  }

  #instancesAt(address: Address): Address[] {
    const machines = this.#instances.get(address.host) ?? [];
    return machines.length < 2 ? [address] : machines.map((host) => ({ host, port: address.port }));
  }
}

/**
 * Which addresses of the simulated network real processes use. A scenario writes them as it does
 * for a simulated service. On the host's network, each is replaced with a loopback address.
 */

import type { Address } from '../../host/network.ts';
import { readEnvFiles } from '../../node-runtime/process/env-files.ts';
import type { HasMachines, OwnMachine } from '../context/machines.ts';
import { dependenciesOf, ownMachinesOf } from '../context/machines.ts';
import { addressName } from '../observed/router.ts';

export interface Layout extends HasMachines {
  readonly brokers: readonly Address[];
  /** The scenario's `addresses`. */
  readonly routes: readonly { readonly address: Address; readonly target: Address }[];
  /** Stubs and the HTTP ends of flows. */
  readonly endpoints: readonly Address[];
  readonly loaded: readonly Address[];
  /** In `init`, a connection to an unknown address opens, so that its first bytes can be read. */
  readonly learnsAddresses?: boolean;
  /** All processes see one overlay of the project, HOME and /tmp. */
  readonly sharesFiles?: boolean;
  /** The scenario's `hostPath`. */
  readonly usesHostPath?: boolean;
}

export interface Launch {
  readonly words: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

const hostAndPort = /(?<![\w.-])(https?:\/\/)?([a-z\d][\w.-]*)(?::(\d{1,5}))?(?![\w.:@-])/gi;
/** For a service whose port the scenario never names. */
const usualPort = 8080;
/** `billing:1` is no address. */
const lowestPort = 80;

export const isLoopback = (address: Address): boolean =>
  addressName(address).startsWith('localhost:');

export const launchOf = ({ command = [], args, envFiles = [], env }: OwnMachine): Launch => ({
  words: [...command, ...args],
  env: { ...readEnvFiles(envFiles), ...env },
});

export class Wiring {
  readonly layout: Layout;
  readonly known: readonly Address[];

  constructor(layout: Layout) {
    const { brokers, routes, endpoints } = layout;
    const servers = [...dependenciesOf(layout)].flatMap(([host, { port }]) =>
      port === undefined ? [] : [{ host, port }],
    );
    this.layout = layout;
    this.known = [...brokers, ...servers, ...endpoints, ...routes.map(({ address }) => address)];
  }

  /** The arguments and variables of all commands, which can name paths of the host. */
  get allSettings(): string {
    const real = Object.values(this.layout.machines).filter(
      ({ command, image }) => command && !image,
    );
    return real
      .flatMap((machine) => {
        const { words, env } = launchOf(machine);
        return [
          ...words.slice(1),
          ...(machine.server?.prepare?.slice(1) ?? []),
          ...Object.values(env),
        ];
      })
      .join('\n');
  }

  /**
   * Where the loopback ports of an isolated process lead: as `addresses` says, or else to the one
   * machine, or the brokers, that its settings name with that port.
   */
  loopbackAliases(named: readonly Address[]): Map<number, Address[]> {
    const { brokers } = this.layout;
    const distinct = new Map([...brokers, ...named].map((one) => [addressName(one), one]));
    const isBroker = (one: Address): boolean => brokers.some(({ host }) => host === one.host);
    const byPort = [...Map.groupBy([...distinct.values()], ({ port }) => port)].flatMap(
      ([port, all]): [number, Address[]][] => {
        const targets = all.some(isBroker) ? all.filter(isBroker) : all;
        return targets.length === 1 || targets.some(isBroker) ? [[port, targets]] : [];
      },
    );
    const listed = this.known.filter(isLoopback);
    return new Map([...byPort, ...listed.map((one): [number, Address[]] => [one.port, [one]])]);
  }

  /** Whether it leads to the brokers, or to a dependency that does not speak HTTP. */
  isServerProtocol(address: Address): boolean {
    const { brokers, routes } = this.layout;
    const route = routes.find((one) => addressName(one.address) === addressName(address));
    const { host } = route?.target ?? address;
    const isBroker = host === 'cluster' || brokers.some((one) => one.host === host);
    return isBroker || dependenciesOf(this.layout).get(host)?.protocol !== undefined;
  }

  /** Loopback addresses that these services must have in their source: their settings lack them. */
  fixedOf(services: readonly string[]): Address[] {
    const { routes, endpoints } = this.layout;
    const all = [...routes.map(({ address }) => address), ...endpoints].filter(isLoopback);
    const needed = services.flatMap((name) => {
      const named = this.addressesIn(launchOf(this.layout.machines[name]!)).filter(isLoopback);
      const ports = [...named.map(({ port }) => port), ...this.portsOf(name)];
      return all.filter(({ port }) => !ports.includes(port));
    });
    return [...new Map(needed.map((one) => [one.port, one])).values()];
  }

  /** The ports in the simulated network that lead to the `{{port}}` of a machine's process. */
  portsOf(name: string): number[] {
    const { machines, routes, loaded } = this.layout;
    const { server, livenessProbe } = machines[name]!;
    if (server !== undefined) return [server.port];
    const hosts = [name, ...ownMachinesOf(this.layout).get(name)!];
    const named = Object.values(machines).flatMap((one) => this.addressesIn(launchOf(one)));
    const own = [...loaded, ...routes.map(({ target }) => target), ...named].filter(({ host }) =>
      hosts.includes(host),
    );
    const unnamed = [usualPort, livenessProbe?.port ?? usualPort];
    return [...new Set(own.length === 0 ? unnamed : own.map(({ port }) => port))];
  }

  addressesIn(launch: Launch): Address[] {
    const found: Address[] = [];
    this.replace(launch, (address) => {
      found.push(address);
      return address;
    });
    return found;
  }

  /** The addresses of its `{{port:host}}`. */
  portPlaceholdersIn(launch: Launch): Address[] {
    const found: Address[] = [];
    this.replace(
      launch,
      (address) => address,
      (address) => found.push(address),
    );
    return found;
  }

  /** Finds `host:port`, URLs, `{{port:host}}`, and pairs such as `DB_HOST` and `DB_PORT`. */
  replace(
    { words, env }: Launch,
    localOf: (address: Address) => Address,
    portOf = (address: Address): number => localOf(address).port,
  ): Launch {
    const replaced = Object.fromEntries(
      Object.entries(env).map(([name, value]) => [name, this.#inText(value, localOf, portOf)]),
    );
    for (const [name, value] of Object.entries(env)) {
      const portName = name.replace(/(.)HOST(NAME)?$/, '$1PORT');
      const address = portName === name ? undefined : this.#resolve(value, env[portName]);
      if (address === undefined) continue;
      const { host, port } = localOf(address);
      Object.assign(replaced, { [name]: host, [portName]: String(port) });
    }
    return { words: words.map((word) => this.#inText(word, localOf, portOf)), env: replaced };
  }

  #inText(
    text: string,
    localOf: (address: Address) => Address,
    portOf: (address: Address) => number,
  ): string {
    return text
      .replace(hostAndPort, (whole, scheme, host, port, at: number) => {
        const isInUrl = /:\/\/([^\s/]*@)?$/.test(text.slice(Math.max(0, at - 300), at));
        if (!scheme && !port && !isInUrl) return whole;
        const address = this.#resolve(host, port ?? (scheme && (/s/i.test(scheme) ? '443' : '80')));
        if (address === undefined) return whole;
        const local = localOf(address);
        // The simulated network does not encrypt.
        return `${scheme ? 'http://' : ''}${local.host}:${local.port}`;
      })
      .replace(/\{\{port:([\w-]+)\}\}/g, (whole, host) => {
        const address = this.#resolve(host);
        return address === undefined ? whole : String(portOf(address));
      });
  }

  #resolve(host: string, port?: string): Address | undefined {
    if (port === undefined) return this.known.find((one) => one.host === host && !isLoopback(one));
    const address = { host, port: Number(port) };
    const names = [...ownMachinesOf(this.layout), ...dependenciesOf(this.layout).keys()].flat(2);
    if (address.port >= lowestPort && names.includes(host)) return address;
    return this.known.find((one) => addressName(one) === addressName(address));
  }
}

/**
 * Which addresses of the simulated network real processes use. A scenario writes them as it does
 * for a simulated service, and each is replaced with a loopback address of the instance.
 */

import type { Address } from '../../host/network.ts';
import { readEnvFiles } from '../../node-runtime/process/env-files.ts';
import { addressName } from '../machines/router.ts';
import type { HasMachines, OwnMachine } from '../machines/schema.ts';
import { dependenciesOf, ownMachinesOf, servicesIn } from '../machines/schema.ts';

export interface Layout extends HasMachines {
  readonly brokers: readonly Address[];
  /** The scenario's `addresses`. */
  readonly routes: readonly { readonly address: Address; readonly target: Address }[];
  /** Stubs and the HTTP ends of flows. */
  readonly endpoints: readonly Address[];
  readonly loaded: readonly Address[];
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
  readonly #known: readonly Address[];

  constructor(layout: Layout) {
    const { brokers, routes, endpoints } = layout;
    const servers = [...dependenciesOf(layout)].flatMap(([host, { port }]) =>
      port === undefined ? [] : [{ host, port }],
    );
    this.layout = layout;
    this.#known = [...brokers, ...servers, ...endpoints, ...routes.map(({ address }) => address)];
  }

  /** Loopback addresses that a service must have in its source, because its settings lack them. */
  get fixed(): Address[] {
    const { routes, endpoints } = this.layout;
    const all = [...routes.map(({ address }) => address), ...endpoints].filter(isLoopback);
    const needed = Object.entries(servicesIn(this.layout)).flatMap(([name, settings]) => {
      if (settings.command === undefined) return [];
      const named = this.addressesIn(launchOf(settings)).filter(isLoopback);
      const ports = [...named.map(({ port }) => port), ...this.portsOf(name)];
      return all.filter(({ port }) => !ports.includes(port));
    });
    return [...new Map(needed.map((one) => [one.port, one])).values()];
  }

  /** The ports in the simulated network that lead to the `{{port}}` of a machine's process. */
  portsOf(name: string): number[] {
    const { machines, routes, loaded } = this.layout;
    const { server } = machines[name]!;
    if (server !== undefined) return [server.port];
    const hosts = [name, ...ownMachinesOf(this.layout).get(name)!];
    const named = Object.values(machines).flatMap((one) => this.addressesIn(launchOf(one)));
    const own = [...loaded, ...routes.map(({ target }) => target), ...named].filter(({ host }) =>
      hosts.includes(host),
    );
    return own.length === 0 ? [usualPort] : [...new Set(own.map(({ port }) => port))];
  }

  addressesIn(launch: Launch): Address[] {
    const found: Address[] = [];
    this.replace(launch, (address) => {
      found.push(address);
      return address;
    });
    return found;
  }

  /** Finds `host:port`, URLs, `{{port:host}}`, and pairs such as `DB_HOST` and `DB_PORT`. */
  replace({ words, env }: Launch, localOf: (address: Address) => Address): Launch {
    const replaced = Object.fromEntries(
      Object.entries(env).map(([name, value]) => [name, this.#inText(value, localOf)]),
    );
    for (const [name, value] of Object.entries(env)) {
      const portName = name.replace(/(.)HOST(NAME)?$/, '$1PORT');
      const address = portName === name ? undefined : this.#resolve(value, env[portName]);
      if (address === undefined) continue;
      const { host, port } = localOf(address);
      Object.assign(replaced, { [name]: host, [portName]: String(port) });
    }
    return { words: words.map((word) => this.#inText(word, localOf)), env: replaced };
  }

  #inText(text: string, localOf: (address: Address) => Address): string {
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
        return address === undefined ? whole : String(localOf(address).port);
      });
  }

  #resolve(host: string, port?: string): Address | undefined {
    if (port === undefined) return this.#known.find((one) => one.host === host && !isLoopback(one));
    const address = { host, port: Number(port) };
    const names = [...ownMachinesOf(this.layout), ...dependenciesOf(this.layout).keys()].flat(2);
    if (address.port >= lowestPort && names.includes(host)) return address;
    return this.#known.find((one) => addressName(one) === addressName(address));
  }
}

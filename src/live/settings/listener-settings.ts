/** Turns `listeners` and the settings around it into the listeners of a cluster's first node. */
import { hostname } from 'node:os';
import type { Address } from '../../host/network.ts';
import {
  type ListenerConfig,
  type NodeListeners,
  type SecurityProtocol,
  securityProtocols,
} from '../../kafka/listeners.ts';
import { isWildcard, loopback, parseAddress } from '../addresses.ts';
import type { GivenSettings } from './given.ts';

export interface ListenerOptions {
  /** Listeners with port 0 get this port and the following ones, `brokers` for each. */
  readonly port: number;
  readonly brokers: number;
  /** The interface of client listeners that `listeners` does not list. Loopback by default. */
  readonly host?: string | undefined;
  /** The interface of a listener that is listed without one, such as `PLAINTEXT://:9092`. */
  readonly emptyHost: string;
  /** For client listeners that `advertised.listeners` does not list. */
  readonly advertisedHost?: string | undefined;
}

interface Endpoint extends Address {
  readonly name: string;
}

export const mostListeners = 8;
export const protocolMap = 'listener.security.protocol.map';
const interBrokerSettings = ['inter.broker.listener.name', 'security.inter.broker.protocol'];

/** Throws a SettingError. */
export function readListeners(given: GivenSettings, options: ListenerOptions): NodeListeners {
  const names = given.list('controller.listener.names').map((name) => name.toUpperCase());
  const [controllerName = 'CONTROLLER', ...unused] = names;
  if (unused.length > 0) {
    given.warn('controller.listener.names', 'only the first controller listener is opened');
  }
  const advertised = endpoints(given, 'advertised.listeners');
  const listed = endpoints(given, 'listeners').filter(({ name }) => !unused.includes(name));
  const isForClients = ({ name }: Endpoint): boolean =>
    name !== controllerName && !unused.includes(name);
  const host = options.host ?? loopback;
  const clients = [
    listed.filter(isForClients),
    advertised.filter(isForClients).map((endpoint) => ({ ...endpoint, host })),
    [{ name: 'PLAINTEXT', host, port: 0 }],
  ].find((candidates) => candidates.length > 0)!;
  const own = listed.find(({ name }) => name === controllerName);
  const bound = withPorts(
    [...clients, own ?? { name: controllerName, host: loopback, port: 0 }],
    options,
  );
  checkEndpoints(given, bound, advertised, unused);
  const protocols = readProtocols(given);
  const listener = (endpoint: Endpoint, otherwise?: SecurityProtocol): ListenerConfig => {
    const { name, port } = endpoint;
    const protocol = protocols.get(name) ?? otherwise;
    if (protocol === undefined) {
      throw given.error(protocolMap, `listener ${name} has no protocol: add ${name}:PLAINTEXT`);
    }
    const named = endpoint.host || options.emptyHost;
    // Java prefers IPv4 for this name, and Node.js may not.
    const bindHost = named.toLowerCase() === 'localhost' ? loopback : named;
    const wanted = advertised.find((each) => each.name === name);
    const fallback = isForClients(endpoint) ? options.advertisedHost : undefined;
    const told = wanted?.host || (fallback ?? (isWildcard(named) ? hostname() : named));
    return {
      name,
      protocol,
      port,
      bindHost,
      advertised: { host: told, port: wanted?.port || port },
    };
  };
  const forClients = bound.slice(0, -1).map((endpoint) => listener(endpoint));
  const first = interBrokerListener(given, forClients);
  // A controller-only node knows the inter-broker listener only by its name.
  const [firstName = first.name] = interBrokerSettings.flatMap((name) => given.text(name) ?? []);
  return {
    broker: [first, ...forClients.filter((each) => each !== first)],
    // Unless the map says otherwise, the controller is protected as the brokers are.
    controller: listener(bound.at(-1)!, protocols.get(firstName.toUpperCase()) ?? first.protocol),
  };
}

function endpoints(given: GivenSettings, setting: string): Endpoint[] {
  const entries = given.list(setting);
  if (entries.length > mostListeners) {
    throw given.error(setting, `give at most ${mostListeners} listeners`);
  }
  const names = new Set<string>();
  return entries.map((entry, index) => {
    const [, word, rest = ''] = /^([\w-]{1,100}):\/\/(.*)$/.exec(entry) ?? [];
    const address = parseAddress(rest);
    if (word === undefined || address === null) {
      throw given.error(setting, `entry ${index + 1} is not of the form NAME://host:port`);
    }
    const name = word.toUpperCase();
    if (names.has(name)) throw given.error(setting, `${name} occurs twice: rename one of them`);
    names.add(name);
    return { name, ...address };
  });
}

function withPorts(all: readonly Endpoint[], { port, brokers }: ListenerOptions): Endpoint[] {
  let next = port - brokers;
  const isTaken = (): boolean =>
    all.some((each) => each.port >= next && each.port < next + brokers);
  return all.map((endpoint) => {
    if (endpoint.port !== 0) return endpoint;
    do next += brokers;
    while (isTaken());
    return { ...endpoint, port: next };
  });
}

function checkEndpoints(
  given: GivenSettings,
  bound: readonly Endpoint[],
  advertised: readonly Endpoint[],
  unused: readonly string[],
): void {
  for (const { name, port } of bound) {
    const other = bound.find((each) => each.port === port)!;
    if (other.name === name) continue;
    throw given.error('listeners', `${other.name} and ${name} share port ${port}: change one`);
  }
  for (const { name, host } of advertised) {
    if (!bound.some((each) => each.name === name) && !unused.includes(name)) {
      throw given.error('advertised.listeners', `${name} is not in listeners: add it there`);
    }
    if (isWildcard(host)) {
      throw given.error(
        'advertised.listeners',
        `clients cannot connect to ${host}: give ${name} a host name or an address`,
      );
    }
  }
}

function readProtocols(given: GivenSettings): Map<string, SecurityProtocol> {
  const protocols = new Map<string, SecurityProtocol>(securityProtocols.map((one) => [one, one]));
  for (const [index, entry] of given.list(protocolMap).entries()) {
    const [name = '', word, ...rest] = entry.toUpperCase().split(':');
    const protocol = securityProtocols.find((one) => one === word?.trim());
    if (protocol === undefined || rest.length > 0) {
      const choices = securityProtocols.join(', ');
      throw given.error(protocolMap, `entry ${index + 1} is not NAME:protocol, with ${choices}`);
    }
    protocols.set(name.trim(), protocol);
  }
  return protocols;
}

function interBrokerListener(given: GivenSettings, all: readonly ListenerConfig[]): ListenerConfig {
  const [setting, other] = interBrokerSettings.filter((name) => given.text(name) !== undefined);
  if (setting === undefined) return all.find(({ name }) => name === 'PLAINTEXT') ?? all[0]!;
  if (other !== undefined) throw given.error(setting, `remove either this setting or ${other}`);
  const found = all.find(({ name }) => name === given.text(setting)!.toUpperCase());
  // A controller opens no client listener, and often shares this setting with the brokers.
  if (found !== undefined || given.text('process.roles') === 'controller') return found ?? all[0]!;
  throw given.error(setting, `expected one of ${all.map(({ name }) => name).join(', ')}`);
}

/** Where the `addresses`, `stubs` and URLs of a scenario lead, and what they must agree with. */

import type { Endpoint } from '../../dependencies/registry.ts';
import { addressOfUrl, respondOf } from '../../dependencies/registry.ts';
import type { Address } from '../../host/network.ts';
import { endsOfExpected, isFlow } from '../../kafka-services/results/declare.ts';
import { dependenciesOf, instancesOf, ownMachinesOf } from '../../services/context/machines.ts';
import { type DeclaredEnd, endsOf } from '../../services/declared/ends.ts';
import { addressName, parseAddress } from '../../services/observed/router.ts';
import type { Scenario } from './scenario.ts';

/** The key of `addresses` that means the brokers. */
export const clusterKey = 'cluster';

export interface Route {
  /** Its key in `addresses`. */
  readonly key: string;
  readonly address: Address;
  /** The host is an entry of `machines`, or `cluster`. */
  readonly target: Address;
}

export function routesOf({ addresses = {}, machines }: Scenario): Route[] {
  return Object.entries(addresses).flatMap(([key, all]) => {
    const [host, given] = key.split(':') as [string, string?];
    const port = given === undefined ? dependenciesOf({ machines }).get(host)?.port : Number(given);
    return all.map(parseAddress).map((address) => ({
      key,
      address,
      target: { host, port: port ?? address.port },
    }));
  });
}

/** The instances of the service that a URL leads to; none if it leads elsewhere. */
export function serversOf(scenario: Scenario, url: string): readonly string[] {
  const address = addressOfUrl(url);
  const route = routesOf(scenario).find((one) => addressName(one.address) === addressName(address));
  const { host } = route?.target ?? address;
  const services = ownMachinesOf(scenario);
  return services.get(host) ?? [...services.values()].flat().filter((one) => one === host);
}

const isLoaded = ({ load }: Scenario, url: string): boolean =>
  load.some(({ http }) => http !== undefined && new URL(http).origin === new URL(url).origin);

/** Whether the outputs are calls to a service of the scenario. */
const isServed = (scenario: Scenario, { name, isInput, respond }: DeclaredEnd): boolean =>
  !isInput && respond === undefined && serversOf(scenario, name).length > 0;

/** The outside HTTP services of `stubs` and of flows, by host name. Each host is a machine. */
export function endpointsOf(scenario: Scenario): Map<string, Endpoint[]> {
  const ends = scenario.expect
    .flatMap(endsOfExpected)
    .filter(
      (end) => end.kind === 'http' && !isLoaded(scenario, end.name) && !isServed(scenario, end),
    );
  // The first match responds, so the longest URL comes first.
  const stubs = Object.entries(scenario.stubs ?? {})
    .sort(([a], [b]) => b.length - a.length)
    .map(([name, stub]) => ({ name, respond: respondOf(stub) }));
  const hosts = new Map<string, Endpoint[]>();
  for (const end of [...ends, ...stubs]) {
    const { host } = parseAddress(addressName(addressOfUrl(end.name)));
    hosts.set(host, [...(hosts.get(host) ?? []), end]);
  }
  return hosts;
}

export const addressProblems = (scenario: Scenario): string[] => [
  ...new Set([...routeProblems(scenario), ...urlProblems(scenario)]),
];

function* routeProblems(scenario: Scenario): Iterable<string> {
  const names = [clusterKey, ...Object.keys(scenario.machines)];
  const keys = new Map<string, string>();
  for (const { key, address, target } of routesOf(scenario)) {
    const [field, name] = [`addresses.${key}`, addressName(address)];
    if (!names.includes(target.host)) yield `${field}: use one of ${names.join(', ')}`;
    if ([address, target].some(({ port }) => port < 1 || port > 65_535))
      yield `${field}: a port is from 1 to 65535`;
    if (target.host === clusterKey && key !== clusterKey) yield `${field}: remove the port`;
    if (key === clusterKey && clusterKey in scenario.machines)
      yield `${field}: it means the brokers: rename machines.${clusterKey}`;
    if ((keys.get(name) ?? key) !== key)
      yield `${field}: ${name} already leads to ${keys.get(name)}: remove one`;
    keys.set(name, key);
  }
  for (const { name } of [...endpointsOf(scenario).values()].flat()) {
    const key = keys.get(addressName(addressOfUrl(name)));
    if (key !== undefined) yield `addresses.${key}: ${name} is also an outside service: remove one`;
  }
}

function* urlProblems(scenario: Scenario): Iterable<string> {
  const services = [...ownMachinesOf(scenario).keys()].join(', ');
  for (const [index, { http }] of scenario.load.entries()) {
    if (http === undefined || serversOf(scenario, http).length > 0) continue;
    yield `load.${index}.http: no service is at ${new URL(http).host}: use the name of a service (${services}) as the host, or list it in addresses`;
  }
  for (const [index, flow] of scenario.expect.entries()) {
    if (!isFlow(flow)) continue;
    const { to, deadLetter } = endsOf(flow);
    for (const { kind, name, respond } of [...to.flat(), ...deadLetter]) {
      if (kind !== 'http' || !isLoaded(scenario, name)) continue;
      if (respond !== undefined || scenario.load.some(({ http }) => http === name))
        yield `expect.${index}: ${name} receives the load: it can only be in from`;
    }
  }
  const machines = [...instancesOf(scenario)].flat(2);
  const taken = /^([abckmp]\d+|admin|load|final|inspector|operator|auditor|.*:.*)$/;
  for (const [host, [{ name }]] of endpointsOf(scenario) as Map<string, [Endpoint]>) {
    if (!taken.test(host) && !machines.includes(host)) continue;
    const remedy =
      'use a host name of its own, such as http://bank, and pass it to the service in env';
    yield name in (scenario.stubs ?? {})
      ? `stubs: "${host}" is a machine: ${remedy}`
      : `expect: the recording endpoint cannot run on "${host}": ${remedy}. If it is an input, send requests to that URL in load`;
  }
}

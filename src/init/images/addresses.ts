/** The scenario's `addresses`: every name and port at which one container reaches another. */

import { addressName, addressSchema, parseAddress } from '../../services/observed/router.ts';
import { unique } from '../read/repository.ts';
import { addressesIn } from '../read/servers.ts';
import { type Container, isPort } from './container.ts';
import { type Drafting, ofKind } from './drafting.ts';
import { hasImage } from './kinds.ts';
import { optionOf, portsNamedBy, uses } from './queries.ts';
import { serverPortOf } from './server.ts';

const mostAddresses = 100;
const hostOfDocker = /^(host\.(docker|containers)\.internal|172\.17\.0\.1)$/;

const at = (hosts: readonly string[], ports: readonly number[]): string[] =>
  hosts.flatMap((host) => ports.map((port) => `${host}:${port}`));
const isUsable = (address: string): boolean =>
  addressSchema.safeParse(address).success && isPort(parseAddress(address).port);

export function addressesOf(drafting: Drafting): Map<string, string[]> {
  const { roles, names, notes } = drafting;
  const machines = [...roles.keys()];
  const addresses = new Map<string, string[]>();
  const owners = new Map<string, string>();
  const add = (key: string, all: readonly string[]): void => {
    for (const address of all.filter(isUsable).map((one) => addressName(parseAddress(one)))) {
      const known = addresses.get(key) ?? [];
      const owner = owners.get(address) ?? (known.length < mostAddresses ? key : 'no machine');
      if (owner !== key) notes.todo(`${address} leads to ${owner}, and not to ${key}.`);
      else if (!owners.has(address)) addresses.set(key, [...known, address]);
      owners.set(address, owner);
    }
  };
  /** Inside a container, `localhost` is the container. So only named ports of the host count. */
  const viaHost = ({ published }: Container, inner: readonly number[]): string[] =>
    machines.flatMap(({ named, service }) =>
      named
        .filter(({ host }) => hostOfDocker.test(host) || service.network_mode === 'host')
        .filter(({ host }) => hostOfDocker.test(host) || /^(localhost|127\.0\.0\.1)$/.test(host))
        .filter(({ port }) =>
          published.some((one) => one.outer === port && inner.includes(one.inner)),
        )
        .map(({ host, port }) => `${host}:${port}`),
    );
  // A health check of such a port must not reach another machine.
  const ownPorts = machines.flatMap(({ ports }) => ports);
  const replaced = (one: Container, ports: readonly number[]): string[] => [
    ...at(one.hosts, ports),
    ...one.published.flatMap(({ inner, outer }) =>
      ports.includes(inner) && !ownPorts.includes(outer) ? `localhost:${outer}` : [],
    ),
    ...viaHost(one, ports),
  ];
  for (const one of ofKind(drafting, 'kafka')) {
    const { advertised, ports } = listenersOf(one, machines);
    add('cluster', [...advertised, ...replaced(one, ports)]);
  }
  // A script that waits for ZooKeeper's port then goes on.
  for (const one of ofKind(drafting, 'zookeeper'))
    add('cluster', at(one.hosts, [Number(one.env.ZOOKEEPER_CLIENT_PORT ?? 2181)]));
  for (const one of ofKind(drafting, 'registry', 'kafka'))
    add(drafting.registry, replaced(one, registryPortsOf(drafting, one)));
  for (const [one, role] of roles) {
    const name = names.get(one)!;
    const main = role === 'server' ? [serverPortOf(drafting, one)] : [];
    const ports = unique([...main, ...portsNamedBy(machines, one), ...one.ports]);
    const aliases = one.hosts.filter((host) => host !== name);
    if (ports.length === 0 && aliases.length > 0)
      for (const key of ['hostname', 'container_name', 'networks'] as const)
        if (one.service[key])
          notes.unused(one.name, key, 'No port is known, so no address leads there.');
    const mayListen = aliases.length > 0 || !(one.service.build || one.settings);
    if (role === 'service' && mayListen && ports.length === 0)
      if (machines.some((other) => uses(other, one)))
        notes.todo(
          `The port of ${one.name} is unknown: if it listens, add it to \`expose\`, and run init again.`,
        );
    for (const port of ports) {
      const isPlain = role !== 'server' || main.includes(port);
      add(isPlain ? name : `${name}:${port}`, at(aliases, [port]));
      add(`${name}:${port}`, viaHost(one, [port]));
    }
  }
  return addresses;
}

const portsIn = (listeners: string): number[] =>
  listeners
    .split(',')
    .filter((one) => !/^\s*controller/i.test(one))
    .flatMap((one) => /:(\d+)\s*$/.exec(one)?.[1] ?? [])
    .map(Number);

function listenersOf(
  broker: Container,
  machines: readonly Container[],
): { advertised: string[]; ports: number[] } {
  const setting = (name: string, option: string): string =>
    broker.env[`KAFKA_CFG_${name}`] ??
    broker.env[`KAFKA_${name}`] ??
    optionOf(broker, option) ??
    optionOf(broker, name.toLowerCase().replace('_', '.')) ??
    '';
  const given = setting('ADVERTISED_LISTENERS', 'advertise-kafka-addr');
  const ports = portsIn(`${given},${setting('LISTENERS', 'kafka-addr')}`);
  const { KAFKA_ADVERTISED_HOST_NAME: host = '', KAFKA_ADVERTISED_PORT: port = 9092 } = broker.env;
  const others = [8081, 8082, 9644];
  const named = portsNamedBy(machines, broker).filter((one) => !others.includes(one));
  return {
    advertised: addressesIn(`${given.replace(/[\w-]+:\/\//g, '')},${host}:${port}`),
    ports: unique(ports.length > 0 ? ports : [9092, ...named]),
  };
}

/** Redpanda has a schema registry built in, which counts if the file names its port. */
function registryPortsOf({ kinds }: Drafting, one: Container): number[] {
  const given = portsIn(
    one.env.SCHEMA_REGISTRY_LISTENERS ?? optionOf(one, 'schema-registry-addr') ?? '',
  );
  if (kinds.get(one) === 'registry') return given.length > 0 ? given : [8081];
  if (!hasImage(one, /redpanda$|fast-data-dev$/)) return [];
  const named = [
    ...one.published.map(({ inner }) => inner),
    ...portsNamedBy([...kinds.keys()], one),
  ];
  return given.length > 0 ? given : unique(named).filter((port) => port === 8081);
}

/** The addresses of the consoles that a container reports to. */
export function consoleAddresses(drafting: Drafting, container: Container): string[] {
  return ofKind(drafting, 'console')
    .filter((one) => uses(container, one))
    .flatMap((one) => {
      const named = portsNamedBy([container], one);
      return at(one.hosts, named.length > 0 ? named : one.ports);
    })
    .filter(isUsable)
    .slice(0, mostAddresses);
}

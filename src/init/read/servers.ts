/** The servers of a project, and which of them a program uses. */

import type { Env } from '../../formats/shell.ts';
import { signs as table } from '../signs.ts';
import { addressesOf, type Container } from './containers/container.ts';
import { containerEnv, keywordsOf, type Program } from './programs/programs.ts';
import type { Migrations, Signs } from './project.ts';
import { isInside, unique } from './repository.ts';

export interface Server {
  readonly signs: Signs;
  readonly name: string;
  /** Empty if only a service's packages show the server. */
  readonly containers: ServerContainer[];
  readonly addresses: string[];
  readonly migrations: Migrations[];
}

interface ServerContainer extends Container {
  readonly addresses: readonly string[];
}

/** A program's use of a server. */
export interface Link {
  readonly server: Server;
  /** The variables of the server's container. */
  readonly env: Env;
}

/** A container that uses a server's image only for its command-line tools. */
const isJob = ({ name, command, ports }: Container): boolean =>
  ports.length === 0 &&
  (/(^|[-_])(init|setup|create|topics?|migrat\w*|seed|cli|client|backup)([-_]|$)/.test(name) ||
    /-topics\b|\bpsql\b|-cli\b|topic create/.test(command));

/** Containers that share an address are one server. */
export function serversIn(containers: readonly Container[]): Server[] {
  const servers: Server[] = [];
  for (const container of containers) {
    const signs = table.find(({ images }) => images.test(container.image));
    if (signs === undefined || isJob(container)) continue;
    const env = containerEnv(container);
    const advertised = Object.keys(env)
      .filter((name) => signs.advertised?.test(name))
      .flatMap((name) => addressesIn(env[name]!));
    const inner = container.ports.map((one) => one.inner);
    const ports =
      advertised.length > 0
        ? advertised.map((one) => Number(one.split(':')[1]))
        : [signs.port, ...(inner.length === 1 ? inner : [])];
    const addresses = unique([...advertised, ...addressesOf(container, ports)]);
    const server =
      servers.find(
        (one) =>
          one.signs === signs &&
          (signs.isCluster || one.addresses.some((address) => addresses.includes(address))),
      ) ?? addServer(servers, signs, container.name);
    server.containers.push({ ...container, env, addresses });
    claim(servers, server, addresses);
  }
  return servers;
}

function addServer(servers: Server[], signs: Signs, name: string): Server {
  servers.push({ signs, name, containers: [], addresses: [], migrations: [] });
  return servers.at(-1)!;
}

/** An address leads to one server only. */
export function claim(
  servers: readonly Server[],
  server: Server,
  addresses: readonly string[],
): void {
  server.addresses.push(
    ...unique(addresses).filter(
      (address) => !servers.some((one) => one.addresses.includes(address)),
    ),
  );
}

/** Picks the likeliest server of a kind, and adds one if no container provides it. */
export function linkTo(
  servers: Server[],
  signs: Signs,
  program: Program,
  configured: readonly string[],
): Link {
  const { text } = program.code;
  const score = ({ name, addresses, folder, env }: ServerContainer): number => {
    const names = `-${keywordsOf(`${name}-${signs.sqlLogin?.(env).database ?? ''}`)}-`;
    const clues = [
      addresses.some((one) => configured.includes(one)),
      program.container?.dependsOn.includes(name),
      addresses.some((one) => text.includes(one)),
      names.includes(`-${keywordsOf(program.name)}-`),
      isInside(program.entry, folder),
    ];
    return clues.reduce((sum, holds) => 2 * sum + (holds ? 1 : 0), 0);
  };
  const ofKind = servers.filter((one) => one.signs === signs);
  const [best] = ofKind.flatMap((one) => one.containers).sort((a, b) => score(b) - score(a));
  const server =
    ofKind.find((one) => best === undefined || one.containers.includes(best)) ??
    addServer(servers, signs, signs.machine);
  claim(servers, server, configured);
  return { server, env: best?.env ?? {} };
}

/** The `host:port` pairs in a list of addresses or URLs. Without `port`, each must name its own. */
export function addressesIn(value: string, port?: string | number): string[] {
  return value
    .replace(/\/\/.*@/, '//')
    .split(',')
    .flatMap((part) => {
      const [, host, own = port] =
        /^(?:[\w+]+:\/\/)?([\w.-]+)(?::(\d+))?(?:[/?].*)?$/.exec(part.trim()) ?? [];
      return host && Number(own) > 0 ? [`${host}:${own}`] : [];
    });
}

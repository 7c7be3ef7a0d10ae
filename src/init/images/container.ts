/** A Compose service, together with what its image or its Dockerfile says. */

import { resolve } from '../../base/paths.ts';
import { readDockerfile } from '../../formats/dockerfile.ts';
import { type Env, interpolate } from '../../formats/shell.ts';
import type { ImageSettings } from '../../processes/images/image.ts';
import { fileEnvOf, type Service } from '../compose/service.ts';
import { nameOfWord } from '../compose/variables.ts';
import { attempt, fields, string, unique } from '../read/repository.ts';
import { isOwnPort } from '../read/variables/guess.ts';
import { isFolder, textOf } from './files.ts';
import type { ComposeProject } from './project.ts';

/** Undefined if the image is not at hand. */
export type FindImage = (reference: string, cwd: string) => ImageSettings | undefined;

export interface Container {
  readonly name: string;
  readonly service: Service;
  /** Empty if the file names none, and builds none. */
  readonly image: string;
  /** The name of the image that it is built on or pulled from, and then its own. Without tags. */
  readonly imageNames: readonly string[];
  readonly settings: ImageSettings | undefined;
  /** The build context, or else the project's folder. */
  readonly cwd: string;
  readonly env: Env;
  /** Its entry point and its command, as far as the file gives them. */
  readonly words: readonly string[];
  /** The names under which other containers reach it. */
  readonly hosts: readonly string[];
  /** Its TCP ports, those of the Compose file first. */
  readonly ports: readonly number[];
  readonly published: readonly { readonly inner: number; readonly outer: number }[];
  /** The hosts that its settings name, each with its port or 0. */
  readonly named: readonly { readonly host: string; readonly port: number }[];
  /** The services of `depends_on` and `links`. */
  readonly needs: readonly string[];
  readonly replicas: number;
}

const [mostOfRange, mostPorts, mostNamed] = [20, 100, 500];
const debuggerPorts = [5005, 9229];
export const isPort = (port: number): boolean => port >= 1 && port <= 65_535;

export function containerOf(project: ComposeProject, name: string, find: FindImage): Container {
  const service = withoutSecrets(project, project.services.get(name)!);
  const { build, healthcheck } = service;
  const cwd = build?.context && isFolder(build.context) ? build.context : project.folder;
  // Compose 2, and then Compose 1 and podman-compose.
  const built = ['-', '_'].map((sign) => `${project.name}${sign}${name}`.toLowerCase());
  const candidates = service.image ? [service.image.replace(/:$/, '')] : build ? built : [];
  const image = candidates.find((one) => find(one, cwd)) ?? candidates[0] ?? '';
  const settings = image ? find(image, cwd) : undefined;
  const dockerfile = build && dockerfileOf(service, cwd);
  const env = environmentOf(project, service);
  const words = [...(service.entrypoint ?? []), ...(service.command ?? [])];
  const tcp = [...(service.ports ?? []), ...(service.expose ?? [])]
    .filter(({ protocol }) => (protocol ?? 'tcp') === 'tcp')
    .flatMap(({ target, published }) =>
      rangeOf(target).map((inner, at) => ({ inner, outer: rangeOf(published ?? '')[at] ?? 0 })),
    );
  const checked = /(?:localhost|127\.0\.0\.1)[: ](\d+)/.exec(healthcheck?.test?.join(' ') ?? '');
  const ports = [
    ...tcp.map(({ inner }) => inner),
    ...(settings?.ports ?? dockerfile?.ports.filter((one) => !one.endsWith('udp')) ?? []),
    ...Object.entries(env).flatMap(([key, value]) => (isOwnPort(key) ? value : [])),
    checked?.[1],
  ].map((one) => Number.parseInt(`${one}`, 10));
  return {
    name,
    service,
    image,
    imageNames: [build ? (dockerfile?.base ?? '') : image, service.image ?? ''].map((one) =>
      one.replace(/[:@][^/]*$/, ''),
    ),
    settings,
    cwd,
    env,
    words,
    hosts: hostsOf(project, name),
    ports: unique(ports)
      .filter((one) => isPort(one) && !debuggerPorts.includes(one))
      .slice(0, mostPorts),
    published: tcp.filter(({ outer }) => isPort(outer)),
    named: namedIn([...words, ...(healthcheck?.test ?? [])], env),
    needs: unique([
      ...Object.keys(service.depends_on ?? {}),
      ...(service.links ?? []).map((one) => one.split(':')[0]!),
    ]),
    replicas: Number(service.deploy?.replicas ?? service.scale ?? 1),
  };
}

function dockerfileOf(
  { build, dockerfile }: Service,
  cwd: string,
): { base: string; ports: string[] } | undefined {
  const path = resolve(cwd, build?.dockerfile || string(dockerfile) || 'Dockerfile');
  const args = Object.entries(fields(build?.args)).map(([key, value]) => [key, string(value)]);
  return attempt(() =>
    readDockerfile(build?.dockerfile_inline ?? textOf(path), {
      args: Object.fromEntries(args),
      target: build?.target ?? '',
    }),
  );
}

function withoutSecrets({ variables }: ComposeProject, service: Service): Service {
  const hide = (words: readonly string[]): string[] =>
    words.map((word, at) => variables.hideKnown(nameOfWord(words, at), word));
  const { command, entrypoint, healthcheck } = service;
  return {
    ...service,
    ...(command && { command: hide(command) }),
    ...(entrypoint && { entrypoint: hide(entrypoint) }),
    ...(healthcheck?.test && { healthcheck: { ...healthcheck, test: hide(healthcheck.test) } }),
  };
}

function environmentOf({ variables }: ComposeProject, service: Service): Env {
  const own = Object.entries(service.environment ?? {}).flatMap(([key, value]) =>
    value === null ? [] : [[key, variables.hideKnown(key, value)]],
  );
  return { ...variables.hideAll(fileEnvOf(service)), ...Object.fromEntries(own) };
}

function hostsOf({ services }: ComposeProject, name: string): string[] {
  const { hostname, container_name: containerName, networks = {} } = services.get(name)!;
  const linked = [...services.values()]
    .flatMap(({ links }) => links ?? [])
    .flatMap((link) => (link.startsWith(`${name}:`) ? link.slice(name.length + 1) : []));
  const aliases = Object.values(networks).flatMap((one) => [
    ...(one?.aliases ?? []),
    one?.ipv4_address,
  ]);
  const all = [name, hostname, containerName, ...aliases, ...linked];
  return unique(all.flatMap((one) => (one ? one.toLowerCase() : [])));
}

function rangeOf(text: string): number[] {
  const [first = 0, last = first] = text.split('-').map(Number);
  return Array.from({ length: Math.min(last - first + 1, mostOfRange) }, (_, at) => first + at);
}

/** Finds `host:port`, URLs, and pairs such as `DB_HOST` and `DB_PORT`. */
function namedIn(words: readonly string[], env: Env): Container['named'] {
  const text = [...words.map((one) => interpolate(one, env)), ...Object.values(env)].join('\n');
  const found = [
    ...text.matchAll(/(?<![\w.-])([\w.-]{1,253}):(\d{2,5})(?![\w@])/g),
    ...text.matchAll(/(?<=:\/\/|@)([\w.-]{1,253})(?![\w.:@-])/g),
  ].map(({ 1: host, 2: port, index }) => ({
    host: host!,
    port: Number(port ?? (text.endsWith('http://', index) ? 80 : 0)),
  }));
  const paired = Object.entries(env)
    .filter(([key]) => /HOST(NAME)?$/.test(key))
    .map(([key, host]) => ({ host, port: Number(env[key.replace(/HOST(NAME)?$/, 'PORT')]) || 0 }));
  const all = [...found, ...paired].map(({ host, port }) => ({ host: host.toLowerCase(), port }));
  return [...new Map(all.map((one) => [`${one.host}:${one.port}`, one])).values()].slice(
    0,
    mostNamed,
  );
}

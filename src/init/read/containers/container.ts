/** A compose service together with its Dockerfile. */

import * as shlex from 'shlex';
import { resolve } from '../../../base/paths.ts';
import { type Image, readDockerfile } from '../../../formats/dockerfile.ts';
import type { Env } from '../../../formats/shell.ts';
import { fileEnvOf, type Service } from '../../compose/service.ts';
import { type Repository, unique } from '../repository.ts';

export interface Container extends Pick<Image, 'runs' | 'copiedFromStages'> {
  readonly name: string;
  /** The folder of its compose file. */
  readonly folder: string;
  /** Without the tag. For a built image, the one that it is built on. */
  readonly image: string;
  readonly context: string | null;
  readonly dockerfile: string | null;
  /** The entry point and the command, as shell text. */
  readonly command: string;
  readonly workdir: string;
  /** `env` overrides `envFiles`, which override `imageEnv`. */
  readonly env: Env;
  readonly envFiles: readonly string[];
  /** What Compose reads in `envFiles`. */
  readonly fileEnv: Env;
  readonly imageEnv: Env;
  readonly hosts: readonly string[];
  readonly ports: readonly { readonly inner: number; readonly published: number }[];
  /** Bind mounts and copied files, from an absolute path in the project. */
  readonly mounts: Image['copies'];
  readonly dependsOn: readonly string[];
  readonly replicas: number | null;
}

export function containerOf(
  repository: Repository,
  name: string,
  folder: string,
  service: Service,
): Container {
  const { build, entrypoint, hostname, container_name: containerName } = service;
  const context = build ? resolve(folder, build.context ?? '') : null;
  const dockerfile = context && resolve(context, build?.dockerfile || 'Dockerfile');
  const text = build?.dockerfile_inline || repository.text(dockerfile ?? '');
  const args = repository.secrets.hideAll(withEmpty(build?.args));
  const image = readDockerfile(text, { args, target: build?.target ?? '' });
  const command = shellText(service.command) ?? (entrypoint ? '' : image.command);
  const aliases = Object.values(service.networks ?? {}).flatMap((one) => one?.aliases ?? []);
  const replicas = service.deploy?.replicas ?? service.scale;
  const exposed = image.ports.map((target) => ({ target }));
  return {
    name,
    folder,
    image: (image.base || (service.image ?? '')).replace(/[:@][^/]*$/, ''),
    context,
    dockerfile,
    command: `${shellText(entrypoint) ?? image.entrypoint} ${command}`.trim(),
    workdir: service.working_dir || image.workdir,
    env: withEmpty(service.environment),
    envFiles: (service.env_file ?? []).map(({ path }) => path),
    fileEnv: fileEnvOf(service),
    imageEnv: image.env,
    hosts: unique([name, hostname, containerName, ...aliases].flatMap((one) => one || [])),
    ports: [...(service.ports ?? []), ...(service.expose ?? []), ...exposed].flatMap(portOf),
    mounts: [
      ...Object.entries(service.volumes ?? {})
        .filter(([, { source }]) => /^[./]/.test(source ?? ''))
        .map(([to, { sourcePath }]) => ({ from: sourcePath, to })),
      ...image.copies.map(({ from, ...rest }) => ({
        from: resolve(context ?? folder, `./${from}`),
        ...rest,
      })),
    ],
    runs: image.runs,
    copiedFromStages: image.copiedFromStages,
    dependsOn: Object.keys(service.depends_on ?? {}),
    replicas: replicas === undefined ? null : Number(replicas),
  };
}

/** A variable that would come from the shell is empty. */
const withEmpty = (env?: Record<string, string | null> | null): Env =>
  Object.fromEntries(Object.entries(env ?? {}).map(([name, value]) => [name, value ?? '']));

/** Operators stay, because an entry point may pass the command to a shell. */
const shellText = (words?: readonly string[]): string | undefined =>
  words?.map((word) => (/^(&&?|\|\|?|;)$/.test(word) ? word : shlex.quote(word))).join(' ');

const debuggerPort = 9229;

/** `published` is 0 for a port that only other containers reach. */
function portOf(port: { target: string; published?: unknown }): Container['ports'] {
  const [inner = 0, published = 0] = [port.target, port.published].map(
    (part) => Number.parseInt(String(part), 10) || 0,
  );
  return inner > 0 && inner !== debuggerPort ? [{ inner, published }] : [];
}

/** The `host:port` pairs that lead to the given inner ports. */
export function addressesOf({ hosts, ports }: Container, inner: readonly number[]): string[] {
  return unique([
    ...hosts.flatMap((host) => inner.map((port) => `${host}:${port}`)),
    ...ports
      .filter((one) => one.published > 0 && inner.includes(one.inner))
      .map((one) => `localhost:${one.published}`),
  ]);
}

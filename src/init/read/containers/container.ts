/** A compose service together with its Dockerfile. */
import { resolve } from '../../../base/paths.ts';
import { type Image, readDockerfile } from '../../../formats/dockerfile.ts';
import { type Env, quoted } from '../../../formats/shell.ts';
import {
  type Fields,
  fields,
  isFields,
  list,
  type Repository,
  string,
  unique,
} from '../repository.ts';
import { parseComposeEnv } from '../variables/env-file.ts';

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

/** `service` is in the form that compose.ts gives it. */
export function containerOf(
  repository: Repository,
  name: string,
  folder: string,
  service: Fields,
): Container {
  const build = fields(service.build);
  const context = service.build ? string(build.context) || folder : null;
  const dockerfile = context && resolve(context, string(build.dockerfile) || 'Dockerfile');
  const text = string(build.dockerfile_inline) || repository.text(dockerfile ?? '');
  const hide = (env: Env): Env => repository.secrets.hideAll(env);
  const args = hide(fields(build.args) as Env);
  const image = readDockerfile(text, { args, target: string(build.target) });
  const envFiles = list(service.env_file).map(string);
  const envText = envFiles.map((file) => repository.text(file)).join('\n');
  const shell = (value: unknown): string =>
    Array.isArray(value) ? quoted(value.map(string)) : string(value);
  const command = service.command ?? (service.entrypoint ? '' : image.command);
  const aliases = Object.values(fields(service.networks)).flatMap((one) =>
    list(fields(one).aliases),
  );
  const replicas = string(fields(service.deploy).replicas ?? service.scale);
  return {
    name,
    folder,
    image: (image.base || string(service.image)).replace(/[:@][^/]*$/, ''),
    context,
    dockerfile,
    command: `${shell(service.entrypoint ?? image.entrypoint)} ${shell(command)}`.trim(),
    workdir: string(service.working_dir) || image.workdir,
    env: fields(service.environment) as Env,
    envFiles,
    fileEnv: parseComposeEnv(envText, service.interpolation as Env | undefined, hide),
    imageEnv: image.env,
    hosts: unique([name, service.hostname, service.container_name, ...aliases].map(string)).filter(
      Boolean,
    ),
    ports: [...list(service.ports), ...list(service.expose), ...image.ports].flatMap(portOf),
    mounts: [
      ...(list(service.volumes) as Image['copies']),
      ...image.copies.map(({ from, ...rest }) => ({
        from: resolve(context ?? folder, `./${from}`),
        ...rest,
      })),
    ],
    runs: image.runs,
    copiedFromStages: image.copiedFromStages,
    dependsOn: list(service.depends_on).map(string),
    replicas: /^\d+$/.test(replicas) ? Number(replicas) : null,
  };
}

const debuggerPort = 9229;

/** `published` is 0 for a port that only other containers reach. */
function portOf(port: unknown): Container['ports'] {
  const parts = isFields(port) ? [port.target, port.published] : string(port).split(':').reverse();
  const [inner = 0, published = 0] = parts.map((part) => Number.parseInt(string(part), 10) || 0);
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

/** The files of the host that a machine sees: bind mounts, secrets and configs. */

import { statSync } from 'node:fs';
import { posix } from 'node:path';
import type { Service } from '../compose/service.ts';
import { attempt, fields, isInside, string } from '../read/repository.ts';
import type { Container } from './container.ts';
import type { Drafting } from './drafting.ts';
import { isFolder } from './files.ts';

import { databaseOf } from './kinds.ts';

type Volume = NonNullable<Service['volumes']>[string];

const dataFolder = /\/data(\/db|\/configdb)?$|^\/var\/lib\/|^\/bitnami(\/[^/]+)?$/;
const withoutData = "A server starts without the host's data.";
const ownPaths = /^\/((proc|sys|dev|ordeal)(\/|$)|$)/;

/** By path on the machine, the absolute path on the host. */
export function mountsOf(drafting: Drafting, container: Container): Map<string, string> {
  const { project, notes } = drafting;
  const { name, service } = container;
  const mounts = new Map<string, string>();
  const add = (key: string, target: string, source: string, refusal?: string): void => {
    const reason = refusal ?? whyNotMounted(target, source);
    if (reason === undefined) mounts.set(target, source);
    else notes.unused(name, `${key}.${target}`, reason);
  };
  for (const [target, volume] of Object.entries(service.volumes ?? {})) {
    if (volume.type === 'bind')
      add('volumes', target, volume.sourcePath, whyNotBound(drafting, container, target, volume));
    else if (volume.type === 'image') add('volumes', target, '', 'Ordeal mounts no image.');
    else if (volume.type !== 'volume' || ownPaths.test(target))
      notes.unused(name, `volumes.${target}`, "A machine's files last through its restarts.");
    const users = [...drafting.roles.keys()].filter((other) =>
      Object.values(other.service.volumes ?? {}).some((one) => isShared(one, volume)),
    );
    if (users.length > 1 && (volume.type !== 'bind' || mounts.has(target)))
      notes.todo(
        `Machines cannot share a volume. Each of these has its own "${volume.source}": ${users.map((one) => one.name).join(', ')}.`,
      );
  }
  for (const key of ['secrets', 'configs'] as const)
    for (const [target, { source }] of Object.entries(service[key] ?? {})) {
      const file = string(fields(fields(project.rest[key])[source]).file);
      const refusal = 'Only a file can be mounted: save the content, and add it to mounts.';
      add(key, target, file, file === '' ? refusal : undefined);
    }
  return mounts;
}

/** The folders that an engine would create for the volumes that are not mounted. */
export const emptyFoldersOf = (drafting: Drafting, container: Container): string[] =>
  Object.entries(container.service.volumes ?? {})
    .filter(
      ([target, one]) =>
        one.type !== 'bind' || whyNotBound(drafting, container, target, one) === withoutData,
    )
    .map(([target]) => target)
    .filter((target) => !ownPaths.test(target));

const isWritable = (volume: Volume): boolean => !/^true$/i.test(volume.read_only ?? '');

const isShared = (one: Volume, other: Volume): boolean =>
  Boolean(one.source) &&
  one.type === other.type &&
  (one.type === 'bind'
    ? one.sourcePath === other.sourcePath && isWritable(other) && isFolder(one.sourcePath)
    : one.source === other.source);

function whyNotMounted(target: string, source: string): string | undefined {
  if (ownPaths.test(target)) return 'Ordeal provides this path.';
  const found = attempt(() => statSync(source));
  if (found === undefined) return 'The source does not exist: create it, and run init again.';
  return found.isFile() || found.isDirectory() ? undefined : 'A socket or a device is not mounted.';
}

function whyNotBound(
  { roles, repository }: Drafting,
  container: Container,
  target: string,
  volume: Volume,
): string | undefined {
  const { env, service } = container;
  const { source, sourcePath } = volume;
  if (/(docker|podman|containerd)\.sock$/.test(`${source}`))
    return "The container engine's socket is never mounted.";
  if (/^([/~]|[A-Z]:)/.test(source ?? '') && !isInside(sourcePath, repository))
    return 'The source is outside the project.';
  const named = Object.keys(env).flatMap((key) => (/DATA(_?DIR)?$/.test(key) ? env[key]! : []));
  const isData = dataFolder.test(target) || named.some((one) => isInside(one, target));
  const isFile = !isFolder(sourcePath) && posix.extname(target) !== '';
  const isOwner =
    databaseOf(container) || (roles.get(container) === 'server' && isWritable(volume));
  if (isOwner && isData && !isFile) return withoutData;
  const hidesVolume = Object.entries(service.volumes ?? {}).some(
    ([inner, { type }]) => type === 'volume' && isInside(inner, target),
  );
  // Such as `.:/app` with `/app/node_modules`.
  return hidesVolume && service.build && isInside(sourcePath, container.cwd)
    ? "It would hide the image's files in a volume below it, so the image's copy runs."
    : undefined;
}

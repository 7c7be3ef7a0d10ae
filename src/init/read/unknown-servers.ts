/** Drafts a real server for each container that listens and that Ordeal does not know. */

import { basename } from '../../base/paths.ts';
import { commandsIn } from '../../formats/shell.ts';
import { findProgram } from '../../processes/launch.ts';
import type { Container } from './containers/container.ts';
import type { Program } from './programs/programs.ts';
import type { UnknownServer } from './project.ts';
import type { Repository } from './repository.ts';

/** Tools for people, and what only the brokers need. */
const tools = /zookeeper|[-_]ui$|console|kafdrop|akhq|admin|express$|grafana|prometheus|kibana/;

/** `containers` are those that are neither a program nor a known server. */
export function unknownServersOf(
  { secrets }: Repository,
  containers: readonly Container[],
  programs: readonly Program[],
): UnknownServer[] {
  const settings = programs
    .flatMap(({ container, code }) => [
      JSON.stringify([container?.env, container?.fileEnv]),
      code.text,
    ])
    .join('\n');
  const named = Array.from(
    settings.matchAll(/(?<![\w.-])([\w.-]{1,253}):(\d{2,5})\b/g),
    ([, host, port]) => ({ host: host!, port: Number(port) }),
  );
  return containers.flatMap(({ name, image, context, command, env, hosts, ports }) => {
    const used =
      named.find(({ host }) => hosts.includes(host))?.port ??
      ports.find(({ published }) => named.some(({ port }) => port === published))?.inner;
    if (
      context !== null ||
      (used === undefined && ports.length === 0) ||
      (used === undefined && tools.test(image))
    )
      return [];
    const words = (commandsIn(command)[0] ?? []).map((word, at, all) =>
      secrets.hide(/^--?([\w-]+)$/.exec(all[at - 1] ?? '')?.[1] ?? '', word),
    );
    const isWhole = words[0]?.includes('/') || words[0]?.startsWith(basename(image).split('-')[0]!);
    const whole = isWhole ? words : [basename(image), ...words];
    const isInstalled = findProgram(whole[0]!, '/') !== undefined;
    return {
      name,
      image,
      command: whole,
      isInstalled,
      variables: Object.keys(env),
      port: used ?? ports[0]!.inner,
    };
  });
}

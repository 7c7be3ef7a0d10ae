/** The topics that a container creates, by its variables, its command and its mounted scripts. */

import { readdirSync } from 'node:fs';
import * as shlex from 'shlex';
import { join } from '../../base/paths.ts';
import { commandsIn, type Env, interpolate } from '../../formats/shell.ts';
import { topicNameProblem } from '../../kafka/controller/topics/topic-names.ts';
import { attempt } from '../read/repository.ts';
import type { Container } from './container.ts';
import { isFolder, textOf } from './files.ts';

export interface Topic {
  readonly name: string;
  readonly partitions: number | undefined;
  readonly configs: Env;
}

export interface Created {
  readonly topics: Topic[];
  /** False if the name of a topic could not be read. */
  isComplete: boolean;
}

const mostCommands = 10_000;
const mostDepth = 3;

export function createdBy(container: Container): Created {
  const { env, service } = container;
  // The entry point of Redpanda's image runs rpk.
  const words = container.words[0] === 'topic' ? ['rpk', ...container.words] : container.words;
  const created: Created = { topics: [], isComplete: true };
  let left = mostCommands;
  const add = (name: string, partitions: string | undefined, configs: readonly string[]): void => {
    if (topicNameProblem(name) !== null) created.isComplete = false;
    else
      created.topics.push({
        name,
        partitions: Number(partitions) >= 1 ? Number.parseInt(partitions!, 10) : undefined,
        configs: Object.fromEntries(configs.map((one) => one.split(/=(.*)/s))),
      });
  };
  const run = (commands: readonly string[][], known: Env, depth: number): void => {
    for (let at = 0; at < commands.length && left-- > 0; at++) {
      const command = commands[at]!.map((word) => interpolate(word, known, () => '$'));
      left -= command.join().length / 100;
      const [first, variable = '', , ...values] = command.filter((word) => word !== 'do');
      const assigned = /^(?:export )?(\w+)=(.*)/s.exec(command.length < 3 ? command.join(' ') : '');
      const creation = creationIn(command);
      if (assigned) known[assigned[1]!] = assigned[2]!;
      else if (first === 'for') {
        const end = commands.findIndex(([word], index) => index > at && word === 'done');
        left -= commands.length / 100;
        const body = commands.slice(at + 1, Math.max(at, end));
        for (const value of values.flatMap((one) => one.match(/\S+/g) ?? []))
          if (depth < mostDepth && left-- > 0)
            run(body, { ...known, [variable]: value }, depth + 1);
        at = Math.max(at, end);
      } else if (creation)
        for (const name of creation.names) add(name, creation.partitions, creation.configs);
      else if (depth < mostDepth)
        for (const script of commands[at]!.filter((word) => /\s/.test(word)))
          run(commandsIn(script), known, depth + 1);
    }
  };
  for (const text of [
    shlex.join(words),
    shlex.join(service.healthcheck?.test ?? []),
    ...scriptsOf(container),
  ])
    run(commandsIn(text.replace(/\n(?=\s*--)/g, ' ')), { ...env }, 0);
  const listed = env.KAFKA_CREATE_TOPICS?.split(env.KAFKA_CREATE_TOPICS_SEPARATOR || ',') ?? [];
  for (const entry of listed.filter((one) => one.trim() !== '')) {
    const [name, partitions, , policy] = entry.trim().split(':');
    add(name!, partitions, policy ? [`cleanup.policy=${policy}`] : []);
  }
  if (left <= 0) created.isComplete = false;
  return created;
}

/** Reads a call of `kafka-topics --create` or `rpk topic create`. */
function creationIn(
  command: readonly string[],
): { names: string[]; partitions: string | undefined; configs: string[] } | undefined {
  const words = command.flatMap(
    (word) => /^(--[\w-]+)=(.*)|^(-[prc])=?(.+)/s.exec(word)?.slice(1).filter(Boolean) ?? word,
  );
  const after = (option: RegExp): string[] =>
    words.filter((_, at) => option.test(words[at - 1] ?? ''));
  const settings = {
    partitions: after(/^(--partitions|-p)$/)[0],
    configs: after(/^(--config|--topic-config|-c)$/).filter((one) => one.includes('=')),
  };
  if (words.some((word) => /kafka-topics(\.sh)?$/.test(word)) && words.includes('--create'))
    return { ...settings, names: after(/^--topic$/) };
  const start = words.findIndex((word, at) => word === 'create' && words[at - 1] === 'topic');
  if (start < 0 || !words.some((word) => /(^|\/)rpk$/.test(word))) return undefined;
  const isName = (word: string, at: number): boolean =>
    at > start && !word.startsWith('-') && !/^-(?!-if-not-exists|v$)/.test(words[at - 1]!);
  return { ...settings, names: words.filter(isName) };
}

/** The mounted shell scripts that its command names, or that its image runs at the first start. */
function scriptsOf({ service, words }: Container): string[] {
  const command = words.join(' ');
  return Object.entries(service.volumes ?? {})
    .filter(([, { type }]) => type === 'bind')
    .flatMap(([target, { sourcePath }]) =>
      isFolder(sourcePath)
        ? (attempt(() => readdirSync(sourcePath)) ?? []).map((name) => [
            join(target, name),
            join(sourcePath, name),
          ])
        : [[target, sourcePath]],
    )
    .filter(([inside]) => inside!.endsWith('.sh'))
    .filter(
      ([inside]) => inside!.includes('initdb.d/') || command.includes(inside!.replace(/.*\//, '')),
    )
    .flatMap(([, path]) => attempt(() => textOf(path!)) ?? []);
}

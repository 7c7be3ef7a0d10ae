/** What the settings of containers say about each other, and about their programs. */

import { interpolate } from '../../formats/shell.ts';
import { wordsIn } from '../compose/service.ts';
import { unique } from '../read/repository.ts';
import { type Container, isPort } from './container.ts';

/** The ports at which the settings of `others` expect a container. */
export const portsNamedBy = (others: readonly Container[], { hosts }: Container): number[] =>
  unique(
    others
      .flatMap(({ named }) => named)
      .flatMap(({ host, port }) => (hosts.includes(host) && isPort(port) ? port : [])),
  );

export const uses = (user: Container, other: Container): boolean =>
  user !== other &&
  (user.needs.includes(other.name) || user.named.some(({ host }) => other.hosts.includes(host)));

/** The word after `--name`, `-c name=` or the like, in the command or in a variable of options. */
export function optionOf({ words, env }: Container, name: string): string | undefined {
  const options = Object.keys(env).filter((key) => /_(ARGS|FLAGS)$/.test(key));
  const lines = [...words, ...options.map((key) => env[key]!)];
  const isShell = /(^|\/)(ba|a)?sh$/.test(words[0] ?? '');
  const all = lines.flatMap((one, at) => {
    if (at < words.length && !isShell && !/^-\S+ /.test(one)) return one;
    return wordsIn(isShell ? interpolate(one, env) : one);
  });
  const plain = (word: string): string => word.replace(/^--/, '').replaceAll('_', '-');
  const at = all.findLastIndex((word) => plain(word.split('=')[0]!) === plain(name));
  return at < 0 ? undefined : (/=(.*)/s.exec(all[at]!)?.[1] ?? all[at + 1]);
}

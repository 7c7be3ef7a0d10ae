/** Finds the paths in a command line, and rewrites those of Windows for the container. */

import { win32 } from 'node:path';
import type { Command } from 'commander';
import { pathInContainer } from '../../processes/container/host.ts';

/** The placeholders of the options whose value is a path, or can be one. */
const takesPath = /[<[](file|path|dir|directory|release)\b|=file/;

/** As they were typed. A scenario's name or a version also counts, as a relative path. */
export function pathsIn(command: Command): string[] {
  const values = command.options
    .filter(({ flags }) => takesPath.test(flags))
    .flatMap((option) =>
      [command.getOptionValue(option.attributeName())]
        .flat()
        .filter((value) => typeof value === 'string')
        .flatMap((value) => {
          if (option.flags.includes('=file')) return /=([^#]*)/.exec(value)?.[1] ?? [];
          // FROM:TO, where either may begin with a drive.
          return option.long === '--kafka' ? value.split(/(?<!(?:^|:)[a-z]):/i) : value;
        }),
    );
  return [...command.args, ...values].filter((path) => path !== '' && path !== '-');
}

/** A path becomes relative if it is on the drive of `cwd`. */
export function withoutWindowsPaths(
  words: readonly string[],
  paths: readonly string[],
  cwd: string,
): string[] {
  const changed = paths.filter((path) => /[\\:]/.test(path) || win32.isAbsolute(path));
  const rewrite = (word: string, path: string): string => {
    const near = pathInContainer(win32.relative(cwd, win32.resolve(cwd, path)), true);
    const inside = /^(\/|\.\.\/)/.test(near) ? near : `./${near}`;
    const literal = path.replace(/\W/g, '\\$&');
    return word.replace(new RegExp(`(?<=^|[=:])${literal}(?=$|[:#])`), () => inside);
  };
  return words.map((word) => changed.reduce(rewrite, word));
}

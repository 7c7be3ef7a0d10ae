/** What the declarations of commands share. */

import { InvalidArgumentError, Option } from 'commander';

export type Done = (code: number) => void;

/** An option that may be given once: of two values one would go unheard. */
export function single(flags: string, description: string): Option {
  let isGiven = false;
  return new Option(flags, description).argParser((value: string) => {
    if (isGiven) throw new InvalidArgumentError('This option can be given only once.');
    isGiven = true;
    return value;
  });
}

export function collect(value: string, previous: string[] | undefined): string[] {
  return [...(previous ?? []), value];
}

/** What differs between the two users of the Compose loader: `init` and `init --images`. */

import type { Secrets } from '../read/variables/secrets.ts';

/**
 * `place` is a path, optionally with `:line`. `problem` has the cause and its remedy, and no value.
 * If the function returns, the loader leaves out the part with the problem, and goes on.
 */
type OnProblem = (place: string, problem: string) => void;

export interface Caller {
  /** Numbers the placeholders of secrets. */
  readonly secrets: Secrets;
  /** The text of a file, with `\n` for line ends. */
  text(file: string): string;
  /** Whether the secrets that this Compose file states itself get placeholders too. */
  isPrivate(file: string): boolean;
  /** Whether `${NAME}` treats a variable with this value as unset. */
  isUnset(value: string): boolean;
  /** A file of variables does not exist. The loader reads `example` in its place. */
  onMissing(file: string, example: string | undefined): void;
  /** A whole file cannot be used. */
  readonly onUnreadable: OnProblem;
  /** A key or a value cannot be used. */
  readonly onInvalid: OnProblem;
}

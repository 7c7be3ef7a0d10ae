/** What differs between the two users of the Compose loader: `init` and `init --images`. */

import type { Secrets } from '../read/variables/secrets.ts';

/**
 * `place` is a path, optionally with `:line`. `problem` states the cause and its remedy, and quotes
 * no value. If the function does not throw, the loader skips the bad part and continues.
 */
type OnProblem = (place: string, problem: string) => void;

export interface Caller {
  /** Numbers the placeholders of secrets. */
  readonly secrets: Secrets;
  /** The text of a file, with `\n` for line ends. */
  text(file: string): string;
  /** Whether secrets that are written directly in this Compose file also get placeholders. */
  isPrivate(file: string): boolean;
  /** Whether `${NAME}` treats a variable with this value as unset. */
  isUnset(value: string): boolean;
  /** Called for a missing env file. The loader reads `example` in its place, if there is one. */
  onMissing(file: string, example: string | undefined): void;
  /** A whole file cannot be used. */
  readonly onUnreadable: OnProblem;
  /** A key or a value cannot be used. */
  readonly onInvalid: OnProblem;
}

/** What differs between the two users of the Compose loader: `init` and `init --images`. */

import type { Secrets } from '../read/variables/secrets.ts';

/**
 * A callback for a problem in a Compose or env file. `place` is a path, optionally with `:line`.
 * `problem` states the cause and its remedy, and quotes no value. If the callback does not throw,
 * the loader skips the bad part and continues.
 */
type OnProblem = (place: string, problem: string) => void;

export interface Caller {
  /** Assigns the numbered placeholders that replace secrets. */
  readonly secrets: Secrets;
  /** The text of a file, with `\n` for line ends. */
  text(file: string): string;
  /** Whether to replace the secrets written in this Compose file too, as in env files. */
  isPrivate(file: string): boolean;
  /** Whether `${NAME}` treats a variable with this value as unset. */
  isUnset(value: string): boolean;
  /** Called for a missing env file. The loader reads `example` in its place, if there is one. */
  onMissing(file: string, example: string | undefined): void;
  /** Called when a whole file cannot be used, such as after a YAML syntax error. */
  readonly onUnreadable: OnProblem;
  /** Called when a key or a value in a file is invalid. */
  readonly onInvalid: OnProblem;
}

/**
 * The variables of a Compose project. The shell's environment is never read. A secret from an env
 * file becomes a placeholder. Copies of that secret in the Compose file get the same placeholder,
 * so that a login still works.
 */

import { type Env, interpolate, maxValueLength } from '../../formats/shell.ts';
import { parseComposeEnv } from '../read/variables/env-file.ts';
import { Secrets } from '../read/variables/secrets.ts';
import type { Caller } from './caller.ts';

/**
 * The variables that `${NAME}` can refer to, in two versions: `real` has the actual values, and
 * `hidden` has placeholders in place of secrets.
 */
export interface Scope {
  readonly real: Env;
  readonly hidden: Env;
}

/** The most lines in an env file. Each can refer to all lines above it, so parsing is quadratic. */
const mostLines = 2_000;
const mostCharacters = 1_048_576;

class KnownSecrets extends Secrets {
  readonly placeholders = new Map<string, string>();
  /**
   * Values that are never replaced by a placeholder, even if their variable looks like a secret.
   */
  readonly exempt = new Set<string>();
  learns = true;
  readonly #numbering: Secrets;

  constructor(numbering: Secrets) {
    super();
    this.#numbering = numbering;
  }

  override placeholder(secret: string): string {
    if (this.exempt.has(secret)) return secret;
    if (this.learns) this.placeholders.set(secret, this.#numbering.placeholder(secret));
    return this.placeholders.get(secret) ?? secret;
  }
}

export class Variables {
  /** The variables that a `${NAME}` referred to, but that had neither a value nor a default. */
  readonly unset = new Set<string>();
  readonly #caller: Caller;
  readonly #secrets: KnownSecrets;
  readonly #hidden = new Map<string, string>();

  constructor(caller: Caller) {
    this.#caller = caller;
    this.#secrets = new KnownSecrets(caller.secrets);
  }

  /** Replaces the secrets in `value` with placeholders, and remembers them for `hideKnown`. */
  hide(name: string, value: string): string {
    const key = `${name}=${value}`;
    this.#secrets.learns = true;
    if (!this.#hidden.has(key)) this.#hidden.set(key, this.#secrets.hide(name, value));
    return this.#hidden.get(key)!;
  }

  /**
   * Replaces with placeholders only the secrets that `hide` has seen before. Any other password
   * must stay as it is, because it may be built into a container image.
   */
  hideKnown(name: string, value: string): string {
    this.#secrets.learns = false;
    return this.#secrets.hide(name, value);
  }

  hasPlaceholder = (text: string): boolean =>
    [...this.#secrets.placeholders.values()].some((one) => text.includes(one));

  /**
   * Marks the values of `env` as not secret, so they never become placeholders, even in env files.
   * The user passed them explicitly for the scenario.
   */
  exempt(env: Env): void {
    for (const value of Object.values(env)) this.#secrets.exempt.add(value);
  }

  /**
   * Reads an env file, and returns its variables in three versions. `real` has the actual values.
   * `hidden` has placeholders for all secrets. `written` keeps the secrets written in this file,
   * and has placeholders only for those that it references through `${NAME}`.
   */
  read(file: string, outer: Scope): Scope & { readonly written: Env } {
    const rejected = (problem: string) => {
      this.#caller.onInvalid(file, problem);
      return { real: {}, hidden: {}, written: {} };
    };
    const text = this.#caller.text(file);
    if ((text.match(/^[ \t]*[^#\s]/gm) ?? []).length > mostLines)
      return rejected(`it has more than ${mostLines} lines: remove the unused variables`);
    const real = parseComposeEnv(text, outer.real);
    const sizes = Object.values(real).map(({ length }) => length);
    if (
      Math.max(...sizes) >= maxValueLength ||
      sizes.reduce((sum, one) => sum + one, 0) > mostCharacters
    )
      return rejected('a value has 64 KiB or more, or all have 1 MiB: move them to mounted files');
    const written = parseComposeEnv(text, outer.hidden, this.hideAll);
    return { real, hidden: this.hideAll(written), written };
  }

  /** Replaces each `${NAME}` in `text`, which is the value of `key` in `file`. */
  fill(text: string, env: Env, file: string, key: string): string {
    if (interpolate(text.replaceAll('$$', ''), {}).includes('${'))
      this.#caller.onInvalid(
        file,
        `${key}: a \${…} is malformed: correct it, or write $$ for a dollar sign`,
      );
    const filled = interpolate(text, env, (name) => {
      this.unset.add(name);
      return '';
    });
    if (filled.length >= maxValueLength)
      this.#caller.onInvalid(
        file,
        `${key}: the value has 64 KiB or more: move it to a mounted file`,
      );
    return filled;
  }

  readonly hideAll = (env: Env): Env =>
    Object.fromEntries(Object.entries(env).map(([name, value]) => [name, this.hide(name, value)]));
}

/**
 * Returns `PASSWORD` if the command argument `words[at]` follows a flag such as `--password`, else
 * ''. Secrets are recognized by variable name, so this stands in for the argument's name.
 */
export const nameOfWord = (words: readonly string[], at: number): string =>
  /^--[\w-]*pass\w*$/.test(words[at - 1] ?? '') ? 'PASSWORD' : '';

export const plainScope = (env: Env): Scope => ({ real: env, hidden: env });

/** Merges two sets of variables. `over` wins if both have a name. */
export const joined = (base: Scope, over: Scope): Scope => ({
  real: { ...base.real, ...over.real },
  hidden: { ...base.hidden, ...over.hidden },
});

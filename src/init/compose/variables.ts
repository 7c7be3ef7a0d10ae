/**
 * The variables of a Compose project. The shell's environment is never read. A secret from an env
 * file becomes a placeholder. Copies of that secret in the Compose file get the same placeholder,
 * so that a login still works.
 */

import { type Env, interpolate, maxValueLength } from '../../formats/shell.ts';
import { parseComposeEnv } from '../read/variables/env-file.ts';
import { Secrets } from '../read/variables/secrets.ts';
import type { Caller } from './caller.ts';

/** The values of `${NAME}`. `real` has the secrets, and `hidden` has placeholders for them. */
export interface Scope {
  readonly real: Env;
  readonly hidden: Env;
}

/** Limited because each line can refer to all lines above it, so the work is quadratic. */
const mostLines = 2_000;
const mostCharacters = 1_048_576;

class KnownSecrets extends Secrets {
  readonly placeholders = new Map<string, string>();
  /** Values that are no secrets, whatever their name. */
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
  /** The names that have neither a value nor a default. */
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

  /** Replaces only secrets that `hide` has seen. Any other password may be built into an image. */
  hideKnown(name: string, value: string): string {
    this.#secrets.learns = false;
    return this.#secrets.hide(name, value);
  }

  hasPlaceholder = (text: string): boolean =>
    [...this.#secrets.placeholders.values()].some((one) => text.includes(one));

  /** Never hides these values, even in env files, because the user gave them for the scenario. */
  exempt(env: Env): void {
    for (const value of Object.values(env)) this.#secrets.exempt.add(value);
  }

  /**
   * Reads an env file. In `written`, the file's own secrets are unchanged, and secrets that it
   * references through `${NAME}` are placeholders.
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

/** The variable name to use when hiding `words[at]`: `PASSWORD` after a password flag, else ''. */
export const nameOfWord = (words: readonly string[], at: number): string =>
  /^--[\w-]*pass\w*$/.test(words[at - 1] ?? '') ? 'PASSWORD' : '';

export const plainScope = (env: Env): Scope => ({ real: env, hidden: env });

/** `over` takes precedence. */
export const joined = (base: Scope, over: Scope): Scope => ({
  real: { ...base.real, ...over.real },
  hidden: { ...base.hidden, ...over.hidden },
});

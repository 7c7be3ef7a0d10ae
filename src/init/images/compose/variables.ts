/**
 * The variables of a Compose project. The shell's are never read. A secret from a file of variables
 * becomes a placeholder, also where the Compose file repeats it, so that a login still works.
 */

import { type Env, interpolate, maxValueLength } from '../../../formats/shell.ts';
import { parseComposeEnv } from '../../read/variables/env-file.ts';
import { Secrets } from '../../read/variables/secrets.ts';
import { badFile, mostBytes, textOf } from './files.ts';

/** What `${NAME}` stands for, with and without secrets. */
export interface Scope {
  readonly real: Env;
  readonly hidden: Env;
}

/** Each line can refer to all lines above it, so the work grows with the square. */
const mostLines = 2_000;

class KnownSecrets extends Secrets {
  readonly placeholders = new Map<string, string>();
  /** Values that are no secrets, whatever their name. */
  readonly exempt = new Set<string>();
  learns = true;

  override placeholder(secret: string): string {
    if (this.exempt.has(secret)) return secret;
    if (this.learns) this.placeholders.set(secret, super.placeholder(secret));
    return this.placeholders.get(secret) ?? secret;
  }
}

export class Variables {
  /** The names that have neither a value nor a default. */
  readonly unset = new Set<string>();
  readonly #secrets = new KnownSecrets();
  readonly #hidden = new Map<string, string>();

  /** From now on, the secrets in `value` are known. */
  hide(name: string, value: string): string {
    const key = `${name}=${value}`;
    this.#secrets.learns = true;
    if (!this.#hidden.has(key)) this.#hidden.set(key, this.#secrets.hide(name, value));
    return this.#hidden.get(key)!;
  }

  /** Replaces only the known secrets. An image may have any other password built in. */
  hideKnown(name: string, value: string): string {
    this.#secrets.learns = false;
    return this.#secrets.hide(name, value);
  }

  hasPlaceholder = (text: string): boolean =>
    [...this.#secrets.placeholders.values()].some((one) => text.includes(one));

  /** The user has given these values for the scenario, so they stay, also in files. */
  exempt(env: Env): void {
    for (const value of Object.values(env)) this.#secrets.exempt.add(value);
  }

  /** The variables of a file. Throws a UsageError. */
  read(file: string, outer: Scope): Scope {
    const text = textOf(file);
    if ((text.match(/^[ \t]*[^#\s]/gm) ?? []).length > mostLines)
      throw badFile(file, `it has more than ${mostLines} lines: remove the unused variables`);
    const real = parseComposeEnv(text, outer.real);
    const sizes = Object.values(real).map(({ length }) => length);
    if (
      Math.max(...sizes) >= maxValueLength ||
      sizes.reduce((sum, one) => sum + one, 0) > mostBytes
    )
      throw badFile(
        file,
        'a value has 64 KiB or more, or all have 1 MiB: move them to mounted files',
      );
    return { real, hidden: this.#hideAll(parseComposeEnv(text, outer.hidden, this.#hideAll)) };
  }

  /** Throws a UsageError. */
  fill(text: string, env: Env, file: string, key: string): string {
    if (interpolate(text.replaceAll('$$', ''), {}).includes('${'))
      throw badFile(
        file,
        `${key}: a \${…} is malformed: correct it, or write $$ for a dollar sign`,
      );
    const filled = interpolate(text, env, (name) => {
      this.unset.add(name);
      return '';
    });
    if (filled.length >= maxValueLength)
      throw badFile(file, `${key}: the value has 64 KiB or more: move it to a mounted file`);
    return filled;
  }

  readonly #hideAll = (env: Env): Env =>
    Object.fromEntries(Object.entries(env).map(([name, value]) => [name, this.hide(name, value)]));
}

/** The name under which a word of a command is checked. */
export const nameOfWord = (words: readonly string[], at: number): string =>
  /^--[\w-]*pass\w*$/.test(words[at - 1] ?? '') ? 'PASSWORD' : '';

/** `over` takes precedence. */
export const joined = (base: Scope, over: Scope): Scope => ({
  real: { ...base.real, ...over.real },
  hidden: { ...base.hidden, ...over.hidden },
});

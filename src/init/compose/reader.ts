/**
 * Reads the services and top-level keys of one Compose file at a time, and substitutes `${NAME}`.
 */

import { resolve } from '../../base/paths.ts';
import { type ComposeFile, parseCompose } from '../../formats/compose.ts';
import type { Env } from '../../formats/shell.ts';
import { isFile } from '../../node-runtime/loader/package-files.ts';
import { type Fields, fields, isFields, string } from '../read/repository.ts';
import { envFileFor } from '../read/variables/env-file.ts';
import { mapLeaves } from '../template.ts';
import type { Caller } from './caller.ts';
import { checkedService, type Service } from './service.ts';
import { joined, nameOfWord, type Scope, Variables } from './variables.ts';

/**
 * The most parts (services, files) and characters that a whole project may expand to. `include`,
 * `extends` and variables can expand a small file enormously.
 */
const [mostParts, mostCharacters] = [1_000, 2_000_000];
/** The maximum number of values, and the maximum nesting depth, in one Compose service. */
const [mostValues, mostDepth] = [2_000, 20];

const isService = (value: unknown): boolean =>
  ['image', 'build', 'extends'].some((key) => key in fields(value));

interface EnvFile {
  readonly path: string;
  readonly isOptional: boolean;
}

type Parsed = ComposeFile & { readonly isPrivate: boolean };

export class Reader {
  readonly caller: Caller;
  readonly variables: Variables;
  /** By path, the Compose files that were read. */
  readonly parsed = new Map<string, Parsed>();
  #parts = 0;
  #characters = 0;

  constructor(caller: Caller) {
    this.caller = caller;
    this.variables = new Variables(caller);
  }

  parse(file: string): Parsed {
    if (this.parsed.has(file)) return this.parsed.get(file)!;
    const { caller } = this;
    const text = caller.text(file);
    const compose = parseCompose(text);
    const { error, repeated } = compose;
    const pasted = text.split('\n').findIndex((line) => /^[ \w-]*:?\u00a0/.test(line)) + 1;
    if (error && pasted > 0)
      caller.onUnreadable(`${file}:${pasted}`, 'replace its non-breaking space with a space');
    else if (error) caller.onUnreadable(`${file}:${error.line}`, error.problem);
    else if (repeated.length > 0)
      caller.onInvalid(`${file}:${repeated[0]}`, 'the key is there twice: remove one');
    if (!isFields(compose.data) || !isFields(compose.data.services ?? {}))
      caller.onInvalid(file, 'expected `services`, with a map of names: name a Compose file');
    const top = fields(compose.data);
    // Version 1 of the Compose format has no `services` key: services are at the top level.
    const isOld = !('services' in top || 'include' in top) && Object.values(top).some(isService);
    const data = isOld ? { services: top } : top;
    const parsed = { ...compose, data, isPrivate: caller.isPrivate(file) };
    this.parsed.set(file, parsed);
    return parsed;
  }

  /** Returns the variables of the env files and of `outer`. `outer` takes precedence. */
  scopeOf(files: readonly EnvFile[], outer: Scope): Scope {
    const { real, hidden } = this.#read(files, outer).scope;
    const onlySet = (env: Env): Env =>
      Object.fromEntries(Object.entries(env).filter(([name]) => !this.caller.isUnset(real[name]!)));
    return joined({ real: onlySet(real), hidden: onlySet(hidden) }, outer);
  }

  /** Returns the file's top-level keys except `services`. The values of `x-` keys become null. */
  topLevel(file: string, folder: string, scope: Scope): Fields {
    const entries = Object.entries(this.parse(file).data)
      .filter(([key]) => key !== 'services')
      .map(([key, value]) => [key, key.startsWith('x-') ? null : value]);
    const top = fields(this.#filled(Object.fromEntries(entries), file, scope, []));
    for (const one of [top.secrets, top.configs].flatMap((all) => Object.values(fields(all))))
      if (isFields(one) && one.file) one.file = resolve(folder, string(one.file));
    return top;
  }

  /**
   * Returns one validated service of a Compose file. Its `env_file` lists only the files that were
   * read, each with its variables in `values`.
   */
  service(file: string, folder: string, name: string, scope: Scope): Service {
    const { data, linesOf, isPrivate } = this.parse(file);
    const all = fields(data.services);
    if (!Object.hasOwn(all, name))
      this.caller.onInvalid(
        file,
        `it has no service ${name}: correct the \`extends\` that names it`,
      );
    const given = this.#filled(all[name] ?? {}, file, scope, ['services', name]);
    const place = [file, ...linesOf(name).slice(0, 1)].join(':');
    const service = checkedService(given, folder, (path, problem) =>
      this.caller.onInvalid(place, `${['services', name, ...path].join('.')}: ${problem}`),
    );
    for (const [key, value] of Object.entries(isPrivate ? (service.environment ?? {}) : {}))
      if (value !== null) this.variables.hide(key, value);
    for (const env of [service.environment ?? {}, service.build?.args ?? {}])
      for (const key of Object.keys(env))
        if (Object.hasOwn(scope.hidden, key)) env[key] ??= scope.hidden[key]!;
    const words = isPrivate ? [...(service.entrypoint ?? []), ...(service.command ?? [])] : [];
    for (const [at, word] of words.entries()) this.variables.hide(nameOfWord(words, at), word);
    const sources = (service.env_file ?? [])
      .filter(({ path, required }) => !/^false$/i.test(required ?? '') || isFile(path))
      .map((entry) => ({ ...entry, isOptional: false }));
    return { ...service, env_file: this.#read(sources, scope).entries };
  }

  /** Reads env files. For a missing file it reads the example file, such as `.env.example`. */
  #read(files: readonly EnvFile[], outer: Scope) {
    let scope: Scope = { real: {}, hidden: {} };
    const entries = files.flatMap(({ isOptional, ...entry }) => {
      const path = envFileFor(entry.path);
      if (path === undefined ? !isOptional : path !== entry.path)
        this.caller.onMissing(entry.path, path);
      if (path === undefined || !this.#fits(path, 0, 1)) return [];
      const own = this.variables.read(path, joined(scope, outer));
      this.#fits(path, JSON.stringify(own.real).length, 0);
      scope = joined(scope, own);
      return { ...entry, path, values: own.written };
    });
    return { scope, entries };
  }

  #filled(value: unknown, file: string, scope: Scope, above: readonly string[]): unknown {
    if (!this.#fits(file, 0, 1)) return {};
    let values = 0;
    return mapLeaves(
      value,
      (leaf, path) => {
        const key = path.slice(0, mostDepth).join('.');
        const reject = (problem: string): void => this.caller.onInvalid(file, `${key}: ${problem}`);
        if (path.length > mostDepth) reject('it is nested too deeply: remove it');
        if (values++ === mostValues)
          reject(`more than ${mostValues} values are too many: remove some`);
        if (values > mostValues || typeof leaf !== 'string') return null;
        if (leaf.includes('\0')) reject('remove its NUL character');
        // Substitute real values in `image`, and placeholders for secrets elsewhere. An image's tag
        // or digest would be mistaken for a secret.
        const env = path.length === 3 && path[2] === 'image' ? scope.real : scope.hidden;
        const filled = this.variables.fill(leaf, env, file, key);
        return this.#fits(file, key.length + filled.length, 0) ? filled : null;
      },
      above,
    );
  }

  /** Adds to the project's size, and returns whether the project is still within its limits. */
  #fits(file: string, characters: number, parts: number): boolean {
    const isWithin = (): boolean => this.#parts <= mostParts && this.#characters <= mostCharacters;
    if (!isWithin()) return false;
    this.#characters += characters;
    this.#parts += parts;
    if (isWithin()) return true;
    this.caller.onUnreadable(file, 'the project is too large: keep only the services to test');
    return false;
  }
}

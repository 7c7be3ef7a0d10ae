/** Reads the parts of single Compose files, with their variables filled in. */

import { relative, resolve } from '../../../base/paths.ts';
import { type ComposeFile, parseCompose } from '../../../formats/compose.ts';
import { isFile } from '../../../node-runtime/loader/package-files.ts';
import { type Fields, fields, isFields, string } from '../../read/repository.ts';
import { envFileFor } from '../../read/variables/env-file.ts';
import { mapLeaves } from '../../template.ts';
import type { Notes } from '../notes.ts';
import { badFile, isPrivate, textOf } from './files.ts';
import { type Service, serviceSchema } from './service.ts';
import { joined, nameOfWord, type Scope, Variables } from './variables.ts';

/** `include`, `extends` and variables can each multiply a small file. */
const [mostParts, mostCharacters] = [1_000, 2_000_000];
/** Of one service. */
const [mostValues, mostDepth] = [2_000, 20];

const isService = (value: unknown): boolean =>
  ['image', 'build', 'extends'].some((key) => key in fields(value));

/** Each method throws a UsageError. */
export class Reader {
  readonly variables = new Variables();
  readonly #notes: Notes;
  readonly #parsed = new Map<string, ComposeFile & { readonly isPrivate: boolean }>();
  #parts = 0;
  #characters = 0;

  constructor(notes: Notes) {
    this.#notes = notes;
  }

  parse(file: string): ComposeFile & { readonly isPrivate: boolean } {
    if (this.#parsed.has(file)) return this.#parsed.get(file)!;
    const text = textOf(file);
    const { data, error, ...rest } = parseCompose(text);
    const pasted = text.split('\n').findIndex((line) => /^[ \w-]*:?\u00a0/.test(line)) + 1;
    if (error && pasted > 0)
      throw badFile(`${file}:${pasted}`, 'replace its non-breaking space with a space');
    if (error) throw badFile(`${file}:${error.line}`, error.problem);
    if (rest.repeated.length > 0)
      throw badFile(`${file}:${rest.repeated[0]}`, 'the key is there twice: remove one');
    if (!isFields(data) || !isFields(data.services ?? {}))
      throw badFile(file, 'expected `services`, with a map of names: name a Compose file');
    // Version 1 has its services at the top level.
    const isOld = !('services' in data || 'include' in data) && Object.values(data).some(isService);
    const parsed = { ...rest, data: isOld ? { services: data } : data, isPrivate: isPrivate(file) };
    this.#parsed.set(file, parsed);
    return parsed;
  }

  /** The variables of `outer`, and those of the files. */
  scopeOf(files: readonly { path: string; isOptional: boolean }[], outer: Scope): Scope {
    return joined(this.#read(files, outer), outer);
  }

  /** All but `services`. The values of `x-` keys are dropped. */
  topLevel(file: string, folder: string, scope: Scope): Fields {
    const entries = Object.entries(this.parse(file).data)
      .filter(([key]) => key !== 'services')
      .map(([key, value]) => [key, key.startsWith('x-') ? null : value]);
    const top = this.#filled(Object.fromEntries(entries), file, scope, []) as Fields;
    for (const one of [top.secrets, top.configs].flatMap((all) => Object.values(fields(all))))
      if (isFields(one) && one.file) one.file = resolve(folder, string(one.file));
    return top;
  }

  /** `fileEnv` has the variables of its `env_file`. */
  service(file: string, folder: string, name: string, scope: Scope): Service {
    const { data, linesOf, isPrivate } = this.parse(file);
    const all = fields(data.services);
    if (!Object.hasOwn(all, name))
      throw badFile(file, `it has no service ${name}: correct the \`extends\` that names it`);
    const given = this.#filled(all[name] ?? {}, file, scope, ['services', name]);
    const { data: service, error } = serviceSchema(folder).safeParse(given);
    if (error) {
      const { path, message } = error.issues[0]!;
      const place = [file, ...linesOf(name).slice(0, 1)].join(':');
      throw badFile(place, `${['services', name, ...path].join('.')}: ${message}`);
    }
    const { environment = {}, env_file: envFiles = [] } = service;
    for (const [key, value] of Object.entries(environment)) {
      if (value !== null && isPrivate) this.variables.hide(key, value);
      if (value === null && Object.hasOwn(scope.hidden, key)) environment[key] = scope.hidden[key]!;
    }
    const words = isPrivate ? [...(service.entrypoint ?? []), ...(service.command ?? [])] : [];
    for (const [at, word] of words.entries()) this.variables.hide(nameOfWord(words, at), word);
    const sources = envFiles
      .filter(({ path, required }) => !/^false$/i.test(required ?? '') || isFile(path))
      .map(({ path }) => ({ path, isOptional: false }));
    return sources.length > 0
      ? { ...service, fileEnv: this.#read(sources, scope).hidden }
      : service;
  }

  /** A missing file is read from its example, such as `.env.example`. */
  #read(files: readonly { path: string; isOptional: boolean }[], outer: Scope): Scope {
    let all: Scope = { real: {}, hidden: {} };
    for (const { path, isOptional } of files) {
      const found = envFileFor(path);
      const missing = `${relative('', path)} does not exist`;
      if (found === undefined) {
        if (!isOptional) this.#notes.todo(`${missing}: create it, and run init again.`);
        continue;
      }
      if (found !== path)
        this.#notes.todo(`${missing}: check the values of ${relative('', found)}.`);
      const own = this.variables.read(found, joined(all, outer));
      this.#count(found, JSON.stringify(own.real).length, 1);
      all = joined(all, own);
    }
    return all;
  }

  #filled(value: unknown, file: string, scope: Scope, above: readonly string[]): unknown {
    this.#count(file, 0, 1);
    let values = 0;
    return mapLeaves(
      value,
      (leaf, path) => {
        const key = path.slice(0, mostDepth).join('.');
        if (path.length > mostDepth)
          throw badFile(file, `${key}: it is nested too deeply: remove it`);
        if (++values > mostValues)
          throw badFile(file, `${key}: more than ${mostValues} values are too many: remove some`);
        if (typeof leaf !== 'string') return leaf;
        if (leaf.includes('\0')) throw badFile(file, `${key}: remove its NUL character`);
        // A tag or a digest looks like a secret.
        const env = path.length === 3 && path[2] === 'image' ? scope.real : scope.hidden;
        const filled = this.variables.fill(leaf, env, file, key);
        this.#count(file, key.length + filled.length, 0);
        return filled;
      },
      above,
    );
  }

  #count(file: string, characters: number, parts: number): void {
    this.#characters += characters;
    this.#parts += parts;
    if (this.#parts > mostParts || this.#characters > mostCharacters)
      throw badFile(file, 'the project is too large: name a file with only the services to test');
  }
}

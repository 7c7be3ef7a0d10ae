/** Registers schemas: resolves their references, checks compatibility and assigns ids. */
import { RegistryError, refused } from './errors.ts';
import type { ParsedSchema } from './formats/format.ts';
import type { Parse } from './formats/parser.ts';
import type { Schema, SchemaReference, SchemaType, Source, State, Version } from './state.ts';
import { findVersion, levelOf, versionsOf } from './subjects.ts';

export interface Submission {
  readonly type: SchemaType;
  readonly text: string;
  readonly references: readonly SchemaReference[];
}

export class Registry {
  readonly state: State;
  readonly #parse: Parse;

  constructor(state: State, parse: Parse) {
    this.state = state;
    this.#parse = parse;
  }

  /** A registry with the state in this JSON text. */
  restored(json: string): Registry {
    return new Registry(JSON.parse(json), this.#parse);
  }

  schema(id: number): Schema {
    return this.state.schemas[id - 1]!;
  }

  parsed(source: Source): ParsedSchema {
    return this.#parse(source, this.state.schemas);
  }

  /** Throws a RegistryError if the schema is invalid. */
  resolve({ type, text, references: given }: Submission, normalize: boolean): Schema {
    const references = given.map(({ name, subject, version }) => {
      const found = findVersion(versionsOf(this.state, subject), version);
      if (found === undefined)
        throw new RegistryError(
          42201,
          `Invalid schema: reference ${name} needs version ${version} of '${subject}', which is not registered`,
        );
      return { name, subject, version: found.version, id: found.id };
    });
    const names = references.map((one) => JSON.stringify(one));
    const content = this.parsed({ type, text, references }).identity(normalize);
    const identity = [type, ...(normalize ? names.sort() : names), content].join('\n');
    return { type, text, references, identity };
  }

  find({ identity }: Schema, among: readonly Version[]): Version | undefined {
    return among.findLast(({ id }) => this.schema(id).identity === identity);
  }

  /** Why the subject's compatibility level rejects the schema after these versions. */
  conflicts(subject: string, schema: Schema, versions: readonly Version[]): string[] {
    const level = levelOf(this.state, subject);
    if (level === 'NONE') return [];
    return versions.slice(level.endsWith('TRANSITIVE') ? 0 : -1).flatMap(({ id, version }) => {
      const earlier = this.schema(id);
      if (earlier.type !== schema.type) return [`version ${version} has the type ${earlier.type}`];
      const [next, old] = [this.parsed(schema), this.parsed(earlier)];
      const backward = level.startsWith('FORWARD') ? [] : next.problemsReading(old);
      const forward = level.startsWith('BACKWARD') ? [] : old.problemsReading(next);
      return [
        ...backward.map((why) => `${level}: it cannot read data of version ${version}: ${why}`),
        ...forward.map((why) => `${level}: version ${version} cannot read its data: ${why}`),
      ];
    });
  }

  /** Returns the id, which is the same in every subject. */
  register(subject: string, schema: Schema): number {
    const { state } = this;
    checkSubject(subject);
    const live = versionsOf(state, subject);
    const known = this.find(schema, live);
    if (known !== undefined) return known.id;
    const details = this.conflicts(subject, schema, live).join('; ');
    if (details !== '')
      throw new RegistryError(
        409,
        `Schema being registered is incompatible with an earlier schema for subject "${subject}", details: ${details}`,
      );
    const id = this.find(schema, state.versions)?.id ?? state.schemas.push(schema);
    const version = (versionsOf(state, subject, true).at(-1)?.version ?? 0) + 1;
    state.versions = state.versions.filter((one) => one.subject !== subject || one.id !== id);
    state.versions.push({ subject, version, id, isDeleted: false });
    return id;
  }
}

export function checkSubject(subject: string): void {
  if (/^:[.*]/.test(subject)) throw refused('contexts', `remove the prefix of ${subject}`);
  if (/\p{Cc}/u.test(subject) || subject === '__GLOBAL')
    throw new RegistryError(42208, `The subject ${JSON.stringify(subject)} is not valid`);
}

/** The options of `postgres()`. */
import * as z from 'zod';
import { InvalidInputError, issueInWords } from '../../harness/scenario/input-error.ts';
import type { FileAddress } from '../../services/context/machines.ts';
import type { SqlInvariant } from '../sql/invariant.ts';
import { defaultDatabase, type InitScript, readInits } from './init-scripts.ts';

export type { SqlInvariant };

export interface DatabaseOptions {
  /** SQL text, or the URL of an SQL file, migrations or a Prisma schema. Runs before the trial. */
  readonly init?: string | FileAddress | readonly (string | FileAddress)[];
  readonly invariants?: readonly SqlInvariant[];
}

/** `init` and `invariants` are those of the default database. */
export interface PostgresOptions extends DatabaseOptions {
  /** Databases with their own tables, by name. Any other name leads to the default database. */
  readonly databases?: Readonly<Record<string, DatabaseOptions>>;
}

export interface PostgresSettings {
  readonly scripts: readonly InitScript[];
  /** The databases with their own tables, without the default one. */
  readonly listed: readonly string[];
  /** By database. */
  readonly invariants: ReadonlyMap<string, readonly SqlInvariant[]>;
}

const mostDatabases = 16;
const script = z.union([z.string(), z.instanceof(URL)]);
const database = z.strictObject({
  init: z
    .union([script, z.array(script)], 'expected SQL, a file URL, or a list of them')
    .default([]),
  invariants: z
    .array(
      z.strictObject({
        name: z.string().min(1).max(200),
        holds: z.string().min(1),
        when: z.enum(['end', 'each-commit']).default('end'),
      }),
    )
    .max(50)
    .default([]),
});
const schema = database.extend({
  databases: z
    .record(z.string(), database)
    .refine(
      (all) => Object.keys(all).every((name) => /^[^\0]{1,63}$/.test(name)),
      'expected names of 1 to 63 characters',
    )
    .default({}),
});

/** Throws InvalidInputError. */
export function settingsOf(options: PostgresOptions): PostgresSettings {
  if (options && 'maxWaitMs' in options)
    throw new InvalidInputError('postgres(): remove maxWaitMs, because transactions overlap');
  const { data, error } = schema.safeParse(options);
  if (error)
    throw new InvalidInputError(`postgres(): ${error.issues.map(issueInWords).join('; ')}`);
  const given = new Map([[defaultDatabase, data], ...Object.entries(data.databases)]);
  try {
    const inits = new Map([...given].map(([name, { init }]) => [name, [init].flat()]));
    const { scripts, listed } = readInits(inits);
    const invariants = new Map([...given].map(([name, one]) => [name, one.invariants]));
    if (listed.length > mostDatabases)
      throw new Error(`databases: more than ${mostDatabases}: keep those that the services use`);
    return { scripts, listed, invariants };
  } catch (problem) {
    throw new InvalidInputError(`postgres(): ${(problem as Error).message}`);
  }
}

/** The options of `mongodb()`. */
import seedrandom from 'seedrandom';
import * as z from 'zod';
import { pathOfUrl } from '../../base/paths.ts';
import { readText } from '../../node-runtime/loader/package-files.ts';
import { aFunction } from '../../services/declared/flow.ts';
import type { NamedInvariant } from '../sql/invariant.ts';
import { inField } from '../sql/script-files.ts';
import {
  type InitStep,
  invariantsOf,
  readOptions,
  type ServerOptions,
  serverOptions,
} from '../sql/server-options.ts';
import type { Document } from './bson.ts';
import { commandsOf } from './shell/script.ts';

export const port = 27017;

export interface MongoInvariant extends NamedInvariant {
  /** `find` returns the committed documents of `collection` or `database.collection`, as JSON. */
  // biome-ignore lint/suspicious/noExplicitAny: documents have the user's shape
  holds(find: (collection: string) => any[]): boolean;
}

/** `init` has scripts for mongosh. */
export interface MongodbOptions extends ServerOptions {
  readonly invariants?: readonly MongoInvariant[];
  /** The default is the `replicaSet` in a service's `env` or `envFiles`, or else `rs0`. */
  readonly replicaSet?: string;
}

const schema = serverOptions.extend({
  invariants: invariantsOf(aFunction<MongoInvariant['holds']>()),
  replicaSet: z.string().min(1).optional(),
});

export type MongoSettings = z.output<typeof schema> & { readonly steps: InitStep<Document>[] };

/** Throws InvalidInputError. */
export function settingsOf(options: MongodbOptions, startMs?: number): MongoSettings {
  const random = seedrandom('mongosh');
  return readOptions('mongodb', schema, options, (given, field) => {
    const path = typeof given === 'string' ? null : pathOfUrl(given);
    const name = path === null ? field : `${field} (${path.replace(/.*\//, '')})`;
    return inField(name, () =>
      commandsOf(path === null ? String(given) : readText(path), name, random, startMs),
    );
  });
}

/**
 * The `load` of a scenario: the user's own records, HTTP requests or rows, sent at a steady rate.
 */

import * as z from 'zod';
import type { MakeRequest, SetUp } from '../../dependencies/registry.ts';
import { headersSchema, methodSchema } from '../../dependencies/registry.ts';
import { skewSchema } from '../../kafka-suite/config/workload.ts';
import type { FileAddress } from '../../services/context/machines.ts';
import { urlSchema } from '../../services/declared/calls.ts';
import { aFunction } from '../../services/declared/flow.ts';
import type { MakeRow } from '../../services/load/rows.ts';
import type { EncodedRecord } from './encoded-record.ts';

type Bytes = string | Uint8Array | null;

export interface LoadRecord {
  readonly key?: Bytes | number | object | undefined;
  /**
   * Text and bytes are sent as they are, null as a tombstone, and anything else as JSON. With
   * `valueSchema`, everything but bytes and null is encoded with that schema.
   */
  readonly value: unknown;
  readonly headers?: Readonly<Record<string, Bytes>> | undefined;
  /** The default is Kafka's partitioner: murmur2 of the key. */
  readonly partition?: number | undefined;
}

/** `Math.random` and `Date.now` would make a trial irreproducible. These are seeded. */
export interface LoadContext {
  /** A number in [0, 1). */
  random(): number;
  /** The virtual wall clock, in milliseconds since 1970. */
  readonly nowMs: number;
  /**
   * The number that `keys` has generated for this record; 0 is the most frequent. Null without it.
   */
  readonly key: number | null;
}

/** `n` counts from 0. Returning nothing ends the load. */
export type MakeRecord = (n: number, context: LoadContext) => LoadRecord | null | undefined;

/** Of all loads together. Their contents are kept in memory. */
export const mostInputs = 500_000;

const schemaChoice = z.strictObject({
  /** A subject in the scenario's `schemaRegistry()`. */
  subject: z.string().min(1),
  /** The default is the latest version at the time of each record. */
  version: z.int().min(1).optional(),
  /** The full name of a Protobuf message. The default is the first in the file. */
  message: z.string().min(1).optional(),
});

export const loadSchema = z.strictObject({
  /** One of the scenario's `topics`. Give this, `http`, `table` or `collection`. */
  topic: z.string().max(249).default(''),
  /** The mean rate. The seed varies the time between two records. */
  perSecond: z.number().min(0.001).max(10_000).default(10),
  /** If true, the content of the inputs is a [guess](services.md#guessed-values). */
  guessed: z.boolean().optional(),
  /** Makes record number `n`, or returns nothing to end the load. Give this or `file`. */
  record: aFunction<MakeRecord>().optional(),
  /**
   * A file of JSON Lines, or one JSON array. Each entry is `{ key, value, headers, partition }`, a
   * record as `kcat -J`, rpk or a Kafka UI exports it, or else the value. Numbers keep their
   * digits.
   */
  file: z
    .union([z.custom<FileAddress>((given) => given instanceof URL), z.string().min(1)])
    .optional(),
  /**
   * Chooses a key from 0 to `count` − 1 for each record, with the Zipf exponent `skew` (0 is
   * uniform). `record` gets it as `context.key`, and a record that has no key is sent with it.
   */
  keys: z
    .strictObject({
      /** The number of distinct keys. */
      count: z.int().min(1).max(1_000_000),
      /** The higher it is, the more records get the first keys. */
      skew: skewSchema.default(0),
    })
    .optional(),
  /** Encodes each value with a registered schema, in the Confluent wire format. */
  valueSchema: schemaChoice.optional(),
  /** Encodes each key with a registered schema, in the Confluent wire format. */
  keySchema: schemaChoice.optional(),
  /**
   * The most records, requests or rows to send. By default, only a `file` ends before the trial.
   */
  count: z.int().min(1).max(mostInputs).optional(),
  /** Writes all records of `count` or `file` at once, before any service starts. */
  preload: z.boolean().optional(),
  /** The URL that gets requests. Its host is the name of a service, or one of its `addresses`. */
  http: urlSchema.optional(),
  /** Makes request number `n`: `{ body, method, path, headers, key }`, each optional. */
  request: aFunction<MakeRequest>().optional(),
  /** The method of a request that names none. Default: POST. */
  method: methodSchema.optional(),
  /** The path of a request that names none. Default: that of `http`. */
  path: z.string().optional(),
  /** Headers for every request. */
  headers: headersSchema.optional(),
  /** Runs once before the requests, for example to log in. `request` gets its result as `state`. */
  setUp: aFunction<SetUp>().optional(),
  /** How often a request is sent again, a second after no response, 408, 429 or 5xx. Default: 0. */
  retries: z.int().min(0).max(100).optional(),
  /** How long the client waits for a response. Default: 30,000. */
  timeoutMs: z.int().min(1).max(55_000).optional(),
  /** The SQL table that gets rows: `name` or `schema.name`, in the case that the database has. */
  table: z.string().min(1).max(200).optional(),
  /** Makes row number `n`: its values by column. An object or an array is inserted as JSON. */
  row: aFunction<MakeRow>().optional(),
  /** The MongoDB collection that gets documents. */
  collection: z.string().min(1).max(200).optional(),
  /** Makes document number `n`. */
  document: aFunction<MakeRow>().optional(),
  /** Where the table or collection is: `machine` or `machine/name`. Default: the only database. */
  database: z.string().min(1).max(200).optional(),
});

/** The fields that apply to only some kinds of load. */
export const fieldsOnlyFor = {
  topic: ['record', 'file', 'keys', 'valueSchema', 'keySchema', 'preload'],
  http: ['request', 'method', 'path', 'headers', 'setUp', 'retries', 'timeoutMs'],
  table: ['row', 'database'],
  collection: ['document', 'database'],
} as const;

export type Load = z.output<typeof loadSchema>;

/** The topic, the URL, the table or the collection. */
export const targetOf = ({ http, table, collection, topic }: Load): string =>
  http ?? table ?? collection ?? topic;

/** For a load that inserts into a database, the kind of flow end that reads its inputs. */
export function rowsEndOf({
  table,
  collection,
}: Load): { kind: 'sql' | 'collection'; name: string } | undefined {
  if (table !== undefined) return { kind: 'sql', name: table };
  return collection === undefined ? undefined : { kind: 'collection', name: collection };
}

export { loadMachine } from '../../services/load/pace.ts';

export const recordFields = ['key', 'value', 'headers', 'partition'];

export const isLoadRecord = (given: unknown): given is LoadRecord =>
  typeof given === 'object' &&
  given !== null &&
  (given as LoadRecord).value !== undefined &&
  Object.keys(given).every((name) => recordFields.includes(name));

/** Encodes a key or value with its schema. Undefined if the load names none for that part. */
export type WithSchema = (part: 'key' | 'value', given: unknown) => Uint8Array | undefined;

/** Throws an Error that says what is wrong with the record. */
export function encodeRecord(given: unknown, withSchema?: WithSchema): EncodedRecord {
  if (!isLoadRecord(given)) {
    const what = given instanceof Promise ? 'a promise' : JSON.stringify(given)?.slice(0, 100);
    throw new Error(`expected { value } with an optional key, headers and partition, not ${what}`);
  }
  const { key = null, value, headers = {}, partition } = given;
  if (partition !== undefined && !(Number.isInteger(partition) && partition >= 0))
    throw new Error(`partition must be a whole number from 0, not ${String(partition)}`);
  return {
    key: withSchema?.('key', key) ?? bytesOf(key),
    value: withSchema?.('value', value) ?? bytesOf(value),
    headers: Object.entries(headers).map(([name, one]) => ({ key: name, value: bytesOf(one) })),
    ...(partition === undefined ? {} : { partition }),
  };
}

function bytesOf(given: unknown): Uint8Array | null {
  if (given === null || given === undefined) return null;
  if (given instanceof Uint8Array) return Uint8Array.from(given);
  return new TextEncoder().encode(typeof given === 'string' ? given : JSON.stringify(given));
}

/** `flow()`: declares which outputs a service must write for its inputs. */

import * as z from 'zod';
import type { HttpResponse, Respond } from './calls.ts';
import { urlSchema as url } from './calls.ts';
import type { RealMachine } from './command-fields.ts';

/** An input or an output, as the callbacks of a flow get it. */
export interface FlowRecord {
  /** The topic, the kind of a reported fact, the SQL query, or the URL of an HTTP request. */
  readonly topic: string;
  /** 0 for a fact or an HTTP request. */
  readonly partition: number;
  /** For a fact or an HTTP request, its sequence number. */
  readonly offset: number;
  /** For a write to a dependency, its key. For a file, its path. */
  readonly key: string | null;
  /**
   * UTF-8 text: the record's value, the facts or the row as JSON, or the request's body. For a
   * tombstone, this field and `valueBytes` are null at run time. With `schemaRegistry()`, a key or
   * value in the Confluent wire format is decoded to JSON text.
   */
  readonly value: string;
  readonly headers: Readonly<Record<string, string | null>>;
  readonly keyBytes: Uint8Array | null;
  readonly valueBytes: Uint8Array | null;
  /** The machine that wrote it. */
  readonly machine: string;
  /** Only for a request of the load that got a response. */
  readonly response?: HttpResponse;
  /** Only for a reported fact. */
  readonly facts?: Readonly<Record<string, unknown>>;
}

/** Returns the id of a record, several ids, or null for a record that is not part of the flow. */
export type IdOf = (record: FlowRecord) => string | number | null | readonly (string | number)[];

/** Returns all records that real processes have stored. Non-strings are converted to JSON. */
export type ReadRecords = (
  machines: Readonly<Record<string, RealMachine>>,
) => readonly unknown[] | Promise<readonly unknown[]>;

interface OwnId {
  /** Replaces the flow's `id` for this side. */
  readonly id?: IdOf;
}

/**
 * Where a flow finds its inputs or outputs: a topic, `report()` facts of one kind, HTTP requests
 * (of the load, or to a recording endpoint or a service), the rows of a query, the documents of a
 * collection, the writes to Redis or another dependency, the lines of files, or what `read`
 * returns. In the name of a key, a file or a URL's path, `*` stands for any text. `database` names
 * the machine if there are several databases.
 */
export type FlowEnd =
  | string
  | (OwnId & { readonly topic: string })
  | (OwnId & { readonly report: string })
  | (OwnId & { readonly dependency: string; readonly name?: string; readonly type?: string })
  | (OwnId & { readonly file: string })
  | (OwnId & { readonly read: ReadRecords; readonly name?: string })
  | (OwnId & { readonly sql: string; readonly database?: string })
  | (OwnId & { readonly collection: string; readonly database?: string })
  | (OwnId & { readonly http: string; readonly method?: string; readonly respond?: Respond });

/** With `anyOf`, an output in one of the listed places is enough. */
export type FlowDestination = FlowEnd | { readonly anyOf: readonly FlowEnd[] };

export interface Flow {
  /** Shown in reports. The default is `<from> -> <to>`. */
  readonly name?: string;
  readonly from: FlowEnd | readonly FlowEnd[];
  /** With several destinations, each input must reach every one. */
  readonly to: FlowDestination | readonly FlowDestination[];
  /** Matches an output to its input. */
  readonly id: IdOf;
  /** The default is `at-least-once`. */
  readonly delivery?: 'at-least-once' | 'at-most-once' | 'exactly-once';
  /** The first output of each input must follow the order of the inputs. The default is `none`. */
  readonly order?: 'per-key' | 'per-partition' | 'none';
  /** An input for which it returns false must have no output. */
  readonly filter?: (record: FlowRecord) => boolean;
  /** An input that arrives here needs no output. */
  readonly deadLetter?: FlowEnd;
  /** `one-record`, the default: inputs with one id are copies. `separate`: each needs an output. */
  readonly repeatedIds?: 'one-record' | 'separate';
  /** Set it if other inputs also lead to `to`. An output without an input is then only counted. */
  readonly sharedOutput?: boolean;
  /** The value that each output of an input must have. Without it, only ids are compared. */
  readonly value?: (input: FlowRecord, id: string) => unknown;
  /** Reads the value of an output, for `value`. By default, it is the record's value as JSON. */
  readonly result?: (output: FlowRecord) => { readonly value: unknown };
}

/** Declares a flow for the `expect` of a scenario. `scenario()` validates it. */
export const flow = (declared: Flow): Flow => declared;

export const aFunction = <F>(): z.ZodType<F, F> =>
  z.custom<F>((given) => typeof given === 'function', 'expected a function');

const name = z.string().min(1).max(249);
const id = aFunction<IdOf>().optional();
export const endSchema = z.union(
  [
    name,
    z.strictObject({ topic: name, id }),
    z.strictObject({ report: name, id }),
    z.strictObject({ dependency: name, name: name.optional(), type: name.optional(), id }),
    z.strictObject({ file: name, id }),
    z.strictObject({ read: aFunction(), name: name.optional(), id }),
    z.strictObject({ sql: z.string().min(1).max(10_000), database: name.optional(), id }),
    z.strictObject({ collection: name, database: name.optional(), id }),
    z.strictObject({ http: url, method: name.optional(), respond: aFunction().optional(), id }),
  ],
  'expected a topic name, { topic }, { report }, { sql }, { collection }, { http }, { file }, { read } or { dependency }',
);
const some = <T extends z.ZodType>(one: T) =>
  z.union(
    [one, z.array(one).min(1).max(20)],
    'expected a topic name, { topic }, { report }, { sql }, { collection }, { http }, { file }, { read }, { dependency }, or a list of them',
  );

export const flowSchema = z.strictObject({
  name: name.optional(),
  from: some(endSchema),
  to: some(z.union([endSchema, z.strictObject({ anyOf: z.array(endSchema).min(1).max(20) })])),
  id: aFunction<IdOf>(),
  delivery: z.enum(['at-least-once', 'at-most-once', 'exactly-once']).optional(),
  order: z.enum(['per-key', 'per-partition', 'none']).optional(),
  filter: aFunction().optional(),
  deadLetter: endSchema.optional(),
  repeatedIds: z.enum(['one-record', 'separate']).optional(),
  sharedOutput: z.boolean().optional(),
  value: aFunction().optional(),
  result: aFunction().optional(),
}) as unknown as z.ZodType<Flow, Flow>;

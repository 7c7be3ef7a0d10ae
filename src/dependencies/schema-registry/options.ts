/** The options of `schemaRegistry()`. */
import * as z from 'zod';
import { explain, InvalidInputError } from '../../harness/scenario/input-error.ts';
import { readDataFile } from '../../node-runtime/loader/package-files.ts';
import { checkEncoding, decodeText } from '../../node-runtime/loader/text-encoding.ts';
import type { FileAddress } from '../../services/context/machines.ts';
import type { Submission } from './registry.ts';
import {
  type CompatibilityLevel,
  levels,
  referenceSchema,
  type SchemaReference,
  type SchemaType,
  schemaTypes,
} from './state.ts';

/** A schema that is registered before the services start. */
export interface DeclaredSchema {
  /** Such as `orders-value`. Repeat a subject to give it several versions. */
  readonly subject: string;
  /** The default is `AVRO`. */
  readonly type?: SchemaType;
  /** The text, or an object for Avro and JSON Schema. Give this or `file`. */
  readonly schema?: string | object;
  readonly file?: string | FileAddress;
  /** They must come earlier in the list. */
  readonly references?: readonly SchemaReference[];
  /** Sets the subject's level before this version is registered. */
  readonly compatibility?: CompatibilityLevel;
}

/** What the registry contains at the start of each trial. */
export interface SchemaRegistryOptions {
  /** Registered in this order, with ids from 1. */
  readonly schemas?: readonly DeclaredSchema[];
  /** The global level. The default is `BACKWARD`. */
  readonly compatibility?: CompatibilityLevel;
}

export interface Settings {
  readonly compatibility: CompatibilityLevel;
  readonly schemas: readonly (Submission & {
    readonly subject: string;
    readonly compatibility?: CompatibilityLevel | undefined;
  })[];
}

const mostFileBytes = 1024 * 1024;

const declaredSchema = z.strictObject({
  subject: z.string().min(1),
  type: z.enum(schemaTypes).default('AVRO'),
  schema: z
    .union([z.string().min(1), z.record(z.string(), z.unknown()), z.array(z.unknown())])
    .optional(),
  file: z.union([z.string().min(1), z.instanceof(URL)]).optional(),
  references: z.array(referenceSchema).default([]),
  compatibility: z.enum(levels).optional(),
});

const optionsSchema = z.strictObject({
  schemas: z.array(declaredSchema).max(1000).default([]),
  compatibility: z.enum(levels).default('BACKWARD'),
});

export const invalidEntry = (index: number, error: unknown): InvalidInputError =>
  new InvalidInputError(`schemaRegistry(): schemas.${index}: ${(error as Error).message}`);

/** Throws InvalidInputError. */
export function settingsOf(options: SchemaRegistryOptions): Settings {
  const { data, error } = optionsSchema.safeParse(options);
  if (error) throw new InvalidInputError(`schemaRegistry(): ${explain(error, options)}`);
  const schemas = data.schemas.map(({ schema, file, ...rest }, index) => {
    try {
      return { ...rest, text: textOf(schema, file) };
    } catch (cause) {
      throw invalidEntry(index, cause);
    }
  });
  return { ...data, schemas };
}

function textOf(schema: unknown, file: string | URL | undefined): string {
  if ((schema === undefined) === (file === undefined))
    throw new Error('give either schema or file');
  if (file !== undefined)
    return checkEncoding(decodeText(readDataFile(file, mostFileBytes)), String(file));
  return typeof schema === 'string' ? schema : JSON.stringify(schema);
}

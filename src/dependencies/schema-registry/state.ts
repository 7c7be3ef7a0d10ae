/** Everything that the registry stores, as plain JSON data. */
import * as z from 'zod';

export const schemaTypes = ['AVRO', 'JSON', 'PROTOBUF'] as const;
/** `JSON` is JSON Schema. */
export type SchemaType = (typeof schemaTypes)[number];

export const levels = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
] as const;
/** Which earlier versions a new version must be able to read, or be read by. */
export type CompatibilityLevel = (typeof levels)[number];

/** A registered schema that another schema uses. */
export interface SchemaReference {
  /** The Avro type name, the `$ref` of a JSON Schema, or the Protobuf import. */
  readonly name: string;
  readonly subject: string;
  /** -1 is the latest version. */
  readonly version: number;
}

export const referenceSchema: z.ZodType<SchemaReference> = z.object({
  name: z.string(),
  subject: z.string(),
  version: z.int(),
});

export interface Source {
  readonly type: SchemaType;
  readonly text: string;
  /** `id` is the schema that the reference resolved to. */
  readonly references: readonly (SchemaReference & { readonly id: number })[];
}

export interface Schema extends Source {
  /** Equal for schemas that share an id. */
  readonly identity: string;
}

export interface Version {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  /** Soft deleted. A permanent delete removes the entry. */
  isDeleted: boolean;
}

export interface State {
  /** Schema `id` is at `id - 1`. Deleted ones stay, so that flows can still decode their records. */
  readonly schemas: Schema[];
  /** In the order of registration. */
  versions: Version[];
  /** A null subject is the global setting. */
  configs: { readonly subject: string | null; readonly level: CompatibilityLevel }[];
  readonly defaultLevel: CompatibilityLevel;
}

import type { OnDropped } from '../../../services/load/record-codec.ts';

/** What the registry needs from each schema language. */
export interface ParsedSchema<Model = unknown> {
  readonly model: Model;
  /** What clients get. */
  readonly text: string;
  /** What clients get with `format=serialized`, if that differs. */
  readonly serialized?: string;
  /** Equal for two spellings of one schema. */
  identity(normalize: boolean): string;
  /** Why this schema cannot read data of `writer`, which is in the same language. */
  problemsReading(writer: ParsedSchema<Model>): string[];
  /** The bytes after the schema id. Throws if the value does not fit. */
  encode(value: unknown, message: string | undefined, onDropped?: OnDropped): Uint8Array;
  /** JSON text. Throws if the bytes do not fit. */
  decode(bytes: Uint8Array): string;
}

/** The text of each direct or indirect reference by name. Each comes after its own references. */
export type Imports = ReadonlyMap<string, string>;

/** Throws if the schema is invalid. */
export type Format = (text: string, imports: Imports) => ParsedSchema;

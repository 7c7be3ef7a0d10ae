/** Names a registered schema. */
export interface SchemaChoice {
  readonly subject: string;
  /** The default is the latest version at the time of the record. */
  readonly version?: number | undefined;
  /** The full name of a Protobuf message. The default is the first in the file. */
  readonly message?: string | undefined;
}

/** Gets a field of a value that does not reach its reader, and the reason as a clause. */
export type OnDropped = (field: string, reason: string) => void;

/** Converts keys and values with the schemas of one trial. It causes no simulated event. */
export interface RecordCodec {
  /** Throws an Error that says why the value cannot be encoded. */
  encode(choice: SchemaChoice, value: unknown, onDropped?: OnDropped): Uint8Array;
  /** JSON text, or null if the bytes are not data of a registered schema. */
  decode(bytes: Uint8Array): string | null;
  /** Whether the bytes name a registered schema, even if they do not fit it. */
  isRegistered?(bytes: Uint8Array): boolean;
}

/** Converts the data of one schema, without a registry. It throws if the data does not fit. */
export interface PlainCodec {
  encode(value: unknown, onDropped?: OnDropped): Uint8Array;
  /** Returns JSON text. It skips a header, which `encode` never writes. */
  decode(bytes: Uint8Array): string;
  hasHeader(bytes: Uint8Array): boolean;
}

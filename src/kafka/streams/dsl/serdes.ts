import { fromBase64, toBase64, utf8 } from '../../security/sasl/encoding.ts';
import type { Codec } from '../operators/operator.ts';
import { toJson } from './json.ts';

/** Converts keys or values to and from bytes. It is never called with null. */
export interface Serde<T> {
  serialize(value: T): Uint8Array;
  deserialize(bytes: Uint8Array): T;
}

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** For short ASCII text, a loop is much faster than TextEncoder. */
function encode(text: string): Uint8Array {
  if (text.length > 64) return utf8(text);
  const result = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code > 127) return utf8(text);
    result[at] = code;
  }
  return result;
}

function mismatch(serde: string, expected: string, value: unknown): never {
  const actual = typeof value === 'number' ? value : `a value of type ${typeof value}`;
  throw new TypeError(`Serdes.${serde} needs ${expected}, but got ${actual}. Pass another serde.`);
}

function eightBytes(serde: string, bytes: Uint8Array): DataView {
  if (bytes.length !== 8) mismatch(serde, '8 bytes', bytes.length);
  return new DataView(bytes.buffer, bytes.byteOffset, 8);
}

const safe = (value: number): number =>
  Number.isSafeInteger(value) ? value : mismatch('long', 'a safe integer', value);

const string: Serde<string> = {
  serialize: (value) =>
    typeof value === 'string' ? encode(value) : mismatch('string', 'a string', value),
  deserialize: (bytes) => decoder.decode(bytes),
};

const json: Serde<unknown> = {
  serialize: (value) => encode(toJson(value)),
  deserialize: (bytes) => JSON.parse(decoder.decode(bytes)),
};

const bytes: Serde<Uint8Array> = {
  serialize: (value) =>
    ArrayBuffer.isView(value) ? value : mismatch('bytes', 'a Uint8Array', value),
  deserialize: (value) => value,
};

const long: Serde<number> = {
  serialize(value) {
    const result = new Uint8Array(8);
    eightBytes('long', result).setBigInt64(0, BigInt(safe(value)));
    return result;
  },
  deserialize: (value) => safe(Number(eightBytes('long', value).getBigInt64(0))),
};

const double: Serde<number> = {
  serialize(value) {
    if (typeof value !== 'number') mismatch('double', 'a number', value);
    const result = new Uint8Array(8);
    eightBytes('double', result).setFloat64(0, value);
    return result;
  },
  deserialize: (value) => eightBytes('double', value).getFloat64(0),
};

/** The serdes `json()`, `bytes`, `string`, `long` and `double`. The last three match Java's. */
export const Serdes: {
  readonly string: Serde<string>;
  readonly bytes: Serde<Uint8Array>;
  readonly long: Serde<number>;
  readonly double: Serde<number>;
  json<T>(): Serde<T>;
} = { string, bytes, long, double, json: <T>() => json as Serde<T> };

const jsonCodec: Codec = { encode: toJson, decode: (text) => JSON.parse(text) };

/** Stores hold JSON. The bytes of a binary or custom serde are a JSON string in Base64. */
export function codecOf(serde: Serde<unknown> = json): Codec {
  if (serde === json || serde === string) return jsonCodec;
  return {
    encode: (value) => `"${toBase64(serde.serialize(value))}"`,
    decode: (text) => serde.deserialize(fromBase64(text.slice(1, -1))!),
  };
}

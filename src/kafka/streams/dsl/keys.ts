import type { Codec } from '../operators/operator.ts';
import { codecOf, type Serde, Serdes } from './serdes.ts';
import type { Windowed } from './windows.ts';

/** What is known about the keys of a stream or a table. */
export interface KeyFormat {
  readonly serde?: Serde<unknown> | undefined;
  /** For windowed keys, the format of the key inside. */
  readonly inner?: KeyFormat | undefined;
}

export const sameFormat = (a?: KeyFormat, b?: KeyFormat): boolean =>
  a === b || (!!a && !!b && a.serde === b.serde && sameFormat(a.inner, b.inner));

/** Without a serde, a string is written as UTF-8 and any other key as JSON. */
export const keyBytes = ({ serde }: KeyFormat, key: unknown): Uint8Array =>
  (
    serde ?? ((typeof key === 'string' ? Serdes.string : Serdes.json()) as Serde<unknown>)
  ).serialize(key);

export const partitionBytes = (format: KeyFormat, key: unknown): Uint8Array =>
  format.inner
    ? partitionBytes(format.inner, (key as Windowed<unknown>).key)
    : keyBytes(format, key);

export function keyCodec({ serde, inner }: KeyFormat): Codec {
  if (serde || !inner) return codecOf(serde);
  const codec = keyCodec(inner);
  return {
    encode: ({ key, start, end }: Windowed<unknown>) =>
      JSON.stringify([codec.encode(key), start, end]),
    decode(text) {
      const [key, start, end] = JSON.parse(text);
      return { key: codec.decode(key), start, end };
    },
  };
}

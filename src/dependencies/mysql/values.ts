/** Rows and parameters as text. */
import { Reader } from './wire.ts';

export interface Column {
  readonly name: string;
  readonly type: number;
  readonly isUnsigned: boolean;
  readonly isBinary: boolean;
}

type Value = string | null;

/** By type, in bytes. */
const integers: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 8: 8, 9: 4, 13: 2 };
const numbers = [0, 1, 2, 3, 4, 5, 8, 9, 13, 246];
const [jsonType, firstStringType] = [245, 249];

function stringOf(reader: Reader, { type, isBinary }: Column): string {
  const bytes = reader.take(reader.count());
  return bytes.toString(isBinary && type >= firstStringType ? 'hex' : 'utf8');
}

export function textRow(bytes: Buffer, columns: readonly Column[]): Value[] {
  const reader = new Reader(bytes);
  return columns.map((column) =>
    bytes[reader.at] === 0xfb ? reader.take(1) && null : stringOf(reader, column),
  );
}

export function binaryRow(bytes: Buffer, columns: readonly Column[]): Value[] {
  const reader = new Reader(bytes, 1);
  return binaryValues(reader, reader.take((columns.length + 9) >> 3), 2, columns);
}

/** `types` keeps those of the statement's previous execution, which a client may leave out. */
export function parametersOf(execute: Buffer, count: number, types: Column[]): Value[] {
  const reader = new Reader(execute, 14);
  const nulls = reader.take((count + 7) >> 3);
  for (let at = reader.integer(1) === 1 ? 0 : count; at < count; at++)
    types[at] = {
      name: '',
      isBinary: false,
      type: reader.integer(1),
      isUnsigned: reader.integer(1) > 0,
    };
  return binaryValues(reader, nulls, 0, types);
}

const binaryValues = (
  reader: Reader,
  nulls: Buffer,
  firstBit: number,
  columns: readonly Column[],
): Value[] =>
  columns.map((column, at) =>
    nulls[(at + firstBit) >> 3]! & (1 << ((at + firstBit) & 7))
      ? null
      : binaryValue(reader, column),
  );

function binaryValue(reader: Reader, column: Column): string {
  const { type, isUnsigned } = column;
  const fixed = (length: number): Buffer => Buffer.concat([reader.take(length)], 8);
  const size = integers[type];
  if (size !== undefined) {
    const value = fixed(size).readBigUInt64LE();
    return String(isUnsigned ? value : BigInt.asIntN(8 * size, value));
  }
  if (type === 4) return String(fixed(4).readFloatLE());
  if (type === 5) return String(fixed(8).readDoubleLE());
  if (![7, 10, 11, 12].includes(type)) return stringOf(reader, column);
  const bytes = Buffer.concat([reader.take(reader.integer(1))], 12);
  const two = (from: number, to: number): string[] =>
    [...bytes.subarray(from, to)].map((part) => String(part).padStart(2, '0'));
  if (type === 11) return two(5, 8).join(':');
  return `${[bytes.readUInt16LE(), ...two(2, 4)].join('-')} ${two(4, 7).join(':')}`;
}

/** Numbers and JSON columns stay what they are. Binary strings are hexadecimal. */
export function jsonOf(values: readonly Value[], columns: readonly Column[]): string {
  const fields = columns.map(({ name, type }, at) => {
    const value = values[at] ?? null;
    const isRaw =
      type === jsonType ||
      (numbers.includes(type) && /^-?(0|[1-9]\d*)(\.\d+)?(e-?\d+)?$/.test(value ?? ''));
    return `${JSON.stringify(name)}:${isRaw ? value : JSON.stringify(value)}`;
  });
  return `{${fields.join()}}`;
}

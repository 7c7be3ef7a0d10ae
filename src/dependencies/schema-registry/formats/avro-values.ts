/**
 * Avro's binary encoding. Values have the form that avsc gives them, but a long has 64 bits. A load
 * may also use Avro's JSON, which avsc cannot read without rounding longs.
 */

import type { Type } from 'avsc';
import { Digits } from '../../../services/load/exact-json.ts';
import type { OnDropped } from '../../../services/load/record-codec.ts';
import {
  branchesOf,
  defaultOf,
  fieldsOf,
  integerOf,
  isDefault,
  itemsOf,
  kindOf,
  symbolsOf,
} from './avro-types.ts';
import { entriesOf, hasMembers, ownValue, shown } from './load-values.ts';

/** Items such as null take no bytes. */
const mostEmptyItems = 10_000;

interface Encoding {
  /**
   * `avsc` wraps only ambiguous unions, and has Buffers. `any` also allows Avro's JSON, which wraps
   * each union and has bytes as text. A `default` wraps no union, and has bytes as text.
   */
  readonly form: 'avsc' | 'any' | 'default';
  /** Gets the name of each member that its record's schema lacks. */
  readonly onDropped?: OnDropped | undefined;
}

const notFinite: unknown[] = ['NaN', 'Infinity', '-Infinity'];
const isBytes = (type: Type): boolean => /^(bytes|fixed)$/.test(kindOf(type));

function varint(value: bigint | number): number[] {
  const bytes: number[] = [];
  let rest = (BigInt(value) << 1n) ^ (BigInt(value) >> 63n);
  for (; rest > 127n; rest >>= 7n) bytes.push(Number(rest & 127n) | 128);
  return [...bytes, Number(rest)];
}

/** An unwrapped union has at most one branch for each kind of JavaScript value. */
function holds(branch: Type, value: unknown): boolean {
  if (value instanceof Uint8Array) return isBytes(branch);
  if (hasMembers(value)) return /^(record|map)$/.test(kindOf(branch));
  if (Array.isArray(value)) return kindOf(branch) === 'array';
  return !isBytes(branch) && isDefault(branch, value);
}

/**
 * Whether `{ name: content }` is a bare map or record of the union, and not a wrapped branch. It is
 * bare if it can be encoded that way without dropping `name` or all members of `content`.
 */
function isUnwrapped(union: Type, name: string, content: unknown): boolean {
  const dropped = new Set<string | undefined>();
  const onDropped = (field: string): unknown => dropped.add(field.split('.').at(-1));
  try {
    encodeAvro(union, { [name]: content }, { form: 'avsc', onDropped });
  } catch {
    return false;
  }
  const isDropped = (member: string): boolean => dropped.has(member.split('.').at(-1));
  const members = hasMembers(content) ? Object.keys(content) : [];
  return !isDropped(name) && (members.length === 0 || !members.every(isDropped));
}

/** The index of the union's branch, or -1, and the value of that branch. */
function branchOf(union: Type, value: unknown, { form }: Encoding): [number, unknown] {
  const branches = branchesOf(union);
  const indexOf = (test: typeof holds): number => branches.findIndex((one) => test(one, value));
  if (form === 'default') return [indexOf(isDefault), value];
  const isAmbiguous = union.typeName === 'union:wrapped';
  if (hasMembers(value) && Object.keys(value).length === 1 && (isAmbiguous || form === 'any')) {
    const [name, content] = Object.entries(value)[0]!;
    const names = branches.map(({ branchName }) => branchName!);
    const short = names.filter((one) => form === 'any' && one.endsWith(`.${name}`));
    const at = names.indexOf(names.includes(name) || short.length !== 1 ? name : short[0]!);
    if (at >= 0 && (isAmbiguous || !isUnwrapped(union, name, content))) return [at, content];
  }
  if (isAmbiguous && value !== null) return [-1, value];
  const at = indexOf(holds);
  return [at < 0 && form === 'any' ? branches.findIndex(isBytes) : at, value];
}

/** In JSON, each character of a text is a byte. A Buffer becomes `{ type: 'Buffer', data }`. */
function bytesOf(value: unknown): unknown {
  if (typeof value === 'string' && !/[\u0100-\uffff]/.test(value))
    return Buffer.from(value, 'latin1');
  const { type, data } = Object(value);
  const isList = type === 'Buffer' && Array.isArray(data) && data.every((n) => n === (n & 255));
  return isList ? Buffer.from(data) : value;
}

/** Throws if the value does not fit. */
export function encodeAvro(type: Type, value: unknown, encoding: Encoding, path = ''): number[] {
  const reject = (): never => {
    throw new Error(`${path.slice(1) || 'the value'} must be ${type}, not ${shown(value)}`);
  };
  const inner = (of: Type, one: unknown, name: string | number) =>
    encodeAvro(of, one, encoding, `${path}.${name}`);
  const block = (items: number[][]) =>
    items.length > 0 ? [...varint(items.length), ...items.flat(), 0] : [0];
  const kind = kindOf(type);
  switch (kind) {
    case 'union': {
      const [at, content] = branchOf(type, value, encoding);
      if (at < 0) reject();
      return [...varint(at), ...encodeAvro(branchesOf(type)[at]!, content, encoding, path)];
    }
    case 'record': {
      if (!hasMembers(value)) return reject();
      const unknown = Object.keys(value).filter(
        (name) => value[name] !== undefined && !fieldsOf(type).some((one) => one.name === name),
      );
      for (const name of unknown)
        encoding.onDropped?.(`${type.name}.${name}`, 'the schema lacks that field');
      return fieldsOf(type).flatMap((field) => {
        const [given, at] = [ownValue(value, field.name), `${path}.${field.name}`];
        if (given !== undefined) return inner(field.type, given, field.name);
        if (defaultOf(field) === undefined && unknown.length > 0)
          throw new Error(`${at.slice(1)} is required, and ${unknown[0]} is not a field`);
        return encodeAvro(field.type, defaultOf(field), { form: 'default' }, at);
      });
    }
    case 'array':
      return Array.isArray(value)
        ? block(value.map((one, at) => inner(itemsOf(type), one, at)))
        : reject();
    case 'map':
      if (!hasMembers(value)) return reject();
      return block(
        entriesOf(value).map(([name, one]) => [
          ...varint(Buffer.byteLength(name)),
          ...Buffer.from(name),
          ...inner(itemsOf(type), one, name),
        ]),
      );
    case 'enum':
      return symbolsOf(type).includes(value as string)
        ? varint(symbolsOf(type).indexOf(value as string))
        : reject();
    case 'int':
    case 'long':
      return varint(integerOf(value, kind === 'int' ? 32 : 64) ?? reject());
  }
  let plain = value instanceof Digits ? Number(value) : value;
  if (encoding.form === 'default' && typeof value === 'string' && kind !== 'string')
    plain = isBytes(type) ? Buffer.from(value, 'latin1') : Number(value);
  else if (encoding.form === 'any' && isBytes(type)) plain = bytesOf(value);
  else if (encoding.form === 'any' && kind !== 'string' && notFinite.includes(value))
    plain = Number(value);
  return type.isValid(plain) ? [...type.toBuffer(plain)] : reject();
}

/** JSON text. Throws if the bytes do not fit, or claim more items than they can hold. */
export function decodeAvro(root: Type, bytes: Buffer): string {
  let position = 0;
  let itemsLeft = bytes.length + mostEmptyItems;
  const malformed = (): never => {
    throw new Error('the data is malformed');
  };

  function long(): bigint {
    let value = 0n;
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = bytes[position++] ?? malformed();
      value |= BigInt(byte & 127) << shift;
      if (byte < 128) return (value >> 1n) ^ -(value & 1n);
    }
    return malformed();
  }

  function key(): string {
    const length = Number(long());
    if (length < 0) malformed();
    position += length;
    return JSON.stringify(bytes.toString('utf8', position - length, position));
  }

  function blocks(item: () => string): string[] {
    const items: string[] = [];
    for (let count = Number(long()); count !== 0; count = Number(long())) {
      if (count < 0) long();
      itemsLeft -= Math.abs(count);
      if (itemsLeft < 0) malformed();
      for (let left = Math.abs(count); left > 0; left--) items.push(item());
    }
    return items;
  }

  function read(type: Type): string {
    switch (kindOf(type)) {
      case 'union': {
        const branch = branchesOf(type)[Number(long())] ?? malformed();
        const isWrapped = type.typeName === 'union:wrapped' && branch.typeName !== 'null';
        return isWrapped ? `{"${branch.branchName}":${read(branch)}}` : read(branch);
      }
      case 'record':
        return `{${fieldsOf(type).map((field) => `"${field.name}":${read(field.type)}`)}}`;
      case 'array':
        return `[${blocks(() => read(itemsOf(type)))}]`;
      case 'map':
        return `{${blocks(() => `${key()}:${read(itemsOf(type))}`)}}`;
      case 'enum':
        return `"${symbolsOf(type)[Number(long())] ?? malformed()}"`;
      case 'long':
        return String(long());
    }
    const { value, offset } = type.decode(bytes, position);
    position = offset < position ? malformed() : offset;
    return JSON.stringify(value);
  }

  const json = read(root);
  return position === bytes.length ? json : malformed();
}

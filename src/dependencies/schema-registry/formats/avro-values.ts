/** Avro's binary encoding. Values have the form that avsc gives them, but a long has 64 bits. */
import type { Type } from 'avsc';
import { Digits, stringifyExact } from '../../../services/load/exact-json.ts';
import { isObject } from '../../../services/load/json-text.ts';
import {
  branchesOf,
  defaultOf,
  fieldsOf,
  integerOf,
  isDefault,
  itemsOf,
  kindOf,
  ownValue,
  symbolsOf,
} from './avro-types.ts';

/** Items such as null take no bytes. */
const mostEmptyItems = 10_000;

const isMap = (value: unknown): value is Record<string, unknown> =>
  isObject(value) && !(value instanceof Digits) && !(value instanceof Uint8Array);

function varint(value: bigint | number): number[] {
  const bytes: number[] = [];
  let rest = (BigInt(value) << 1n) ^ (BigInt(value) >> 63n);
  for (; rest > 127n; rest >>= 7n) bytes.push(Number(rest & 127n) | 128);
  return [...bytes, Number(rest)];
}

/** An unwrapped union has at most one branch for each kind of JavaScript value. */
function holds(branch: Type, value: unknown): boolean {
  if (value instanceof Uint8Array) return /^(bytes|fixed)$/.test(kindOf(branch));
  if (isMap(value)) return /^(record|map)$/.test(kindOf(branch));
  if (Array.isArray(value)) return kindOf(branch) === 'array';
  return !/^(bytes|fixed)$/.test(kindOf(branch)) && isDefault(branch, value);
}

/** Throws if the value does not fit. A default has no wrapped unions, and its bytes are text. */
export function encodeAvro(type: Type, value: unknown, path = '', inDefault = false): number[] {
  const reject = (): never => {
    const shown = typeof value === 'bigint' ? value : stringifyExact(value);
    throw new Error(`${path.slice(1) || 'the value'} must be ${type}, not ${shown}`);
  };
  const inner = (of: Type, one: unknown, name: string | number) =>
    encodeAvro(of, one, `${path}.${name}`, inDefault);
  const block = (items: number[][]) =>
    items.length > 0 ? [...varint(items.length), ...items.flat(), 0] : [0];
  const kind = kindOf(type);
  switch (kind) {
    case 'union': {
      const isWrapped = type.typeName === 'union:wrapped' && !inDefault && value !== null;
      const [name, ...others] = isWrapped && isMap(value) ? Object.keys(value) : [];
      const at = branchesOf(type).findIndex((one) =>
        isWrapped ? one.branchName === name : (inDefault ? isDefault : holds)(one, value),
      );
      if (at < 0 || others.length > 0) reject();
      const content = isWrapped && isMap(value) ? value[name!] : value;
      return [...varint(at), ...encodeAvro(branchesOf(type)[at]!, content, path, inDefault)];
    }
    case 'record':
      if (!isObject(value) || value instanceof Digits) return reject();
      return fieldsOf(type).flatMap((field) => {
        const given = ownValue(value, field.name);
        if (given !== undefined) return inner(field.type, given, field.name);
        return encodeAvro(field.type, defaultOf(field), `${path}.${field.name}`, true);
      });
    case 'array':
      return Array.isArray(value)
        ? block(value.map((one, at) => inner(itemsOf(type), one, at)))
        : reject();
    case 'map':
      if (!isMap(value)) return reject();
      return block(
        Object.entries(value).map(([name, one]) => [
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
  if (inDefault && typeof value === 'string' && kind !== 'string')
    plain = /^(bytes|fixed)$/.test(kind) ? Buffer.from(value, 'latin1') : Number(value);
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

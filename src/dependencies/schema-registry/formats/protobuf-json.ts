/**
 * Makes a message from a value of a load. protobufjs reads Protobuf's JSON. This file passes it one
 * scalar or well-known type at a time, so that an error names its field, and so that a value can
 * also have what JSON lacks: bytes, a bigint, or a Timestamp as `{ seconds, nanos }`.
 */

import protobuf, { type Enum, type Field, type Type } from 'protobufjs';
import protojson from 'protobufjs/ext/protojson.js';
import { getOrCreate } from '../../../base/collections.ts';
import { Digits } from '../../../services/load/exact-json.ts';
import type { JsonObject } from '../../../services/load/json-text.ts';
import type { OnDropped } from '../../../services/load/record-codec.ts';
import { entriesOf, hasMembers, ownValue, shown } from './load-values.ts';
import { isMessage, keyTypeOf } from './protobuf-descriptor.ts';

/** The well-known types that are not objects with their fields in JSON. */
const forms = new Map([
  ['.google.protobuf.Timestamp', 'a time such as "2026-01-01T00:00:00Z"'],
  ['.google.protobuf.Duration', 'a duration such as "1.5s"'],
  ['.google.protobuf.FieldMask', 'camelCase paths such as "user.displayName,photo"'],
  ['.google.protobuf.Struct', 'a JSON object'],
  ['.google.protobuf.ListValue', 'a JSON array'],
  ['.google.protobuf.Value', 'a JSON value'],
]);
const wrapper = /^\.google\.protobuf\.(Double|Float|U?Int(32|64)|Bool|String|Bytes)Value$/;
const anyJson = /^\.google\.protobuf\.(Struct|ListValue|Value)$/;
const any = '.google.protobuf.Any';

interface Place {
  readonly path: string;
  readonly depth: number;
  readonly onDropped: OnDropped | undefined;
  /** Inside `{ fields: { a: { stringValue } } }`, which spells out the messages of a Struct. */
  readonly isSpelledOut?: boolean;
}

function reject(path: string, expected: string, value: unknown): never {
  throw new Error(`${path} must be ${expected}, not ${shown(value)}`);
}

/** Throws an Error that names the field that does not fit. */
export const messageOf = (type: Type, value: unknown, onDropped?: OnDropped): object =>
  readMessage(type, value, { path: type.name, depth: 0, onDropped });

function readMessage(type: Type, value: unknown, place: Place): object {
  const { fullName } = type;
  if (place.depth > protobuf.util.recursionLimit)
    throw new Error(`${place.path} is nested more than ${protobuf.util.recursionLimit} deep`);
  if (place.isSpelledOut) return readFields(type, value, place);
  if (wrapper.test(fullName) && !hasMembers(value)) return readWrapper(type, value, place);
  if (fullName === any && hasMembers(value) && '@type' in value) return readAny(type, value, place);
  // As a Value, `{}` is the JSON of an empty Struct. It spells out no field.
  const isEmptyJson =
    fullName === '.google.protobuf.Value' && hasMembers(value) && Object.keys(value).length === 0;
  if (anyJson.test(fullName))
    try {
      if (!isEmptyJson)
        return readFields(type, value, { ...place, isSpelledOut: true, onDropped: undefined });
    } catch {
      // Then it is plain JSON.
    }
  else if (!forms.has(fullName) || hasMembers(value)) return readFields(type, value, place);
  try {
    return protojson.fromJson(type, JSON.parse(JSON.stringify(value)));
  } catch {
    return reject(place.path, forms.get(fullName)!, value);
  }
}

function readWrapper({ fields: { value: field } }: Type, given: unknown, { path }: Place): object {
  const value = readScalar(field!.type, given, path);
  return String(value) === String(field!.typeDefault) && !Object.is(value, -0) ? {} : { value };
}

function readAny(type: Type, { '@type': url, ...rest }: JsonObject, place: Place): object {
  const inner = type.root.lookup(`.${String(url).split('/').at(-1)}`);
  if (!isMessage(inner))
    return reject(`${place.path}.@type`, 'a message of the file or of its imports', url);
  const { fullName } = inner;
  const isWellKnown = forms.has(fullName) || wrapper.test(fullName) || fullName === any;
  const content = isWellKnown && String(Object.keys(rest)) === 'value' ? rest.value : rest;
  const message = readMessage(inner, content, { ...place, depth: place.depth + 1 });
  const value = inner.encode(message).finish();
  return readFields(type, value.length > 0 ? { typeUrl: url, value } : { typeUrl: url }, place);
}

function fieldNamed({ fields, fieldsArray }: Type, name: string, place: Place): Field | undefined {
  if (Object.hasOwn(fields, name)) return fields[name];
  if (place.isSpelledOut) return undefined;
  return fieldsArray.find(({ declaringField: extension, jsonName, protoName }) =>
    extension
      ? name === `[${`${extension.parent!.fullName}.${extension.protoName}`.replace(/^\./, '')}]`
      : name === jsonName || name === protoName,
  );
}

/** For any other field, null means that it is not set. */
const holdsNull = ({ repeated, map, resolvedType, parent }: Field): boolean =>
  !repeated &&
  !map &&
  /^\.google\.protobuf\.(Null)?Value$/.test(resolvedType?.fullName ?? '') &&
  parent?.fullName !== '.google.protobuf.Value';

function readFields(type: Type, value: unknown, place: Place): object {
  const { path } = place;
  if (!hasMembers(value)) return reject(path, `an object with the fields of ${type.name}`, value);
  const known = Object.keys(type.fields);
  const inherited = known.filter((name) => ownValue(value, name) !== undefined);
  const message: Record<string, unknown> = Object.create(null);
  /** The name that has set each field. */
  const setBy = new Map<Field, string>();
  for (const name of new Set([...Object.keys(value), ...inherited])) {
    const field = fieldNamed(type, name, place);
    if (!field) throw new Error(`${path}.${name} is not a field: use ${known.join(', ')}`);
    message[field.name] ??= null;
    if (value[name] === undefined || (value[name] === null && !holdsNull(field))) continue;
    // `tags: isVip && ['vip']` leaves the field empty.
    if ((field.repeated || field.map) && !value[name]) continue;
    const other = setBy.get(field);
    if (other) throw new Error(`${path}.${name} and ${other} both set one field: remove one`);
    setBy.set(field, name);
    message[field.name] = readField(field, value[name], { ...place, path: `${path}.${name}` });
  }
  for (const { partOf, id, name } of setBy.keys())
    if (partOf?.fieldsArray.some((later) => later.id > id && setBy.has(later)))
      place.onDropped?.(`${type.name}.${name}`, `a later field of its oneof replaces it`);
  const missing = type.fieldsArray.find(({ required, name }) => required && !(name in message));
  if (missing !== undefined) throw new Error(`${path}.${missing.name} is required`);
  return type.create(message);
}

function readField(field: Field, value: unknown, place: Place): unknown {
  const { resolvedType: type } = field;
  const read = (one: unknown, path: string): unknown => {
    if (isMessage(type)) return readMessage(type, one, { ...place, path, depth: place.depth + 1 });
    return type ? readEnum(type, one, path) : readScalar(field.type, one, path);
  };
  const { path } = place;
  if (field.repeated)
    return Array.isArray(value)
      ? Array.from(value, (one, at) => read(one, `${path}.${at}`))
      : reject(path, 'an array', value);
  if (!field.map) return read(value, path);
  if (!hasMembers(value) && !Array.isArray(value)) reject(path, 'an object', value);
  const keyOf = (key: string): unknown =>
    keyTypeOf(field) === 'bool' && /^(true|false|0|1)$/.test(key)
      ? key
      : readScalar(keyTypeOf(field)!, key, `a key of ${path}`);
  return Object.fromEntries(
    entriesOf(value).map(([key, one]) => [keyOf(key), read(one, `${path}.${key}`)]),
  );
}

function readEnum({ name, fullName, values }: Enum, value: unknown, path: string): unknown {
  if (value === null && fullName === '.google.protobuf.NullValue') return 0;
  if (Object.hasOwn(values, String(value))) return values[String(value)];
  if (typeof value !== 'string') return readScalar('int32', value, path);
  return reject(path, `${name} (${Object.keys(values).join(', ')})`, value);
}

/** For each scalar type, a message with one such field. */
const holders = new Map<string, Type>();

function readScalar(type: string, value: unknown, path: string): unknown {
  const isFloat = type === 'float' || type === 'double';
  if (isFloat && value instanceof Digits) return Number(value);
  if (typeof value === (isFloat ? 'number' : type)) return value;
  if (type === 'bytes' && value instanceof Uint8Array) return value;
  const holder = getOrCreate(holders, type, () =>
    protobuf
      .parse(`syntax = "proto2"; message A { optional ${type} value = 1; }`)
      .root.lookupType('A'),
  );
  // Text keeps all digits of a bigint, a Long or a number of a load file.
  const given = /\d$/.test(type) && typeof value !== 'number' ? String(value) : value;
  // The library would read the line breaks in base64 as data.
  const json = type === 'bytes' && typeof given === 'string' ? given.replace(/[\r\n]/g, '') : given;
  try {
    if (json !== null) return Object(protojson.fromJson(holder, { value: json })).value;
  } catch {
    // The library's message lacks the field.
  }
  return reject(path, type === 'bytes' ? 'bytes or base64' : type, value);
}

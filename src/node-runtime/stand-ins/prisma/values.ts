/** Converts values between PostgreSQL's text format and Prisma's query engine. */
import { Buffer } from 'node:buffer';

type Parse = (text: string) => unknown;

interface PgTypes {
  getTypeParser(oid: number): Parse;
}

/** An object in late versions of Prisma 6. Earlier engines format their arguments themselves. */
export type ArgumentType = string | { readonly scalarType: string; readonly arity: string };

/** Prisma's `ColumnTypeEnum`. The type of a list is `listOffset` more. */
const column = {
  int32: 0,
  int64: 1,
  float: 2,
  double: 3,
  numeric: 4,
  boolean: 5,
  text: 7,
  date: 8,
  time: 9,
  dateTime: 10,
  json: 11,
  bytes: 13,
} as const;
const listOffset = 64;
const textListOid = 1009;
/** Enums and the types of extensions. */
const firstUserOid = 10_000;

const asText: Parse = (text) => text;
const withoutZone = (text: string): string => text.replace(/[+-]\d\d(:\d\d)?$/, '');
const instant: Parse = (text) => new Date(`${text.replace(' ', 'T')}Z`).toISOString();
const zonedInstant: Parse = (text) =>
  new Date(text.replace(' ', 'T').replace(/[+-]\d\d$/, '$&:00')).toISOString();

/** The OIDs of a type and of its array type. */
const types: readonly (readonly [oid: number, listOid: number, type: number, parse: Parse])[] = [
  [16, 1000, column.boolean, (text) => text === 't'],
  [17, 1001, column.bytes, (text) => [...Buffer.from(text.slice(2), 'hex')]], // bytea
  [18, 1002, column.text, asText], // "char"
  [19, 1003, column.text, asText], // name
  [20, 1016, column.int64, asText],
  [21, 1005, column.int32, Number], // smallint
  [23, 1007, column.int32, Number],
  [25, textListOid, column.text, asText],
  [26, 1028, column.int64, asText], // oid
  [114, 199, column.json, asText],
  [142, 143, column.text, asText], // xml
  [650, 651, column.text, asText], // cidr
  [700, 1021, column.float, Number],
  [701, 1022, column.double, Number],
  [790, 791, column.numeric, (text) => text.replace(/[$,]/g, '')], // money
  [869, 1041, column.text, asText], // inet
  [1042, 1014, column.text, asText], // char
  [1043, 1015, column.text, asText], // varchar
  [1082, 1182, column.date, asText],
  [1083, 1183, column.time, asText],
  [1114, 1115, column.dateTime, instant], // timestamp
  [1184, 1185, column.dateTime, zonedInstant], // timestamptz
  [1266, 1270, column.time, withoutZone], // timetz
  [1560, 1561, column.text, asText], // bit
  [1562, 1563, column.text, asText], // varbit
  [1700, 1231, column.numeric, asText],
  [2950, 2951, column.text, asText], // uuid
  [3802, 3807, column.json, asText], // jsonb
];

const typeOf = (oid: number) => types.find(([one, list]) => oid === one || oid === list);

/** Throws an Error with `type` for a type that the native engine cannot read either. */
export function columnTypeOf(oid: number): number {
  const [, listOid, type] = typeOf(oid) ?? [];
  if (type !== undefined) return oid === listOid ? type + listOffset : type;
  if (oid >= firstUserOid) return column.text;
  throw Object.assign(new Error(`Unsupported column type ${oid}`), { type: `OID ${oid}` });
}

export function parserOf(oid: number, pg: PgTypes): Parse {
  const [, listOid, , parse = asText] = typeOf(oid) ?? [];
  if (oid !== listOid) return parse;
  return (text) => eachValue(pg.getTypeParser(textListOid)(text), parse);
}

const eachValue = (value: unknown, parse: Parse): unknown =>
  Array.isArray(value)
    ? value.map((one) => eachValue(one, parse))
    : value === null
      ? null
      : parse(value as string);

/** For the engines that take JSON as values. They tell JSON's null from SQL's by a marker. */
export function withParsedJson(rows: readonly unknown[][], columns: readonly number[]): unknown[] {
  const parse: Parse = (text) => JSON.parse(text) ?? '$__prisma_null';
  return rows.map((row) =>
    row.map((value, at) =>
      columns[at]! % listOffset === column.json ? eachValue(value, parse) : value,
    ),
  );
}

export function argumentOf(value: unknown, type: ArgumentType | undefined): unknown {
  if (value === null || typeof type !== 'object' || type === null) return value;
  if (Array.isArray(value) && type.arity === 'list')
    return value.map((one) => argumentOf(one, { ...type, arity: 'scalar' }));
  // With a space, the text is also valid as a time of day.
  if (type.scalarType === 'datetime')
    return new Date(value as string).toISOString().replace('T', ' ');
  if (type.scalarType !== 'bytes') return value;
  return typeof value === 'string' ? Buffer.from(value, 'base64') : Buffer.from(value as number[]);
}

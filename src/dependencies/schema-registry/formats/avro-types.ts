/**
 * Parses Avro schemas with avsc. It checks defaults by older rules than Avro 1.12, and confuses
 * enum symbols with members of Object, so those two are kept here.
 */
import type Avsc from 'avsc';
import type { Type, types } from 'avsc';
import { Digits, parseExact } from '../../../services/load/exact-json.ts';
import { isObject, type JsonObject } from '../../../services/load/json-text.ts';
import { ownValue } from './load-values.ts';

const builtIn =
  /^(null|boolean|int|long|float|double|bytes|string|record|error|enum|array|map|fixed)$/;
const declared = new WeakMap<object, JsonObject>();

/** Undefined if the field or enum has none. */
export const defaultOf = (owner: types.Field | Type): unknown => declared.get(owner)?.default;
export const symbolsOf = (type: Type): string[] => declared.get(type)!.symbols as string[];
export const fieldsOf = (type: Type): types.Field[] => (type as types.RecordType).fields;
export const branchesOf = (type: Type): Type[] => (type as types.WrappedUnionType).types;
export const sizeOf = (type: Type): number => (type as types.FixedType).size;
/** Of an array or a map. */
export const itemsOf = (type: Type): Type =>
  ((type as types.ArrayType).itemsType ?? (type as types.MapType).valuesType) as Type;
export const kindOf = ({ typeName }: Type): string =>
  typeName === 'error' ? 'record' : typeName.replace(/:.*/, '');

export const parseSchema = (text: string): unknown =>
  parseExact(text, (digits) => /^-?\d{16,}$/.test(digits));

/** Undefined if the value is not an integer of that size. */
export function integerOf(value: unknown, bits: number): bigint | undefined {
  const isExact = value instanceof Digits && /^-?\d+$/.test(value.text);
  const number = value instanceof Digits ? Number(value) : value;
  if (!isExact && typeof value !== 'bigint' && !Number.isSafeInteger(number)) return undefined;
  const integer = BigInt(String(isExact ? value : number));
  return BigInt.asIntN(bits, integer) === integer ? integer : undefined;
}

/** Each text may use the types of those before it. Returns the last. Throws if one is invalid. */
export function parseTypes(avsc: typeof Avsc, texts: readonly string[]): Type {
  const fields: types.Field[] = [];
  const adapted = new Set<unknown>();
  const typeHook = (schema: unknown, options: Partial<Avsc.ForSchemaOptions>): Type | undefined => {
    if (!isObject(schema) || adapted.has(schema)) return undefined;
    const { fields: given, symbols, type: name } = schema;
    const isReference = typeof name === 'string' && !builtIn.test(name);
    if (isReference) return avsc.Type.forSchema(name, options);
    const bare: Record<string, unknown> = { ...schema };
    if (Array.isArray(given)) bare.fields = given.map((one) => ({ ...one, default: undefined }));
    if (Array.isArray(symbols)) {
      const escaped = (name: unknown) => (String(name) in Object.prototype ? `${name}_` : name);
      Object.assign(bare, { symbols: symbols.map(escaped), default: escaped(schema.default) });
    }
    adapted.add(bare);
    const type = avsc.Type.forSchema(bare as Avsc.Schema, options);
    declared.set(type, schema);
    for (const [at, field] of (fieldsOf(type) ?? []).entries()) {
      declared.set(field, (given as JsonObject[])[at]!);
      fields.push(field);
    }
    return type;
  };
  const options = { registry: Object.create(null), noAnonymousTypes: true, typeHook };
  const types = texts.map((text) => avsc.Type.forSchema(parseSchema(text) as Avsc.Schema, options));
  for (const field of fields) {
    const value = defaultOf(field);
    // Java reads "NaN" and "1.5" as numbers here.
    const isFloatText =
      /^(float|double)$/.test(field.type.typeName) &&
      /^(NaN|[+-]?(Infinity|[\d.]+(e[+-]?\d+)?))$/i.test(String(value));
    if (
      value === undefined ||
      isDefault(field.type, value) ||
      (isFloatText && typeof value === 'string')
    )
      continue;
    throw new Error(
      `the default of ${field.name} must be ${field.type}, not ${JSON.stringify(value)}`,
    );
  }
  return types.at(-1)!;
}

/** As `Schema.isValidDefault` in Java: any branch of a union, and any text for an enum or a fixed. */
export function isDefault(type: Type, value: unknown): boolean {
  const isMap = isObject(value) && !(value instanceof Digits);
  switch (kindOf(type)) {
    case 'union':
      return branchesOf(type).some((branch) => isDefault(branch, value));
    case 'record':
      return (
        isMap &&
        fieldsOf(type).every((field) => {
          const given = ownValue(value, field.name);
          return given === undefined
            ? defaultOf(field) !== undefined
            : isDefault(field.type, given);
        })
      );
    case 'array':
      return Array.isArray(value) && value.every((one) => isDefault(itemsOf(type), one));
    case 'map':
      return isMap && Object.values(value).every((one) => isDefault(itemsOf(type), one));
    case 'int':
    case 'long':
      return integerOf(value, type.typeName === 'int' ? 32 : 64) !== undefined;
    case 'float':
    case 'double':
      return typeof value === 'number' || value instanceof Digits;
    case 'null':
    case 'boolean':
      return type.isValid(value);
    default:
      return typeof value === 'string';
  }
}

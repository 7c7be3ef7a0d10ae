/** Lists the fields of a zod schema with their types, bounds and defaults. */
import { expect } from 'vitest';
import * as z from 'zod';
import { code, table } from './markdown.ts';

interface Shape {
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Shape[];
  readonly oneOf?: readonly Shape[];
  readonly items?: Shape;
  readonly prefixItems?: readonly Shape[];
  readonly properties?: Readonly<Record<string, Shape>>;
  readonly additionalProperties?: Shape | boolean;
  readonly required?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly default?: unknown;
  readonly description?: string;
}

export interface Field {
  /** `*` stands for any element of an array or a record. */
  readonly path: readonly string[];
  readonly name: string;
  readonly type: string;
  /** The default, `required`, or empty. */
  readonly fallback: string;
  /** From the schema's `describe`. */
  readonly description: string;
}

/** `isLeaf` selects the fields whose parts are documented elsewhere. */
export function fieldsOf(schema: z.ZodType, isLeaf = (_name: string) => false): Field[] {
  const walk = (shape: Shape, path: readonly string[], name: string): Field[] => {
    if (isLeaf(name)) return [];
    const { items, additionalProperties: values, properties = {}, required = [] } = shape;
    const own = Object.entries(properties).flatMap(([key, field]) => {
      const inner = { path: [...path, key], name: name === '' ? key : `${name}.${key}` };
      const fallback = required.includes(key) ? 'required' : defaultOf(field);
      const found = {
        ...inner,
        type: typeOf(field),
        fallback,
        description: field.description ?? '',
      };
      return [found, ...walk(field, inner.path, inner.name)];
    });
    return [
      ...own,
      ...(shape.anyOf ?? shape.oneOf ?? []).flatMap((member) => walk(member, path, name)),
      ...(items ? walk(items, [...path, '*'], `${name}[]`) : []),
      ...(typeof values === 'object' ? walk(values, [...path, '*'], `${name}.<name>`) : []),
    ];
  };
  const all = walk(
    z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }) as Shape,
    [],
    '',
  );
  return all.filter((field, index) => all.findIndex(({ name }) => name === field.name) === index);
}

function defaultOf({ default: value }: Shape): string {
  const text = JSON.stringify(value) ?? '{}';
  return text === '{}' || text === '[]' || text.length > 40 ? '' : code(text);
}

/** Longer lists have a table of their own. */
const mostChoices = 8;

function typeOf(shape: Shape): string {
  const literal = (value: unknown): string => code(JSON.stringify(value));
  const members = shape.anyOf ?? shape.oneOf;
  if (members) return [...new Set(members.map(typeOf))].filter(Boolean).join(' or ');
  if ('const' in shape) return literal(shape.const);
  if (shape.enum && shape.enum.length <= mostChoices) return shape.enum.map(literal).join(', ');
  if (shape.prefixItems) return `[${shape.prefixItems.map(typeOf).join(', ')}]`;
  if (shape.type === 'array') return 'array';
  const { minimum, maximum = Number.MAX_SAFE_INTEGER } = shape;
  if (minimum === undefined || minimum === Number.MIN_SAFE_INTEGER)
    return [shape.type ?? []].flat().join(' or ');
  return maximum === Number.MAX_SAFE_INTEGER ? `${minimum} or more` : `${minimum}–${maximum}`;
}

/** The default goes with the values, because most fields have none. */
const valuesOf = ({ type, fallback }: Field): string =>
  [type, fallback === '' || fallback === 'required' ? fallback : `default ${fallback}`]
    .filter(Boolean)
    .join('; ');

export const fieldTable = (fields: readonly Field[], describe: (field: Field) => string): string =>
  table(
    ['field', 'values', 'meaning'],
    fields.map((field) => {
      const meaning = describe(field);
      expect(meaning, `the meaning of ${field.name}`).not.toBe('');
      return [code(field.name), valuesOf(field), meaning];
    }),
  );

/** The fields of one kind of fault or activity, for a table cell. */
export function parametersOf(schema: z.ZodType, common: readonly string[]): string {
  return fieldsOf(schema, (name) => name !== '')
    .filter(({ name }) => name !== 'kind' && !common.includes(name))
    .map((field) => `${code(field.name)} (${valuesOf(field)})`)
    .join(', ');
}

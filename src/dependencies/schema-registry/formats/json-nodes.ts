/** Reads a JSON Schema into a graph in which each `$ref` is replaced by its target. */

import { isObject, type JsonObject } from '../../../services/load/json-text.ts';
import { refused } from '../errors.ts';
import type { Imports } from './format.ts';

/** The keywords of a schema, with nodes for its subschemas. The graph may have cycles. */
export type JsonNode = JsonObject;

/** The schemas `true` and `false`. */
export const anything: JsonNode = {};
export const nothing: JsonNode = { not: anything };

const types = ['null', 'boolean', 'object', 'array', 'number', 'integer', 'string'];
const lists = ['required', 'enum', 'allOf', 'anyOf', 'oneOf'];
const namedSchemas = ['properties', 'patternProperties', 'dependentSchemas'];
const subschemas = [
  ...['items', 'prefixItems', 'additionalItems', 'contains', 'additionalProperties'],
  ...['propertyNames', 'allOf', 'anyOf', 'oneOf', 'not', 'if', 'then', 'else'],
];

/** Throws if the structure is invalid or a reference has no target. */
export function linkSchema(text: string, imports: Imports): JsonNode {
  const root: unknown = JSON.parse(text);
  const documents = new Map<string, unknown>(
    [...imports].map(([name, one]) => [name, JSON.parse(one)]),
  );
  for (const one of [...documents.values(), root])
    if (isObject(one) && typeof one.$id === 'string') documents.set(one.$id.replace(/#$/, ''), one);
  const linked = new Map<object, JsonNode>();

  function link(schema: unknown, document: unknown, hops = 0): JsonNode {
    if (typeof schema === 'boolean') return schema ? anything : nothing;
    if (!isObject(schema)) throw new Error(`${JSON.stringify(schema)} is not a schema`);
    if (hops > 100) throw new Error(`$ref ${schema.$ref} refers to itself`);
    if (typeof schema.$ref === 'string')
      return link(...targetOf(schema.$ref, document, documents), hops + 1);
    if (linked.has(schema)) return linked.get(schema)!;
    checkKeywords(schema);
    const node = { ...schema };
    linked.set(schema, node);
    const child = (one: unknown): JsonNode => link(one, document);
    for (const [key, value] of Object.entries(schema)) {
      if (subschemas.includes(key))
        node[key] = Array.isArray(value) ? value.map(child) : child(value);
      if (namedSchemas.includes(key))
        node[key] = Object.fromEntries(
          Object.entries(value as JsonObject).map(([name, one]) => [name, child(one)]),
        );
    }
    return node;
  }
  return link(root, root);
}

function checkKeywords(schema: JsonObject): void {
  for (const type of [schema.type ?? []].flat())
    if (!types.includes(type as string)) throw new Error(`unknown type ${JSON.stringify(type)}`);
  for (const key of lists)
    if (key in schema && !Array.isArray(schema[key])) throw new Error(`${key} must be an array`);
  for (const key of namedSchemas)
    if (key in schema && !isObject(schema[key])) throw new Error(`${key} must be an object`);
}

function targetOf(
  ref: string,
  from: unknown,
  documents: ReadonlyMap<string, unknown>,
): [schema: unknown, document: unknown] {
  const [name = '', pointer = ''] = ref.split('#');
  if (/^[^/]/.test(pointer)) throw refused(`the anchor in $ref ${ref}`, 'use a JSON pointer');
  const base = String((from as JsonObject).$id);
  const absolute = URL.canParse(name, base) ? new URL(name, base).href : name.replace(/^\.\//, '');
  const document = name === '' ? from : (documents.get(name) ?? documents.get(absolute));
  let schema = document;
  for (const step of decodeURIComponent(pointer).split('/').slice(1))
    schema = (schema as JsonObject | undefined)?.[step.replaceAll('~1', '/').replaceAll('~0', '~')];
  if (schema === undefined) throw new Error(`$ref ${ref} is not in the schema or its references`);
  return [schema, document];
}

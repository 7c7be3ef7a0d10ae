/**
 * A JSON Schema can read another's data if it accepts every value that the other accepts. As in
 * Confluent's registry, a new required property with a default is accepted too.
 */

import { type JsonObject, sortedJson } from '../../../services/load/json-text.ts';
import { refused } from '../errors.ts';
import { anything, type JsonNode, nothing } from './json-nodes.ts';

type Compare = (writer: JsonNode, reader: JsonNode, path: string) => string[];

const upperBounds = ['maximum', 'exclusiveMaximum', 'maxLength', 'maxItems', 'maxProperties'];
const lowerBounds = ['minimum', 'exclusiveMinimum', 'minLength', 'minItems', 'minProperties'];
/** A change in a schema with one of these is refused instead of guessed. */
const undecided = [
  ...['allOf', 'not', 'if', 'patternProperties', 'propertyNames', 'prefixItems', 'contains'],
  ...['dependencies', 'dependentRequired', 'dependentSchemas', 'unevaluatedProperties'],
];

export function jsonProblems(written: JsonNode, read: JsonNode): string[] {
  const results = new Map<JsonNode, Map<JsonNode, string[]>>();
  const compare: Compare = (writer, reader, path) => {
    const known = results.get(writer) ?? new Map<JsonNode, string[]>();
    results.set(writer, known);
    if (!known.has(reader)) {
      // A recursive schema meets this pair again before it has a result.
      known.set(reader, []);
      known.set(reader, [...new Set(problemsOf(writer, reader, path, compare))]);
    }
    return known.get(reader)!;
  };
  return compare(written, read, '#');
}

function problemsOf(writer: JsonNode, reader: JsonNode, path: string, compare: Compare): string[] {
  if (writer === nothing || reader === anything || isSame(writer, reader, new Map())) return [];
  if (reader === nothing) return [`${path} is not allowed by the reader`];
  const keyword = undecidedIn(writer) ?? undecidedIn(reader);
  if (keyword !== undefined)
    throw refused(
      `comparing JSON Schemas with ${keyword} (at ${path})`,
      "set the subject's compatibility to NONE",
    );
  const [written, read] = [branchesOf(writer), branchesOf(reader)];
  if (written !== undefined) return written.flatMap((one) => compare(one, reader, path));
  if (read !== undefined) {
    const fits = read.some((one) => compare(writer, one, path).length === 0);
    return fits ? [] : [`${path} matches no alternative of the reader`];
  }
  const child = (key: string): string[] =>
    compare(childOf(writer, key), childOf(reader, key), `${path}/${key}`);
  const may = (type: string): boolean => (writer.type ?? type) === type;
  return [
    ...narrowed(writer, reader).map((key) => `${path} has a narrower ${key} in the reader`),
    ...(may('array') ? child('items') : []),
    ...(may('object')
      ? [...child('additionalProperties'), ...propertyProblems(writer, reader, path, compare)]
      : []),
  ];
}

const childOf = (node: JsonNode, key: string): JsonNode => (node[key] as JsonNode) ?? anything;

function undecidedIn(node: JsonNode): string | undefined {
  if (Array.isArray(node.items)) return 'tuples';
  const others = ['type', 'properties', 'required', 'items', 'enum', 'additionalProperties'];
  if ((node.oneOf ?? node.anyOf) && others.some((key) => key in node))
    return 'oneOf or anyOf beside other constraints';
  return undecided.find((key) => key in node);
}

const branchesOf = (node: JsonNode): JsonNode[] | undefined =>
  Array.isArray(node.type)
    ? node.type.map((type) => ({ ...node, type }))
    : ((node.oneOf ?? node.anyOf) as JsonNode[] | undefined);

const valuesOf = (node: JsonNode): string[] | undefined =>
  ('const' in node ? [node.const] : (node.enum as unknown[] | undefined))?.map(sortedJson);

/** The keywords of the reader that reject some value of the writer. */
function narrowed(writer: JsonNode, reader: JsonNode): string[] {
  return Object.keys(reader).filter((key) => {
    const [was, is] = [writer[key], reader[key]];
    if (was === is) return false;
    if (upperBounds.includes(key)) return !(Number(was) <= Number(is));
    if (lowerBounds.includes(key)) return !(Number(was) >= Number(is));
    if (key === 'multipleOf') return !Number.isInteger(Number(was) / Number(is));
    if (key === 'type') return !(was === 'integer' && is === 'number');
    if (key === 'enum' || key === 'const') {
      const allowed = new Set(valuesOf(reader));
      return !valuesOf(writer)?.every((one) => allowed.has(one));
    }
    return key === 'pattern' || (key === 'uniqueItems' && is === true);
  });
}

function propertyProblems(
  writer: JsonNode,
  reader: JsonNode,
  path: string,
  compare: Compare,
): string[] {
  const namesOf = (node: JsonNode): string[] => Object.keys(childOf(node, 'properties'));
  const property = (node: JsonNode, name: string): JsonNode => {
    const own = childOf(node, 'properties');
    return Object.hasOwn(own, name) ? childOf(own, name) : childOf(node, 'additionalProperties');
  };
  const requires = (node: JsonNode, name: string): boolean =>
    Array.isArray(node.required) && node.required.includes(name);
  return [...new Set([...namesOf(writer), ...namesOf(reader)])].flatMap((name) => {
    const [was, is, at] = [
      property(writer, name),
      property(reader, name),
      `${path}/properties/${name}`,
    ];
    if (requires(reader, name) && !requires(writer, name) && !('default' in is))
      return [`${at} is required only by the reader, and has no default`];
    const problems = compare(was, is, at);
    return problems.length > 0 && was === anything
      ? [`${at} is added to an open content model`]
      : problems;
  });
}

function isSame(a: unknown, b: unknown, seen: Map<object, Set<object>>): boolean {
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return a === b;
  if (seen.get(a)?.has(b)) return true;
  seen.set(a, (seen.get(a) ?? new Set<object>()).add(b));
  return Object.keys({ ...a, ...b }).every((key) =>
    isSame((a as JsonObject)[key], (b as JsonObject)[key], seen),
  );
}

/** Sample values from the classes and structs that Java, Kotlin, Python and Go sources declare. */

import { anyOf } from '../../base/patterns.ts';
import { formats, valueFor } from './values.ts';

interface Field {
  readonly name: string;
  readonly type: string;
}

/** By name: the fields, or the first constant of an enum. */
export type Types = ReadonlyMap<string, readonly Field[] | string>;

const mostDepth = 4;

export function typesIn(sources: readonly string[]): Types {
  const types = new Map<string, Field[] | string>();
  const parents = new Map<string, string>();
  for (const source of sources) {
    for (const [, name, body] of source.matchAll(/^(?:type |\t)(\w+) struct \{\n(.*?)^\t?\}/gms))
      types.set(name!, goFields(body!));
    for (const [, name, parent = '', body] of source.matchAll(
      /^class (\w+)(?:\((.*)\))?:.*\n((?:[ \t].*\n|\n)*)/gm,
    )) {
      const constant = /^\s+\w+ *= *['"]([^'"]*)/m.exec(body!)?.[1];
      types.set(name!, parent.includes('Enum') && constant ? constant : pythonFields(body!));
      parents.set(name!, parent);
    }
    if (!/^package [\w.]+\.\w+;?$|;$/m.test(source)) continue;
    for (const part of source.split(/\b(?=(?:class|record|enum) [A-Z]\w*[\s({<])/).slice(1)) {
      const [, kind, name, rest] = /^(\w+) (\w+)(.*)/s.exec(part)!;
      const constant = /\{\s*(?:@\w+(?:\(.*\))?\s*)*(\w+)/.exec(rest!)?.[1] ?? '';
      types.set(name!, kind === 'enum' ? constant : javaFields(rest!));
      parents.set(name!, /^\s*extends (\w+)/.exec(rest!)?.[1] ?? '');
    }
  }
  for (const [name, parent] of parents) {
    const [own, inherited] = [types.get(name), types.get(parent)];
    if (Array.isArray(own) && Array.isArray(inherited)) types.set(name, [...inherited, ...own]);
  }
  return types;
}

const goFields = (body: string): Field[] =>
  [...body.matchAll(/^\s*([A-Z]\w*) +(\S+)(.*)/gm)].flatMap(([, name, type, tag]) => {
    const stated = /json:"([^",]+)/.exec(tag!)?.[1];
    return stated === '-' ? [] : [{ name: stated ?? name!, type: type! }];
  });

const pythonFields = (body: string): Field[] =>
  [...body.matchAll(/^ {1,4}([a-z]\w*): *([^=#\n]+)/gm)].map(([, name, type]) => ({
    name: name!,
    type: type!,
  }));

/** A local variable is indented further, and has no modifier. */
const javaField = new RegExp(
  String.raw`^(?: {1,4}|\t|\s*(?=private|protected)) ?(?:(?:private|protected|public|final)\s+)*` +
    String.raw`(?!return|package|import|throw)([\w.]+(?:<.*>|\[\])?)\s+([\w-]+)\s*[;=]`,
  'gm',
);

/** `rest` follows the name of the type. A database assigns the fields that are left out. */
function javaFields(rest: string): Field[] {
  const text = rest
    .replace(/\/\*.*?\*\/|\/\/[^\n]*/gs, '')
    .replace(/@(GeneratedValue|JsonIgnore|Version|CreationTimestamp|UpdateTimestamp)\b[^;]*;/g, '')
    .replace(/@JsonProperty\("([\w-]+)"\)([^;,]*? )\w+(?=\s*[;,)=])/g, '$2$1')
    .replace(/@[\w:]+(\((?:"[^"]*"|[^()"])*\))?/g, '');
  const header = /^\s*\(([^)]*)\)/.exec(text)?.[1];
  const kotlin = [...(header ?? '').matchAll(/va[lr] (\w+): *([\w<>]+)/g)];
  if (kotlin.length > 0) return kotlin.map(([, name, type]) => ({ name: name!, type: type! }));
  const declared = header
    ? `${header},`.matchAll(/([\w.]+(?:<.*?>|\[\])?)\s+([\w-]+)\s*,/g)
    : text.matchAll(javaField);
  return [...declared].map(([, type, name]) => ({ name: name!, type: type! }));
}

/** A value of `type`, for a field called `name`. */
export function sampleOf(types: Types, type: string, name = '', depth = 0): unknown {
  const item = /^\*?\[\](.+)|^(?:Optional\[)?(?:[Ll]ist|[Ss]et|Collection)[<[](.+)[>\]]|^(.+)\[\]$/
    .exec(type.trim())
    ?.slice(1)
    .find(Boolean);
  if (item !== undefined)
    return depth < mostDepth ? [sampleOf(types, item, name.replace(/s$/, ''), depth + 1)] : [];
  if (/^(Map|map|Dict|dict)\b/.test(type)) return {};
  const literal = /Literal\[['"]([^'"]*)/.exec(type)?.[1];
  const words = type.match(/\w+/g) ?? [];
  const declared = literal ?? words.map((word) => types.get(word)).find(Boolean);
  if (typeof declared === 'string') return declared;
  if (declared !== undefined) {
    if (depth >= mostDepth) return undefined;
    const fields = declared.map((one) => [
      one.name,
      sampleOf(types, one.type, one.name, depth + 1),
    ]);
    return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
  }
  const guess = valueFor(name);
  const has = (pattern: RegExp): boolean => words.some((word) => pattern.test(word));
  if (has(/^(u?int\d*|integer|long|short|float\d*|double|(big)?decimal|biginteger|positive\w+)$/i))
    return typeof guess === 'number' ? guess : 1;
  if (has(/^bool(ean)?$/i)) return true;
  if (has(/^UUID\d?$/)) return formats.uuid;
  if (has(/^EmailStr$/)) return formats.email;
  if (has(/^(LocalDate|date)$/)) return formats.date;
  if (has(/^LocalDateTime$/)) return formats.datetime!.slice(0, 19);
  if (has(/^(Time|Instant|Date|Timestamp|\w+DateTime|datetime)$/)) return formats.datetime;
  if (!has(/^str(ing)?$/i)) return guess;
  return typeof guess === 'object' ? 'sample' : String(guess);
}

/** The values that code may parse: of the types that it names, or one with the keys it reads. */
export function bodiesIn(types: Types, code: string): unknown[] {
  const keys = [
    ...code.matchAll(/(?<!environ|headers|config|args)(?:\[|\.get\()['"]([a-z_]\w*)['"]/g),
  ];
  const named = [...new Set(code.match(/\b[A-Za-z]\w+\b/g))].filter((word) => {
    const fields = types.get(word);
    return Array.isArray(fields) && fields.length > 0 && !notData.test(word);
  });
  return [
    ...named.slice(0, 3).map((word) => sampleOf(types, word)),
    ...(keys.length > 0 ? [Object.fromEntries(keys.map(([, key]) => [key, valueFor(key!)]))] : []),
  ];
}

const notData = anyOf(
  /(service|controller|handlers?|repo(sitory)?|server|config\w*|settings|app(lication)?)$/i,
  /(producer|consumer|client|listener|response|store|api|impl)$/i,
);

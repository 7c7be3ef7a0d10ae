/**
 * The routes and record handlers in Java, Python and Go sources. Nothing inside a real process can
 * be watched, so these are guesses, and count only once the running service accepts them.
 */

import type { Request } from './documents.ts';
import { bodiesIn, sampleOf, type Types } from './types.ts';

/** From each match to the next one, or a function's worth of text. */
const sectionsOf = (source: string, start: RegExp): string[] =>
  source
    .split(new RegExp(`(?=${start.source})`, 'm'))
    .filter((part) => part !== undefined && new RegExp(`^(?:${start.source})`).test(part))
    .map((part) => part.slice(0, 2_500));

const pathOf = (...parts: string[]): string =>
  `/${parts.join('/').split('/').filter(Boolean).join('/')}`.replace(
    /[{<](?:\w+:(?=\w+>))?(\w+)[^}>]*[}>]/g,
    ':$1',
  );

export function requestsIn(types: Types, sources: readonly string[]): Request[] {
  return sources.flatMap((source) => [
    ...springRequests(types, source),
    ...pythonRequests(types, source, sources),
    ...goRequests(types, source, sources),
  ]);
}

const requestParameter =
  /@RequestParam(?:\((?:[^)"]*?(?<!Value ?= ?)"(\w+)")?[^)]*\))?\s+(?:final )?([\w<>]+)\s+(\w+)/g;

function springRequests(types: Types, source: string): Request[] {
  const [head = '', ...body] = source.split(/\bclass [A-Z]/);
  const literal = (text: string): string =>
    /^@\w+\([^)"]*(?<!(?:consumes|produces) ?= ?)"([^"]*)"/.exec(text)?.[1] ?? '';
  const prefix = literal(sectionsOf(head, /@RequestMapping/)[0] ?? '');
  return sectionsOf(body.join(''), /@(?:Get|Post|Put|Patch|Request)Mapping/).map((text) => {
    const signature = text.split(/\)\s*(?:throws [\w, ]+|: [\w<>?]+ )?\{\s*$/m)[0]!;
    const method =
      /^@(?!Request)(\w+)Mapping|RequestMethod\.(\w+)/.exec(signature)?.slice(1).find(Boolean) ??
      'POST';
    const [, first, second] =
      /@RequestBody(?:\([^)]*\))?\s+(?:@\w+\s+|final\s+)*([\w.]+(?:<.*?>)?)(?:: *(\w+))?/.exec(
        signature,
      ) ?? [];
    const query = [...signature.matchAll(requestParameter)].map(([, stated, type, own]) => [
      stated ?? own!,
      sampleOf(types, type!, stated ?? own),
    ]);
    return {
      method: method.toUpperCase(),
      path: pathOf(prefix, literal(text)),
      body: first === undefined ? undefined : sampleOf(types, second ?? first),
      query: Object.fromEntries(query),
    };
  });
}

/** The path without a prefix, and with each that the sources give to a router. */
function prefixed(path: string, prefixes: readonly string[]): string[] {
  const distinct = [...new Set(prefixes)].slice(0, 6);
  const nested = distinct.flatMap((outer) =>
    distinct.flatMap((inner) => (inner === outer ? [] : pathOf(outer, inner))),
  );
  const slash = path.length > 1 && path.endsWith('/') ? '/' : '';
  const all = ['', ...distinct, ...nested].map((prefix) => pathOf(prefix, path) + slash);
  return [
    ...new Set(path === '/' ? all.flatMap((one) => [one, `${one}/`.replace('//', '/')]) : all),
  ];
}

const matchesIn = (sources: readonly string[], pattern: RegExp): string[] =>
  sources.flatMap((source) => [...source.matchAll(pattern)].map(([, found]) => found!));

function pythonRequests(types: Types, source: string, sources: readonly string[]): Request[] {
  return sectionsOf(source, /@\w+\.(?:route|post|put|patch)\(/).flatMap((text) => {
    const [, verb, path = ''] = /^@\w+\.(\w+)\(\s*(?:['"]([^'"]*))?/.exec(text)!;
    const method =
      verb === 'route' ? (/methods=.*(POST|PUT|PATCH)/.exec(text)?.[1] ?? 'GET') : verb!;
    const [body] = bodiesIn(types, text.slice(text.indexOf('def ')));
    const prefixes = matchesIn([source, ...sources], /prefix ?= ?['"](\/[^'"]*)/g);
    return prefixed(path, prefixes).map((one) => ({
      method: method.toUpperCase(),
      path: one,
      body,
    }));
  });
}

function goRequests(types: Types, source: string, sources: readonly string[]): Request[] {
  const routes = source.matchAll(
    /\.(POST|PUT|PATCH|Post|Put|Patch|HandleFunc|Handle)\(\s*"(?:([A-Z]+) )?(\/[^"]*|)",(.*)/g,
  );
  return [...routes].flatMap((match) => {
    const [, verb, stated, path, rest] = match;
    const listed = /Methods\(\D*?(POST|PUT|PATCH|GET|DELETE)/i.exec(rest!)?.[1];
    const method = (
      stated ??
      listed ??
      (verb!.startsWith('Handle') ? 'POST' : verb!)
    ).toUpperCase();
    const handlers = rest!.includes('func(')
      ? [source.slice(match.index, match.index + 1_500)]
      : (rest!.match(/\w+/g) ?? [])
          .reverse()
          .flatMap((name) =>
            matchesIn(
              sources,
              new RegExp(`^func (?:\\([^)]*\\) )?${name}\\(.*?\\n(.*?)^\\}`, 'gms'),
            ),
          );
    const bodies = handlers.flatMap((code) => {
      const inline = /\bvar \w+ struct \{\n.*?\n\s*\}/s.exec(code)?.[0];
      return inline ? [inlineBody(inline, types)] : bodiesIn(types, code).slice(0, 1);
    });
    const prefixes = matchesIn(
      [source, ...sources],
      /\.(?:Group|Route|PathPrefix|Mount)\(\s*"(\/?[\w/-]+)"/g,
    );
    return prefixed(path!, prefixes).flatMap((one) =>
      (bodies.length > 0 ? bodies.slice(0, 2) : [undefined]).map((body) => ({
        method,
        path: one,
        body,
      })),
    );
  });
}

function inlineBody(struct: string, types: Types): unknown {
  const fields = [...struct.matchAll(/^\s*\w+ +(\S+) +`.*json:"([^",]+)/gm)];
  return Object.fromEntries(fields.map(([, type, name]) => [name, sampleOf(types, type!, name)]));
}

export interface RecordSample {
  readonly body: unknown;
  readonly headers?: Readonly<Record<string, string>>;
}

/** What the consumer of a topic most likely parses. */
export function recordIn(
  types: Types,
  sources: readonly string[],
  topic: string,
): RecordSample | undefined {
  const start = /@KafkaListener|@Incoming|@\w+\.(?:subscriber|agent)\(|json\.Unmarshal\(|\.value\b/;
  const handlers = sources.flatMap((source) =>
    [...source.matchAll(new RegExp(start, 'g'))].map(({ 0: found, index }) =>
      // A Go variable is declared before it is parsed into.
      source.slice(found.startsWith('json') ? Math.max(0, index - 200) : index, index + 1_200),
    ),
  );
  const spelling = (text: string): string => text.toLowerCase().replace(/[^a-z]/g, '');
  const isNamed = (code: string): number =>
    Number(spelling(code.slice(0, 300)).includes(spelling(topic)));
  for (const code of handlers.sort((a, b) => isNamed(b) - isNamed(a))) {
    const [body] = bodiesIn(types, code);
    if (body === undefined) continue;
    const type = code.match(/\b[A-Z]\w+/g)?.find((word) => Array.isArray(types.get(word)));
    const declaring = sources.find((one) => new RegExp(`\\b(class|record) ${type}\\b`).test(one));
    const inPackage = /^package ([\w.]+\.\w+)/m.exec(declaring ?? '')?.[1];
    // Spring's deserializer takes the class from this header.
    const isTyped = inPackage && sources.some((one) => one.includes('JsonDeserializer'));
    return { body, ...(isTyped && { headers: { __TypeId__: `${inPackage}.${type}` } }) };
  }
  return undefined;
}

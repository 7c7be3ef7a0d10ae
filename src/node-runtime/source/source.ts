/** The JavaScript of a file, and the source maps that lead back to what the user wrote. */

import remapping from '@jridgewell/remapping';
import {
  AnyMap,
  type DecodedSourceMap,
  decodedMap,
  LEAST_UPPER_BOUND,
  originalPositionFor,
  TraceMap,
} from '@jridgewell/trace-mapping';
import type MagicString from 'magic-string';
import { getOrCreate } from '../../base/collections.ts';
import { dirname, fileURLToPath, resolve } from '../../base/paths.ts';
import { fileCache } from '../../base/project-cache.ts';
import { isFile, readText } from '../loader/package-files.ts';
import { type Format, formatOf, packageAround } from '../loader/resolve.ts';
import { withoutIdleTimer } from '../stand-ins/kafkajs-idle-timer.ts';
import { isCompiled } from '../typescript/compiled-files.ts';
import { transpile } from '../typescript/transpile.ts';
import { isUserFile, rememberSource, sourceText } from './sites.ts';

/** Lines and columns start at 1. */
export interface Position {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

export class Source {
  readonly path: string;
  readonly code: string;
  /** Whether the code was generated from other text: it is TypeScript or has a source map. */
  readonly isGenerated: boolean;
  readonly #makeMap: (() => TraceMap) | null;
  #map: TraceMap | null = null;

  constructor(path: string, code: string, isGenerated: boolean, makeMap: (() => TraceMap) | null) {
    this.path = path;
    this.code = code;
    this.isGenerated = isGenerated;
    this.#makeMap = makeMap;
  }

  /** Its sources are absolute paths. Null while the code is the file's own text. */
  get map(): TraceMap | null {
    this.#map ??= this.#makeMap?.() ?? null;
    return this.#map;
  }

  /** The code after `edits`, which were made on this code. */
  edited(edits: MagicString): Source {
    return new Source(this.path, edits.toString(), this.isGenerated, () => {
      const { mappings } = edits.generateDecodedMap({ hires: 'boundary' });
      const own = { version: 3, names: [], sources: [this.path], mappings } as DecodedSourceMap;
      if (this.map === null) return traceMap(own, own.sources);
      // The library reads sources as URLs, so paths pass through it as indexes.
      const { sources } = this.map;
      const inner = { ...decodedMap(this.map), sources: sources.map((_, index) => `${index}`) };
      const joined = remapping([own, inner as DecodedSourceMap], () => null, {
        decodedMappings: true,
      });
      const paths = joined.sources.map((index) => sources[Number(index)] ?? null);
      return traceMap(joined as DecodedSourceMap, paths);
    });
  }

  /** Null for code that the compiler added, such as its helpers. */
  original(line: number, column: number): Position | null {
    const { map } = this;
    if (map === null) return { file: this.path, line, column };
    if (line < 1) return null;
    const at = { line, column: Math.max(0, column - 1) };
    let found = originalPositionFor(map, at);
    if (found.source === null) found = originalPositionFor(map, { ...at, bias: LEAST_UPPER_BOUND });
    if (found.source === null) return null;
    return { file: found.source, line: found.line, column: found.column + 1 };
  }
}

export interface ReadSource {
  readonly source: Source;
  readonly format: Format | 'unsaid';
}

const sources = fileCache<ReadSource>();

export const hasSource = (path: string): boolean => sources.has(path);

/** Reads a file once, and transpiles it if it is TypeScript. */
export function readSource(path: string): ReadSource {
  return getOrCreate(sources, path, () =>
    isCompiled(path) ? readTypeScript(path) : readJavaScript(path),
  );
}

function readTypeScript(path: string): ReadSource {
  const { code, format, map } = transpile(path);
  const makeMap = map === null ? null : () => traceMap(decodedMap(new TraceMap(map)), [path]);
  return { source: new Source(path, code, true, makeMap), format };
}

function readJavaScript(path: string): ReadSource {
  const code = withoutIdleTimer(readText(path));
  const format = formatOf(path);
  const map = isUserFile(path) && format !== 'json' ? shippedMap(path, code) : null;
  return { source: new Source(path, code, map !== null, map && (() => map)), format };
}

function traceMap(
  { mappings, names }: ReturnType<typeof decodedMap>,
  paths: (string | null)[],
): TraceMap {
  const map = new TraceMap({ version: 3, names, sources: paths, mappings } as DecodedSourceMap);
  map.resolvedSources = paths.map((path) => path ?? '');
  return map;
}

/** The source map that compiled code names. As in Node, a broken one is ignored. */
function shippedMap(path: string, code: string): TraceMap | null {
  const url = /^\/\/# sourceMappingURL=(\S+)\s*$/.exec(
    code.slice(code.lastIndexOf('//# sourceMappingURL=')),
  )?.[1];
  if (url === undefined) return null;
  try {
    const isInline = url.startsWith('data:');
    const file = isInline ? path : resolve(dirname(path), decodeURIComponent(url));
    if (!isFile(file)) return null;
    const inline = (): string => Buffer.from(url.slice(url.indexOf(',') + 1), 'base64').toString();
    const map = new AnyMap(isInline ? inline() : readText(file));
    const paths = map.resolvedSources.map((source) => pathOfSource(source, file));
    for (const [index, source] of paths.entries()) {
      const text = map.sourcesContent?.[index];
      if (typeof text === 'string') rememberSource(source, text);
    }
    const hasSources = paths.some((source) => sourceText(source) !== null);
    return hasSources ? traceMap(decodedMap(map), paths) : null;
  } catch {
    return null;
  }
}

function pathOfSource(source: string, mapFile: string): string {
  if (source.startsWith('file:')) return fileURLToPath(source);
  const bundled = /^webpack:\/\/[^/]*\/(.*)$/.exec(source)?.[1];
  if (bundled === undefined) return resolve(dirname(mapFile), source);
  return resolve(packageAround(mapFile)?.directory ?? dirname(mapFile), bundled);
}

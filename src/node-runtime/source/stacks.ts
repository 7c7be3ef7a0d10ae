/**
 * Stack traces of simulated programs. Frames in user code name the original source. Ordeal's own
 * frames below the program's are dropped, so a stack reads the same with and without a probe.
 * Errors that have no frame in a simulated program are formatted as before.
 */
import { unescape as percentDecoded } from 'node:querystring';
import { encodedMappings } from '@jridgewell/trace-mapping';
import type { SourceSite } from '../probe/probe.ts';
import { isUserFile, siteAt, sourceText } from './sites.ts';
import type { Source } from './source.ts';
import { siteOfSyntaxError } from './syntax-error.ts';

type Prepare = (error: Error, frames: NodeJS.CallSite[]) => unknown;

/** By script URL. Null for packages, whose positions are not mapped. */
const scripts = new Map<string, Source | null>();
const userFiles = new Set<string>();
const location = /(?<=^|[( ])((?:\/|[A-Za-z]:)[^\s()]*):(\d+):(\d+)(?=\)?$)/;
const frameLine = /^\s+at (?:async )?(?:[^(]*\()?(\/.*?):(\d+):(\d+)\)?$/;
let installed: Prepare | undefined;

/**
 * Registers code that is about to be evaluated, and returns the comments that name it for stacks
 * and debuggers. `variant` tells apart several compilations of one file.
 */
export function registerScript(source: Source, variant: string): string {
  const { path, isGenerated } = source;
  const isMapped = isGenerated || isUserFile(path);
  // A debugger needs generated code under another URL than its source.
  const suffix = variant || (isGenerated ? 'compiled' : '');
  const url = path.replace(/[\s'"()]/g, percentEncoded) + (suffix && `?${suffix}`);
  scripts.set(url, isMapped ? source : null);
  const map = suffix === '' ? null : source.map;
  for (const file of map?.resolvedSources ?? [path]) if (isUserFile(file)) userFiles.add(file);
  const named = `\n//# sourceURL=${url}`;
  if (map === null) return named;
  const sources = map.resolvedSources;
  const json = JSON.stringify({
    ...{ version: 3, names: map.names, mappings: encodedMappings(map) },
    ...{ sources, sourcesContent: sources.map(sourceText) },
  });
  const data = Buffer.from(json).toString('base64');
  return `${named}\n//# sourceMappingURL=data:application/json;base64,${data}`;
}

const percentEncoded = (character: string): string =>
  /['()]/.test(character)
    ? `%${character.charCodeAt(0).toString(16)}`
    : encodeURIComponent(character);

/** Puts the formatter in front of the current one, unless it is already in place. */
export function mapStacks(): void {
  const previous = Error.prepareStackTrace as Prepare | undefined;
  if (previous !== undefined && previous === installed) return;
  installed = (error, frames) => {
    const texts = frames.map(String);
    const first = texts.findIndex(isSimulated);
    if (first < 0 && previous !== undefined) return previous(error, frames);
    const kept = texts.filter((text, index) => first < 0 || index < first || isSimulated(text));
    return [headerOf(error), ...kept.map((text) => `    at ${mapFrame(text)}`)].join('\n');
  };
  Error.prepareStackTrace = installed;
}

const isSimulated = (frame: string): boolean => scripts.has(location.exec(frame)?.[1] ?? '');

function headerOf(error: Error): string {
  try {
    return Error.prototype.toString.call(error);
  } catch {
    return 'Error';
  }
}

function mapFrame(frame: string): string {
  return frame.replace(location, (whole, url: string, line: string, column: string) => {
    const found = scripts.get(url)?.original(Number(line), Number(column));
    return found ? `${found.file}:${found.line}:${found.column}` : whole;
  });
}

/**
 * The innermost line of user code in an error's stack. Engines disagree about columns, so the site
 * is the start of that line.
 */
export function siteOfError(error: unknown): SourceSite | null {
  const known = siteOfSyntaxError(error);
  if (known !== null && isUserFile(known.file)) return known;
  const stack = (error as { stack?: unknown } | null | undefined)?.stack;
  if (typeof stack !== 'string') return null;
  for (const text of stack.split('\n')) {
    // The frame is still unmapped if the program has installed a formatter of its own.
    const [, file = '', line] = frameLine.exec(mapFrame(text)) ?? [];
    if (userFiles.has(file)) return siteAt(file, Number(line));
  }
  return null;
}

/** The innermost line of user code on the current stack. */
export function siteOfCaller(): SourceSite | null {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 64;
  const here = new Error();
  Error.stackTraceLimit = limit;
  return siteOfError(here);
}

/** The program's synchronous frames on the current stack, innermost first, packages included. */
export function callerFrames(): { name: string; file: string; line: number; column: number }[] {
  return scriptFrames().map(({ name, url, line, column }) => ({
    name,
    ...(scripts.get(url)?.original(line, column) ?? { file: percentDecoded(url), line, column }),
  }));
}

/** The file of the program's innermost frame, without applying its source map. */
export function callerFile(): string | null {
  const [frame] = scriptFrames();
  return frame === undefined ? null : percentDecoded(frame.url.replace(/\?\w+$/, ''));
}

function scriptFrames(): { name: string; url: string; line: number; column: number }[] {
  const { stackTraceLimit, prepareStackTrace } = Error;
  Error.stackTraceLimit = 1000;
  Error.prepareStackTrace = (_, frames) => frames.join('\n');
  const { stack = '' } = new Error();
  Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  return stack.split('\n').flatMap((frame) => {
    const [, url = '', line, column] = location.exec(frame) ?? [];
    if (!scripts.has(url) || frame.startsWith('async ')) return [];
    // The engines name a module's own code after the `eval` that compiled it.
    const [, name = ''] = /^(?:new )?(?:\S*\.)?(?!eval )([\w$#]+) [[(]/.exec(frame) ?? [];
    return [{ name, url, line: Number(line), column: Number(column) }];
  });
}

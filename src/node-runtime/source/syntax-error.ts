import type { SourceSite } from '../probe/probe.ts';
import { siteAt } from './sites.ts';

const sites = new WeakMap<object, SourceSite>();

/** The error for a file that does not parse. Its stack has no frame in that file. */
export function syntaxErrorAt(message: string, file: string, line: number, column: number): Error {
  const error = new SyntaxError(`${message} (in ${file}:${line}:${column})`);
  sites.set(error, siteAt(file, line, column));
  return error;
}

export const siteOfSyntaxError = (error: unknown): SourceSite | null =>
  sites.get(error as object) ?? null;

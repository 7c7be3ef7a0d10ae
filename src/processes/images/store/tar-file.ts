/** Reads a tar file, which may be gzipped, in constant memory. */

import * as fs from 'node:fs';
import { createRequire } from 'node:module';
import { posix } from 'node:path';
import type * as Tar from 'tar';

let loaded: typeof Tar | undefined;

/** Loaded on demand, because a warm start reads no archive. */
export function tar(): typeof Tar {
  loaded ??= createRequire(import.meta.url)('tar');
  return loaded!;
}

/** Each piece is valid until the next one is read. */
export function* piecesOf(path: string): Iterable<Uint8Array> {
  const [file, piece] = [fs.openSync(path, 'r'), Buffer.allocUnsafe(1 << 16)];
  try {
    for (let length = fs.readSync(file, piece); length > 0; length = fs.readSync(file, piece))
      yield piece.subarray(0, length);
  } finally {
    fs.closeSync(file);
  }
}

/** Throws the parser's first error. */
export function feed(path: string, parser: Tar.Parser): void {
  let [problem, isComplete]: [unknown, boolean] = [undefined, false];
  parser.on('error', (error) => (problem ??= error)).on('eof', () => (isComplete = true));
  for (const piece of piecesOf(path)) {
    parser.write(piece as Buffer);
    if (problem) throw problem;
  }
  parser.end();
  if (problem || !isComplete) throw problem ?? new Error('it is truncated, or is no tar file');
}

/** To get an entry's content, `visit` listens for its `data`. */
export function forEachEntry(path: string, visit: (entry: Tar.ReadEntry) => void): void {
  const onReadEntry = (entry: Tar.ReadEntry): void => {
    visit(entry);
    entry.resume();
  };
  feed(path, new (tar().Parser)({ strict: true, maxDecompressionRatio: Infinity, onReadEntry }));
}

/** An entry's name as an absolute path, with the archive as the root. */
export const nameOf = (path: string): string => posix.resolve('/', path);

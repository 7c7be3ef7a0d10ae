/** Reads a tar file, which may be gzipped, in constant memory. */

import * as fs from 'node:fs';
import { createRequire } from 'node:module';
import { posix } from 'node:path';
import { Inflate } from 'pako';
import type * as Tar from 'tar';

let loaded: typeof Tar | undefined;

/** Loaded on demand, because a warm start reads no archive. */
export function tar(): typeof Tar {
  loaded ??= createRequire(import.meta.url)('tar');
  return loaded!;
}

export function* piecesOf(path: string): Generator<Buffer> {
  const file = fs.openSync(path, 'r');
  try {
    for (;;) {
      const piece = Buffer.allocUnsafe(1 << 16);
      const length = fs.readSync(file, piece);
      if (length === 0) return;
      yield piece.subarray(0, length);
    }
  } finally {
    fs.closeSync(file);
  }
}

/** The synchronous functions of tar and zlib would hold the whole archive in memory. */
function* inflated(pieces: Iterable<Uint8Array>): Generator<Uint8Array> {
  const inflate = new Inflate();
  const output: Uint8Array[] = [];
  inflate.onData = (piece) => output.push(piece);
  for (const piece of pieces) {
    inflate.push(piece);
    if (inflate.err) throw new Error(inflate.msg);
    yield* output.splice(0);
  }
}

/** The input for a reader, which stops at the archive's end marker. */
export function* inputOf(path: string): Generator<Uint8Array> {
  const [first] = piecesOf(path);
  const magic = first?.toString('hex', 0, 2);
  yield* magic === '1f8b' ? inflated(piecesOf(path)) : piecesOf(path);
  // The library decompresses zstd, and for that it reads all input first.
  if (magic !== '28b5') throw new Error('it is truncated, or is no tar file');
}

export const entriesOf = (path: string): Iterable<Tar.ReadEntrySync> =>
  tar().entriesSync(inputOf(path), { strict: true });

/** An entry's name as an absolute path, with the archive as the root. */
export const nameOf = (path: string): string => posix.resolve('/', path);

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { decodeText } from '../../node-runtime/loader/text-encoding.ts';

export const mebibyte = 1024 * 1024;

/**
 * Reads a file or a pipe as UTF-8 or UTF-16, without its byte order mark. Throws what the file
 * system throws, or a RangeError if there are more than `mostBytes`.
 */
export function readTextFile(path: string, mostBytes: number): string {
  return decodeText(readAtMost(path, mostBytes)).toWellFormed();
}

function readAtMost(path: string, mostBytes: number): Buffer {
  const handle = openSync(path, 'r');
  try {
    const { size } = fstatSync(handle);
    const chunks: Buffer[] = [];
    for (let total = 0; Math.max(size, total) <= mostBytes;) {
      const chunk = Buffer.allocUnsafe(Math.max(size - total, 65_536));
      const read = readSync(handle, chunk, 0, chunk.length, null);
      if (read === 0) return Buffer.concat(chunks);
      chunks.push(chunk.subarray(0, read));
      total += read;
    }
    throw new RangeError(`${path} is larger than the limit of ${mostBytes / mebibyte} MiB`);
  } finally {
    closeSync(handle);
  }
}

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

export const mebibyte = 1024 * 1024;

/**
 * Reads a file or a pipe as UTF-8 or, as Windows PowerShell writes it, UTF-16. Throws what the file
 * system throws, or a RangeError if there are more than `mostBytes`.
 */
export function readTextFile(path: string, mostBytes: number): string {
  const bytes = readAtMost(path, mostBytes);
  const [first, second] = bytes;
  if (bytes.length % 2 === 0) {
    if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0))
      return bytes.toString('utf16le');
    if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0))
      return bytes.swap16().toString('utf16le');
  }
  return bytes.toString('utf8');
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

/** Reads stored files in bounded time and memory. */
import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs';
import { UsageError } from '../exit.ts';

/** Throws a UsageError, before reading, for a larger file or for a pipe or a device. */
export function readLimited(file: string, mostMiB: number): string {
  const found = statSync(file);
  if (!found.isFile()) throw new UsageError(`${file} is not a regular file. Remove it`);
  if (found.size > mostMiB * 1_048_576)
    throw new UsageError(`${file} is larger than the limit of ${mostMiB} MiB. Remove or split it`);
  return readFileSync(file, 'utf8');
}

/** The first 256 bytes of a file; empty if it is not a readable regular file. */
export function readStart(file: string): string {
  try {
    if (!statSync(file).isFile()) return '';
    const bytes = Buffer.alloc(256);
    const descriptor = openSync(file, 'r');
    try {
      return bytes.toString('utf8', 0, readSync(descriptor, bytes, 0, bytes.length, 0));
    } finally {
      closeSync(descriptor);
    }
  } catch {
    return '';
  }
}

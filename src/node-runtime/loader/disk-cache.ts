/**
 * Keeps what is expensive to compute on the real disk, between runs. Every cache publishes its
 * entries through this file. An entry is made under another name and then renamed, so processes
 * that share a cache never see half of one.
 */
import { type Channel, channel } from 'node:diagnostics_channel';
import fs from 'node:fs';
import { createRequire } from 'node:module';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { crc32c } from '../../base/crc32c.ts';

const {
  accessSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
  writeSync,
} = fs;
const packages = join(createRequire(import.meta.url).resolve('acorn/package.json'), '../..');

/** The path of an entry in `node_modules/.cache/ordeal`. Null if there is no `node_modules`. */
export const cacheFile = (name: string): string | null =>
  basename(packages) === 'node_modules' ? join(packages, '.cache/ordeal', name) : null;

/** The folder that all projects of the user share. */
export const userCachePath = (): string =>
  join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'ordeal');

/** Creates that folder. Null if it cannot be written. */
export function userCacheFolder(): string | null {
  try {
    const folder = userCachePath();
    mkdirSync(folder, { recursive: true });
    accessSync(folder, fs.constants.W_OK);
    return folder;
  } catch {
    return null;
  }
}

/** Null if the file is missing or damaged. */
export function readCached(path: string): Uint8Array | null {
  try {
    const stored = readFileSync(path);
    const bytes = stored.subarray(4);
    return stored.readUInt32BE(0) === crc32c(bytes) >>> 0 ? bytes : null;
  } catch {
    return null;
  }
}

/** Has a message for each call of `announceEntry`. The process is then busy for seconds. */
export const entryStarts: Channel = channel('ordeal:cache-entry');

/** Prints that an entry is being computed. Of several workers, only the first prints it. */
export function announceEntry(path: string, message: string): void {
  entryStarts.publish(path);
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(`${path}.announced`, '', { flag: 'wx' });
    writeSync(2, `${message}\n`);
  } catch {
    // Another worker has printed it, or the installation is read-only.
  }
}

/** A trial is the same with and without these bytes, so a failure to write them is ignored. */
export function writeCached(path: string, bytes: Uint8Array): void {
  try {
    const checksum = Buffer.alloc(4);
    checksum.writeUInt32BE(crc32c(bytes) >>> 0);
    addFileEntry(path, Buffer.concat([checksum, bytes]));
    rmSync(`${path}.announced`, { force: true });
  } catch {
    // A read-only installation computes the bytes in each run.
  }
}

export function addFileEntry(path: string, bytes: Uint8Array, mode = 0o666): void {
  addEntry(path, (aside) => {
    writeFileSync(join(aside, 'file'), bytes, { mode });
    return join(aside, 'file');
  });
}

/**
 * `make` gets an empty folder, and returns the file or folder in it that becomes the entry. `remove`
 * then deletes the rest. Throws what `make` or the file system throws.
 */
export function addEntry(
  path: string,
  make: (aside: string) => string,
  remove = (aside: string): void => rmSync(aside, { recursive: true, force: true }),
): void {
  mkdirSync(dirname(path), { recursive: true });
  const aside = mkdtempSync(`${path}.`);
  try {
    publishEntry(make(aside), path);
  } finally {
    remove(aside);
  }
}

/** Replaces a file. A folder that another process has published meanwhile stays. */
export function publishEntry(draft: string, path: string): void {
  try {
    renameSync(draft, path);
  } catch (error) {
    if (!existsSync(path)) throw error;
  }
}

/**
 * The steps and images of start-ups, in one folder that all workers and projects of the user share.
 * A file gets its name only when it is complete, and that name has its checksum. Whatever is
 * missing or damaged is made again, so a failure to read or write changes no trial.
 */

import { createHash, randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { getOrCreate } from '../../base/collections.ts';
import { publishEntry, userCacheFolder } from '../../node-runtime/loader/disk-cache.ts';
import type { Step } from './step.ts';

const usualMostBytes = 2 ** 31;
/** A worker that has chosen an image opens it within this time. */
const inUseMs = 30_000;

/** By path, the state in which a file's checksum was found to be right. */
const verified = new Map<string, string>();
/** By path. */
const parsed = new Map<string, readonly Step[]>();
const mostParsed = 200;

/** Null if the folder cannot be made, or if another user could read the memory in an image. */
export function snapshotFolder(): string | null {
  const parent = userCacheFolder();
  if (parent === null) return null;
  const folder = join(parent, 'snapshots');
  return attempt(() => {
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    const found = fs.lstatSync(folder);
    if (!found.isDirectory() || found.uid !== process.getuid!()) return null;
    if (found.mode & 0o077) fs.chmodSync(folder, 0o700);
    return folder;
  });
}

export class SnapshotCache {
  readonly folder: string | null;
  readonly #mostBytes: number;

  constructor(folder: string | null, mostBytes = usualMostBytes) {
    this.folder = folder;
    this.#mostBytes = mostBytes;
  }

  /** The stored steps of that command, by key. */
  stepsOf(identity: string): Map<string, Step[]> {
    if (parsed.size > mostParsed) parsed.clear();
    const steps = this.#intact(identity).flatMap((path) =>
      getOrCreate(parsed, path, () => attempt(() => parse(fs.readFileSync(path, 'utf8'))) ?? []),
    );
    return Map.groupBy(steps, ({ key }) => key);
  }

  addSteps(identity: string, steps: readonly Step[]): void {
    const draft = steps.length > 0 ? this.newDraft() : null;
    if (draft === null) return;
    try {
      fs.writeFileSync(draft, JSON.stringify(steps, withBase64), { mode: 0o600, flag: 'wx' });
      if (this.add(draft, identity) !== null) return;
    } catch {
      // The disk is full.
    }
    attempt(() => fs.rmSync(draft, { force: true }));
  }

  /** The path of the image of that step, if there is one. */
  imageOf({ id }: Step): string | undefined {
    return this.#intact(id)[0];
  }

  /** The path of a file to write and then `add`. Null if the cache has no room. */
  newDraft(): string | null {
    const { folder } = this;
    return folder !== null && this.#evict(folder) ? join(folder, `${randomUUID()}.draft`) : null;
  }

  /** Returns the new path of the draft, or null if it has stayed where it was. */
  add(draft: string, name: string): string | null {
    return attempt(() => {
      const path = join(this.folder!, `${name}.${checksumOf(draft)}`);
      publishEntry(draft, path);
      verified.set(path, stateOf(path));
      this.#evict(this.folder!);
      return path;
    });
  }

  /** Removes the damaged files of that name, and marks the others as used. */
  #intact(name: string): string[] {
    const { folder } = this;
    const names = folder === null ? [] : (attempt(() => fs.readdirSync(folder)) ?? []);
    return names
      .filter((one) => one.startsWith(`${name}.`))
      .map((one) => join(folder!, one))
      .filter((path) => attempt(() => use(path)));
  }

  /** Removes what was used least recently. Returns whether the rest is within the limit. */
  #evict(folder: string): boolean {
    const files = (attempt(() => fs.readdirSync(folder)) ?? [])
      .map((name) => join(folder, name))
      .flatMap((path) => attempt(() => ({ path, stats: fs.statSync(path) })) ?? [])
      .sort((a, b) => a.stats.atimeMs - b.stats.atimeMs);
    let bytes = files.reduce((sum, { stats }) => sum + stats.size, 0);
    for (const { path, stats } of files) {
      const isInUse = Date.now() - Math.max(stats.atimeMs, stats.mtimeMs) < inUseMs;
      // A worker that was killed has left that draft.
      if (isInUse || !(bytes > this.#mostBytes || path.endsWith('.draft'))) continue;
      attempt(() => fs.rmSync(path, { force: true, recursive: true }));
      bytes -= stats.size;
    }
    return bytes <= this.#mostBytes;
  }
}

function use(path: string): boolean {
  const state = stateOf(path);
  if (verified.get(path) !== state && !path.endsWith(`.${checksumOf(path)}`)) {
    fs.rmSync(path, { force: true });
    return false;
  }
  fs.utimesSync(path, new Date(), fs.statSync(path).mtime);
  verified.set(path, stateOf(path));
  return true;
}

/** Setting the time of use rounds that of the modification to the millisecond. */
function stateOf(path: string): string {
  const { ino, size, mtime } = fs.statSync(path);
  return `${ino} ${size} ${mtime.getTime()}`;
}

function checksumOf(path: string): string {
  const [hash, piece] = [createHash('sha1'), Buffer.allocUnsafe(1 << 20)];
  const file = fs.openSync(path, 'r');
  try {
    for (let length = 1; length > 0; hash.update(piece.subarray(0, length)))
      length = fs.readSync(file, piece, 0, piece.length, null);
  } finally {
    fs.closeSync(file);
  }
  return hash.digest('hex').slice(0, 16);
}

function withBase64(this: Record<string, unknown>, name: string, value: unknown): unknown {
  return name === 'bytes' ? (this.bytes as Buffer).toString('base64') : value;
}

const parse = (text: string): Step[] =>
  JSON.parse(text, (name, value) => (name === 'bytes' ? Buffer.from(value, 'base64') : value));

/** Another worker may have removed a file, and the disk may be full or read-only. */
function attempt<T>(call: () => T): T | null {
  try {
    return call();
  } catch {
    return null;
  }
}

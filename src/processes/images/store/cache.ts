/**
 * The unpacked images of the user. Each has a folder, named by its hash, that appears and
 * disappears by a rename. Its users hold a shared lock on it. Only the process that has a draft
 * adds or removes images.
 */

import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { publishEntry, userCacheFolder } from '../../../node-runtime/loader/disk-cache.ts';
import { type Image, ImageError } from '../image.ts';
import { type Description, hashOf } from './configuration.ts';
import { isOpenAs, lock } from './locks.ts';
import { normalizeTree, removeTree, statOf, storeOwners } from './tree.ts';

/** Raise it when the stored files or settings change. Other entries are then unpacked again. */
const version = 1;

interface Stored extends Omit<Image, 'root'> {
  readonly version: number;
  readonly bytes: number;
  /** The state of the file `witness`, which has an owner. A copy may have lost the owners. */
  readonly witness: string;
}

/** By folder, the locks that this process holds until it ends. */
const locks = new Map<string, number>();

/** Private, because an image may hold secrets and programs that set the user id. */
export function cacheFolder(): string {
  const [parent, user] = [userCacheFolder(), process.getuid!()];
  const spare = join(tmpdir(), `ordeal-images-${user}`);
  for (const folder of parent === null ? [spare] : [join(parent, 'images'), spare]) {
    try {
      fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
      const stats = (folder === spare ? fs.lstatSync : fs.statSync)(folder);
      if (!stats.isDirectory() || stats.uid !== user) continue;
      if ((stats.mode & 0o7777) !== 0o700) fs.chmodSync(folder, 0o700);
      return fs.realpathSync(folder);
    } catch {
      // The next folder may do.
    }
  }
  throw new ImageError('no folder can hold the images: set XDG_CACHE_HOME to a folder of yours');
}

/** Keeps the image from eviction until this process ends. Undefined if it is not in the cache. */
export function useImage(cache: string, id: string): Image | undefined {
  const folder = join(cache, hashOf(id));
  const [stored, held] = [storedIn(folder), locks.get(folder)];
  // The user may have removed or changed the folder.
  if (held !== undefined && !(stored && isOpenAs(folder, held))) {
    fs.closeSync(held);
    locks.delete(folder);
  }
  const file = stored && (locks.get(folder) ?? lock(folder, 'shared'));
  if (stored === undefined || file === undefined) return undefined;
  locks.set(folder, file);
  fs.utimesSync(folder, new Date(), new Date());
  return { id, root: join(folder, 'root'), settings: stored.settings };
}

/** `unpack` creates the folder that it gets. */
export function addImage(
  draft: string,
  { id, created, settings }: Description,
  unpack: (root: string) => void,
): Image {
  const cache = dirname(draft);
  const [folder, made, most] = [join(cache, hashOf(id)), join(draft, 'image'), mostBytes()];
  if (statOf(folder) && !removeIfUnused(folder, draft))
    throw new ImageError(`${folder} has changed while a process uses it: end that process`);
  fs.mkdirSync(made, { recursive: true, mode: 0o700 });
  fs.writeFileSync(join(made, 'witness'), '');
  const { ok, problem } = storeOwners(`1 1 ${made}/witness\0`);
  if (!ok)
    throw new ImageError(
      `${cache} cannot store the owners of an image's files (${problem}): set XDG_CACHE_HOME ` +
        'to a folder on a file system with extended attributes, such as ext4, XFS or Btrfs',
    );
  unpack(join(made, 'root'));
  const bytes = normalizeTree(join(made, 'root'), created);
  const stored: Stored = { version, id, settings, bytes, witness: witnessOf(made) };
  fs.writeFileSync(join(made, 'image.json'), JSON.stringify(stored));
  evict(cache, draft, most - bytes);
  publishEntry(made, folder);
  return useImage(cache, id)!;
}

function mostBytes(): number {
  const text = process.env.ORDEAL_IMAGE_CACHE_GB || '20';
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text) * 1e9;
  throw new ImageError(`ORDEAL_IMAGE_CACHE_GB is "${text}": set it to a number, such as 20`);
}

function evict(cache: string, draft: string, room: number): void {
  const images = fs
    .readdirSync(cache)
    .filter((name) => /^[0-9a-f]{64}$/.test(name))
    .map((name) => join(cache, name))
    .map((folder) => ({ folder, bytes: storedIn(folder)?.bytes, usedAt: statOf(folder)!.mtimeMs }))
    .sort((a, b) => a.usedAt - b.usedAt);
  let total = images.reduce((sum, { bytes = 0 }) => sum + bytes, 0);
  for (const { folder, bytes } of images)
    if ((bytes === undefined || total > room) && removeIfUnused(folder, draft)) total -= bytes ?? 0;
  for (const name of fs.readdirSync(cache).filter((one) => one.endsWith('.archive')))
    if (!statOf(join(cache, fs.readFileSync(join(cache, name), 'utf8').slice(-64))))
      fs.rmSync(join(cache, name));
}

function removeIfUnused(folder: string, draft: string): boolean {
  const held = lock(folder, 'exclusive if free');
  if (held === undefined) return false;
  try {
    fs.renameSync(folder, join(draft, 'evicted'));
  } finally {
    fs.closeSync(held);
  }
  removeTree(join(draft, 'evicted'));
  return true;
}

function witnessOf(folder: string): string {
  const { ino, ctimeMs } = fs.statSync(join(folder, 'witness'));
  return `${ino} ${Math.floor(ctimeMs / 1000)}`;
}

function storedIn(folder: string): Stored | undefined {
  try {
    const stored: Stored = JSON.parse(fs.readFileSync(join(folder, 'image.json'), 'utf8'));
    const isIntact = stored.witness === witnessOf(folder) && statOf(`${folder}/root`);
    return stored.version === version && isIntact ? stored : undefined;
  } catch {
    return undefined;
  }
}

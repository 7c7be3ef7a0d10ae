/**
 * Extracts the flat tar file that an engine exports. The library writes files and folders, and
 * refuses `..`. Symbolic links come after all of them, so nothing is written through one.
 */

import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import type { EntryData } from 'tar';
import { entriesOf, inputOf, nameOf, tar } from './tar-file.ts';
import { run } from './tools.ts';
import { statOf, storeOwners } from './tree.ts';

export function extractExport(file: string, root: string): void {
  fs.mkdirSync(root);
  const filter = (_: string, entry: EntryData): boolean => {
    entry.path = `.${nameOf(entry.path)}`;
    return entry.type === 'File' || entry.type === 'Directory';
  };
  tar().extractSync({
    input: inputOf(file),
    cwd: root,
    strict: true,
    preserveOwner: false,
    filter,
  });
  /** Their modes may forbid changes, so they are completed last. */
  const folders: { path: string; mode: number; mtime: Date }[] = [];
  let owners = '';
  const flushOwners = (): void => {
    const { ok, problem } = storeOwners(owners);
    if (!ok) throw new Error(problem);
    owners = '';
  };
  for (const entry of entriesOf(file)) {
    const { type, uid = 0, gid = 0, mode = 0, mtime = new Date(0) } = entry;
    const path = placeOf(root, entry.path);
    if (type !== 'File' && type !== 'Directory') addSpecial(root, path, entry);
    if (type === 'Link') continue;
    // The library does not notice a partial write.
    if (type === 'File' && statOf(path)!.size !== entry.size) throw new Error('no space left');
    if (uid !== 0 || gid !== 0) owners += `${uid} ${gid} ${path}\0`;
    if (owners.length > 2 ** 20) flushOwners();
    if (type === 'Directory') folders.push({ path, mode, mtime });
    else complete(path, mode, mtime);
  }
  flushOwners();
  folders.sort((a, b) => b.path.length - a.path.length);
  for (const { path, mode, mtime } of folders) complete(path, mode, mtime);
}

/** The path of that entry. Throws unless all folders above it are real ones. */
function placeOf(root: string, name: string): string {
  const path = join(root, nameOf(name));
  for (let above = dirname(path); above.length > root.length; above = dirname(above))
    if (!statOf(above)?.isDirectory()) throw new Error(`${name} is not in a folder of the image`);
  return path;
}

function addSpecial(root: string, path: string, { type, linkpath = '' }: EntryData): void {
  if (type === 'SymbolicLink') fs.symlinkSync(linkpath, path);
  else if (type === 'Link') {
    const target = placeOf(root, linkpath);
    // Some runtimes would follow the symbolic link.
    if (statOf(target)?.isSymbolicLink()) fs.symlinkSync(fs.readlinkSync(target), path);
    else fs.linkSync(target, path);
  } else if (type === 'FIFO') {
    const { ok, problem } = run('mkfifo', [path]);
    if (!ok) throw new Error(problem);
  }
  // Like umoci, it writes an empty file for a device.
  else fs.writeFileSync(path, '', { flag: 'wx' });
}

function complete(path: string, mode: number, mtime: Date): void {
  if (!statOf(path)!.isSymbolicLink()) fs.chmodSync(path, mode);
  fs.lutimesSync(path, mtime, mtime);
}

/** The files of an archive or a layout folder. No name in an archive becomes a path on the disk. */

import * as fs from 'node:fs';
import { join, posix } from 'node:path';
import { entriesOf, nameOf } from './tar-file.ts';

export interface ArchiveFiles {
  has(name: string): boolean;
  /** The content of a JSON file. */
  read(name: string): Uint8Array;
  /** Makes the files readable in that folder, and returns their paths. */
  extract(names: readonly string[], folder: string): string[];
}

const [mostJsonBytes, mostBytesInAll, mostEntries] = [2 ** 23, 2 ** 26, 100_000];

export const filesOf = (path: string): ArchiveFiles =>
  fs.statSync(path).isDirectory() ? filesOfFolder(fs.realpathSync(path)) : filesOfTar(path);

function filesOfFolder(folder: string): ArchiveFiles {
  const pathOf = (name: string): string => join(folder, nameOf(name));
  const has = (name: string): boolean =>
    fs.statSync(pathOf(name), { throwIfNoEntry: false })?.isFile() === true &&
    fs.realpathSync(pathOf(name)).startsWith(`${folder}/`);
  return {
    has,
    read(name) {
      if (has(name) && fs.statSync(pathOf(name)).size <= mostJsonBytes)
        return fs.readFileSync(pathOf(name));
      throw new Error(`${name} is missing or too large`);
    },
    extract: (names) => names.map(pathOf),
  };
}

function filesOfTar(path: string): ArchiveFiles {
  /** Only what begins like JSON has pieces. */
  const files = new Map<string, Uint8Array[]>();
  /** `docker save` stores a repeated layer as a link. */
  const links = new Map<string, string>();
  let bytes = 0;
  for (const entry of entriesOf(path)) {
    const [name, { type, linkpath = '' }] = [nameOf(entry.path), entry];
    if (type === 'SymbolicLink') links.set(name, posix.resolve(name, '..', linkpath));
    if (type === 'Link') links.set(name, nameOf(linkpath));
    const pieces: Uint8Array[] = [];
    if (type === 'File') files.set(name, pieces);
    bytes += name.length + linkpath.length;
    if (bytes > mostBytesInAll || files.size + links.size > mostEntries)
      throw new Error('it has too many files for an image archive');
    if (entry.size > mostJsonBytes) continue;
    for (const piece of entry.body) {
      if (pieces.length === 0 && !/^\s*[[{]/.test(String.fromCharCode(...piece.subarray(0, 64))))
        break;
      pieces.push(Buffer.from(piece));
      bytes += piece.length;
    }
  }
  const targetOf = (name: string): string => links.get(nameOf(name)) ?? nameOf(name);
  return {
    has: (name) => files.has(targetOf(name)),
    read(name) {
      const pieces = files.get(targetOf(name));
      if (pieces?.length) return Buffer.concat(pieces);
      throw new Error(`${name} is ${pieces ? 'not JSON, or too large' : 'missing'}`);
    },
    extract(names, folder) {
      const targets = names.map(targetOf);
      for (const entry of entriesOf(path)) {
        const at = targets.indexOf(nameOf(entry.path));
        if (at < 0 || entry.type !== 'File') continue;
        fs.writeFileSync(join(folder, `layer-${at}`), '');
        for (const piece of entry.body) fs.appendFileSync(join(folder, `layer-${at}`), piece);
      }
      return targets.map((one) => join(folder, `layer-${targets.indexOf(one)}`));
    },
  };
}

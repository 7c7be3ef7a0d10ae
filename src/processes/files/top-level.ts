/**
 * An overlay does not show the mounts inside its lower layer, and in a user namespace the kernel
 * refuses such a layer. A copy of the folder's top level takes its place.
 */

import * as fs from 'node:fs';
import { join } from 'node:path';

/** Only root can give a file to another user. */
export function takeOwner(path: string, { uid, gid }: fs.Stats): void {
  try {
    fs.chownSync(path, uid, gid);
  } catch {
    // It stays the present user's.
  }
}

export function canCopy(file: string, mostBytes: number): boolean {
  try {
    fs.accessSync(file, fs.constants.R_OK);
    return fs.statSync(file).size <= mostBytes;
  } catch {
    return false;
  }
}

/** The copy has a new time, so that a snapshot knows it by its content. */
export function copyFile(file: string, copy: string): void {
  fs.copyFileSync(file, copy);
  takeOwner(copy, fs.statSync(file));
}

export class TopLevel {
  /** The entries that are empty in the copy, and need mounts of their own. */
  readonly left: string[];
  readonly #folder: string;
  readonly #entries: fs.Dirent[];

  /** It does not look into `mountPoints`, where that could block. */
  constructor(folder: string, mountPoints: readonly string[], mostBytes: number) {
    this.#folder = folder;
    this.#entries = entriesOf(folder);
    this.left = this.#entries.flatMap((entry) => {
      const path = join(folder, entry.name);
      if (mountPoints.includes(path) || entry.isDirectory()) return path;
      return entry.isFile() && !canCopy(path, mostBytes) && fs.existsSync(path) ? path : [];
    });
  }

  /** Fills the empty folder `layer`, and returns it. */
  copyTo(layer: string): string {
    for (const entry of this.#entries) {
      const [path, copy] = [join(this.#folder, entry.name), join(layer, entry.name)];
      if (entry.isSymbolicLink()) fs.symlinkSync(fs.readlinkSync(path), copy);
      else if (entry.isDirectory()) fs.mkdirSync(copy);
      else if (this.left.includes(path)) fs.writeFileSync(copy, '');
      else if (entry.isFile() && fs.existsSync(path)) copyFile(path, copy);
    }
    return layer;
  }
}

function entriesOf(folder: string): fs.Dirent[] {
  try {
    return fs.readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}

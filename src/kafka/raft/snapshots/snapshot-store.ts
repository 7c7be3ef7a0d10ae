/**
 * The snapshot files in the quorum's directory. A snapshot is written as `.checkpoint.part`, synced
 * and renamed, so that no crash leaves an incomplete one under its final name.
 */
import type { WallMs } from '../../../base/ids.ts';
import type { Disk } from '../../../host/disk.ts';
import { readFile } from '../../log/checkpoint.ts';
import { asideSuffix, freeName } from '../../log/names.ts';
import {
  decodeSnapshot,
  parseSnapshotFileName,
  type SnapshotContent,
  type SnapshotId,
  sameSnapshot,
  snapshotFileName,
} from './snapshot-format.ts';

export interface StoredSnapshot extends SnapshotId {
  readonly size: number;
  readonly timestampMs: WallMs;
}

export interface SnapshotChunk {
  /** Of the whole snapshot. */
  readonly size: number;
  readonly bytes: Uint8Array;
}

const partSuffix = '.part';

export class SnapshotStore {
  /** Paths of the snapshots that were damaged when the store was opened. */
  readonly damaged: string[] = [];
  /** True after the newest file was found damaged at run time, until another one is stored. */
  needsRewrite = false;
  readonly #disk: Disk;
  readonly #directory: string;
  #all: StoredSnapshot[] = [];

  /** Verifies every snapshot, and changes nothing. Throws a DiskError. */
  constructor(disk: Disk, directory: string) {
    this.#disk = disk;
    this.#directory = directory;
    for (const name of disk.list(directory)) {
      const id = parseSnapshotFileName(name);
      if (id === null) continue;
      const bytes = readFile(disk, this.#pathOf(id)) ?? new Uint8Array(0);
      const content = decodeSnapshot(id, bytes);
      if (content === null) this.damaged.push(this.#pathOf(id));
      else this.#all.push({ ...id, size: bytes.length, timestampMs: content.timestampMs });
    }
  }

  /** Oldest first. */
  get all(): readonly StoredSnapshot[] {
    return this.#all;
  }

  get latest(): StoredSnapshot | null {
    return this.#all.at(-1) ?? null;
  }

  /** Deletes unfinished snapshots, and renames damaged ones for the operator. */
  tidy(): void {
    const disk = this.#disk;
    for (const name of disk.list(this.#directory))
      if (name.endsWith(`.checkpoint${partSuffix}`)) disk.remove(`${this.#directory}/${name}`);
    for (const path of this.damaged) disk.rename(path, freeName(disk, path, asideSuffix));
  }

  /** Null if the file is missing or damaged. */
  read(id: SnapshotId): SnapshotContent | null {
    const bytes = readFile(this.#disk, this.#pathOf(id));
    return bytes === null ? null : decodeSnapshot(id, bytes);
  }

  /** Null if there is no such snapshot. The file is verified when its first chunk is read. */
  chunk(id: SnapshotId, position: number, maxBytes: number): SnapshotChunk | null {
    const stored = this.#all.find((one) => sameSnapshot(one, id));
    if (stored === undefined) return null;
    const { size } = stored;
    if (position < 0 || position >= size) return { size, bytes: new Uint8Array(0) };
    if (position === 0 && this.read(id) === null) {
      this.needsRewrite ||= stored === this.latest;
      return null;
    }
    const file = this.#disk.open(this.#pathOf(id));
    try {
      return { size, bytes: file.read(position, Math.min(maxBytes, size - position)) };
    } finally {
      file.close();
    }
  }

  /** Makes the file durable. It counts once it is passed to `add`. Rejects with a DiskError. */
  async write(id: SnapshotId, bytes: Uint8Array): Promise<void> {
    const path = this.#pathOf(id);
    const file = this.#disk.open(path + partSuffix, true);
    try {
      file.truncate(0);
      file.write(0, bytes);
      await file.sync();
    } finally {
      file.close();
    }
    this.#disk.rename(path + partSuffix, path);
    await this.#disk.syncDirectory(this.#directory);
  }

  /** It must be at least as new as all others. */
  add(snapshot: StoredSnapshot): void {
    this.#all = [...this.#all.filter((one) => !sameSnapshot(one, snapshot)), snapshot];
    this.needsRewrite = false;
  }

  removeBefore({ endOffset }: SnapshotId): void {
    for (const one of this.#all)
      if (one.endOffset < endOffset) this.#disk.remove(this.#pathOf(one));
    this.#all = this.#all.filter((one) => one.endOffset >= endOffset);
  }

  #pathOf(id: SnapshotId): string {
    return `${this.#directory}/${snapshotFileName(id)}`;
  }
}

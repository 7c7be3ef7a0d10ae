/**
 * A store's copy on the local disk: a journal of its changes, and a checkpoint that says which
 * changelog offset the journal is equal to. It only shortens a restore, so a copy that is damaged
 * or has another version is discarded.
 */
import { crc32c } from '../../../base/crc32c.ts';
import type { Offset } from '../../../base/ids.ts';
import type { Disk } from '../../../host/disk.ts';

export type Change = readonly [key: string, value: string | null];

export interface Checkpoint {
  readonly offset: Offset;
  readonly topicId: string;
  readonly atMs: number;
}

const version = 1;
const mostPerFrame = 10_000;

export class LocalCopy {
  /** The number of changes in the journal. */
  length = 0;
  readonly #disk: Disk;
  readonly #folder: string;

  constructor(disk: Disk, folder: string) {
    this.#disk = disk;
    this.#folder = folder;
    disk.makeDirectory(folder);
  }

  /** Returns the checkpoint, if it is intact and the journal has everything that it vouches for. */
  load(apply: (change: Change) => void): Checkpoint | null {
    for (const changes of this.#frames<Change[]>('journal')) {
      changes.forEach(apply);
      this.length += changes.length;
    }
    const [found] = this.#frames<Checkpoint & { version: number; length: number }>('checkpoint');
    return found?.version === version && found.length <= this.length ? found : null;
  }

  append(changes: readonly Change[]): void {
    for (let at = 0; at < changes.length; at += mostPerFrame)
      this.#write('journal', changes.slice(at, at + mostPerFrame));
    this.length += changes.length;
  }

  clear(): void {
    for (const name of ['checkpoint', 'journal']) this.#disk.remove(`${this.#folder}/${name}`);
    this.length = 0;
  }

  /** It needs no sync: after a power loss, `load` notices what is missing. */
  writeCheckpoint(checkpoint: Checkpoint): void {
    this.#disk.remove(`${this.#folder}/checkpoint`);
    this.#write('checkpoint', { ...checkpoint, version, length: this.length });
  }

  /** Resolves when no power loss can bring it back. */
  removeCheckpoint(): Promise<void> {
    this.#disk.remove(`${this.#folder}/checkpoint`);
    return this.#disk.syncDirectory(this.#folder);
  }

  /** A frame is a length, a checksum and JSON. */
  #write(name: string, value: unknown): void {
    const frame = Buffer.from(`        ${JSON.stringify(value)}`);
    frame.writeUInt32BE(frame.length - 8);
    frame.writeUInt32BE(crc32c(frame, 8) >>> 0, 4);
    const file = this.#disk.open(`${this.#folder}/${name}`, true);
    try {
      file.write(file.size(), frame);
    } finally {
      file.close();
    }
  }

  /** Truncates the file at its first damaged frame. */
  *#frames<T>(name: string): Generator<T> {
    const file = this.#disk.open(`${this.#folder}/${name}`, true);
    try {
      let at = 0;
      while (at + 8 < file.size()) {
        const head = Buffer.from(file.read(at, 8));
        const body = file.read(at + 8, Math.min(head.readUInt32BE(0), file.size() - at - 8));
        if (body.length === 0 || crc32c(body) >>> 0 !== head.readUInt32BE(4)) break;
        yield JSON.parse(new TextDecoder().decode(body));
        at += 8 + body.length;
      }
      if (at < file.size()) file.truncate(at);
    } finally {
      file.close();
    }
  }
}

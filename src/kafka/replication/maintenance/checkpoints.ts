/**
 * Offsets of all partitions in one text file, as in Kafka: the version, the number of entries,
 * then a line `topic partition offset` each. We add the topic's id: a process may end before it has
 * rewritten the file for a topic made anew. Written whole and durably under another name before it
 * takes its place, so a reader finds the former or the new one; one that does not parse is damaged.
 */
import type { Offset, Uuid } from '../../../base/ids.ts';
import type { Disk } from '../../../host/disk.ts';
import { immediatePoints, type Points } from '../../../host/points.ts';
import { pathIn, readText, writeText } from '../../log/durable-file.ts';
import { passLater } from '../../points.ts';

export const highWatermarkCheckpoint = 'replication-offset-checkpoint';
export const recoveryPointCheckpoint = 'recovery-point-offset-checkpoint';

export interface CheckpointEntry {
  readonly topic: string;
  readonly index: number;
  readonly offset: Offset;
  /** Older files have none. */
  readonly topicId?: Uuid;
}

/** Whether a partition of this name is of another topic now. */
type IsOutdated = (name: string, topicId: Uuid) => boolean;

export class OffsetCheckpoint {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly name: string;
  readonly #points: Points;
  #written: string | null = null;
  #last: Promise<void> = Promise.resolve();

  constructor(disk: Disk, directory: string, name: string, points: Points = immediatePoints) {
    this.#disk = disk;
    this.#directory = directory;
    this.name = name;
    this.#points = points;
  }

  /** Offsets by partition name, `orders-0`; null where the file is damaged. */
  read(isOutdated?: IsOutdated): Map<string, Offset> | null {
    const text = readText(this.#disk, pathIn(this.#directory, this.name));
    return text === null ? new Map() : parseCheckpoint(text, isOutdated);
  }

  /** Nothing is written where nothing changed. One write at a time; rejects with a DiskError. */
  write(entries: readonly CheckpointEntry[]): Promise<void> {
    const text = formatCheckpoint(entries);
    if (text !== this.#written) {
      this.#written = text;
      this.#last = this.#last.then(() => this.#write(text));
    }
    return this.#last;
  }

  async #write(text: string): Promise<void> {
    await writeText(this.#disk, this.#directory, this.name, text);
    const held = passLater({ points: this.#points }, 'checkpoint-written', () => {});
    if (held !== undefined) await held;
  }
}

export function formatCheckpoint(entries: readonly CheckpointEntry[]): string {
  const lines = entries.map(({ topic, index, offset, topicId = '' }) =>
    `${topic} ${index} ${offset} ${topicId}`.trimEnd(),
  );
  return ['0', String(entries.length), ...lines, ''].join('\n');
}

/** Null where the text is not a whole checkpoint. */
export function parseCheckpoint(text: string, isOutdated?: IsOutdated): Map<string, Offset> | null {
  const lines = text.split('\n');
  if (lines[0] !== '0' || lines.pop() !== '') return null;
  if (lines[1] !== String(lines.length - 2)) return null;
  const offsets = new Map<string, Offset>();
  for (const line of lines.slice(2)) {
    const parts = /^([\w.-]{1,249}) (\d+) (\d+)(?: ([\w-]{22}))?$/.exec(line);
    const offset = Number(parts?.[3]);
    if (parts === null || !Number.isSafeInteger(offset)) return null;
    const name = `${parts[1]}-${parts[2]}`;
    if (parts[4] === undefined || !isOutdated?.(name, parts[4])) offsets.set(name, offset);
  }
  return offsets;
}

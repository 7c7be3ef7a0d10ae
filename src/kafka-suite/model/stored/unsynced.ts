/** What a power loss could take from a log at this moment, as the disk knows it. */
import { readInt32 } from '../../../base/bytes.ts';
import type { Offset } from '../../../base/ids.ts';
import { parseOffsetFileName } from '../../../kafka/log/names.ts';
import * as batch from '../../../kafka/records/batch.ts';
import { FileContent } from '../../../sim/disk-file.ts';
import type { Directory } from '../../../sim/disk-journal.ts';
import type { OffsetRange } from './storage.ts';

export interface Unsynced {
  readonly offset: Offset;
  readonly file: string;
  /** The bytes of that batch are not durable, or the entry of the directory that leads to them. */
  readonly what: 'bytes' | 'name';
}

/** Null where all batches that begin in the range would survive. */
export function findUnsynced(directory: Directory, { from, to }: OffsetRange): Unsynced | null {
  for (const [name, file] of directory.entries) {
    if (!(file instanceof FileContent)) continue;
    const isNamed = directory.durable.get(name) === file;
    if ((isNamed && file.unsyncedFrom === null) || !name.endsWith('.log')) continue;
    const what = isNamed || hasStandIn(directory, name, file) ? 'bytes' : 'name';
    const offset = offsetAt(file, what === 'name' ? 0 : file.unsyncedFrom);
    if (offset >= from && offset < to) return { offset, file: name, what };
  }
  return null;
}

/** It is there under its former name, or the segments are that it was compacted of. */
function hasStandIn({ durable }: Directory, name: string, file: FileContent): boolean {
  return parseOffsetFileName(name)?.compactedTo !== null || [...durable.values()].includes(file);
}

/** −1 where no batch stands there: what was written may have been cut off since. */
function offsetAt(file: FileContent, position: number | null): Offset {
  if (position === null || position + batch.batchHeaderSize > file.writtenTo) return -1;
  const header = file.read(position, batch.batchHeaderSize);
  // Damaged bytes give an offset that no log has.
  return header === null ? -1 : readInt32(header, 0) * 0x1_0000_0000 + (readInt32(header, 4) >>> 0);
}

/**
 * Names of the files in a log's directory: those of segments carry their base offset in twenty
 * digits. A compacted segment says in its name up to where it stands for all that was there,
 * `<base>.<end>.log`: the moment it gets that name it replaces them, whatever of them is left.
 */
import type { Offset } from '../../base/ids.ts';
import type { Disk } from '../../host/disk.ts';

export const epochCheckpointName = 'leader-epoch-checkpoint';
/** A file that is being written; of no meaning until it has been renamed. */
export const temporarySuffix = '.tmp';
/** Bytes that an opening had to leave out although they were durable: kept for the operator. */
export const asideSuffix = '.aside';

/**
 * `start` is an empty file: its name says where the log starts, so that no power loss can tear it.
 */
export type OffsetFileKind = 'log' | 'index' | 'snapshot' | 'start';

export function offsetFileName(offset: Offset, kind: OffsetFileKind): string {
  return `${String(offset).padStart(20, '0')}.${kind}`;
}

/** `compactedTo`: where a compacted segment ends; null for all others. */
export function segmentFileName(
  base: Offset,
  compactedTo: Offset | null,
  kind: 'log' | 'index',
): string {
  if (compactedTo === null) return offsetFileName(base, kind);
  return `${String(base).padStart(20, '0')}.${offsetFileName(compactedTo, kind)}`;
}

export interface OffsetFile {
  readonly offset: Offset;
  readonly kind: OffsetFileKind;
  readonly compactedTo: Offset | null;
}

/** What a name says; null for names that are none of ours. */
export function parseOffsetFileName(name: string): OffsetFile | null {
  const parts = /^(\d{20})(?:\.(\d{20})(?=\.(?:log|index)$))?\.(log|index|snapshot|start)$/.exec(
    name,
  );
  if (parts === null) return null;
  const offset = Number(parts[1]);
  const compactedTo = parts[2] === undefined ? null : Number(parts[2]);
  if (!Number.isSafeInteger(offset) || !Number.isSafeInteger(compactedTo ?? 0)) return null;
  return { offset, kind: parts[3] as OffsetFileKind, compactedTo };
}

/** A segment as its file's name has it. */
export interface SegmentName {
  readonly offset: Offset;
  readonly compactedTo: Offset | null;
}

/** Tells segments that make up a log from those that a compacted one has replaced; both rising. */
export function sortSegments(names: Iterable<string>): {
  readonly current: SegmentName[];
  readonly replaced: SegmentName[];
} {
  const found: SegmentName[] = [];
  for (const name of names) {
    const parsed = name.endsWith('.log') ? parseOffsetFileName(name) : null;
    if (parsed !== null) found.push(parsed);
  }
  const reach = ({ offset, compactedTo }: SegmentName): Offset => compactedTo ?? offset;
  found.sort((a, b) => a.offset - b.offset || reach(b) - reach(a));
  const current: SegmentName[] = [];
  const replaced: SegmentName[] = [];
  let coveredTo = -1;
  for (const segment of found) {
    const isReplaced = segment.offset < coveredTo || segment.offset === current.at(-1)?.offset;
    (isReplaced ? replaced : current).push(segment);
    if (!isReplaced) coveredTo = reach(segment);
  }
  return { current, replaced };
}

/** Whether a log relies on a file of this name. */
export function isLogFile(name: string): boolean {
  return name === epochCheckpointName || parseOffsetFileName(name) !== null;
}

/** `path` with a suffix; numbered where there are such already, for nothing is overwritten. */
export function freeName(disk: Disk, path: string, suffix: string): string {
  let name = `${path}${suffix}`;
  for (let count = 2; disk.exists(name); count++) name = `${path}.${count}${suffix}`;
  return name;
}

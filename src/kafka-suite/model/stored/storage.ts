/**
 * What lies on the disks of the cluster, as the checkers read it: past the nodes and their code,
 * so that a replica is not believed about itself. Only the format of the files is known here.
 */
import type { NodeId, Offset, ProducerEpoch, ProducerId, Uuid, WallMs } from '../../../base/ids.ts';
import { segmentFileName, sortSegments } from '../../../kafka/log/names.ts';
import * as batch from '../../../kafka/records/batch.ts';
import { type PartInTransaction, partInTransaction } from '../../../kafka/records/control.ts';
import {
  parseMetadata,
  partitionMetadataName,
} from '../../../kafka/replication/directories/replica-directory.ts';
import type { SimDisk } from '../../../sim/disk.ts';
import { FileContent } from '../../../sim/disk-file.ts';
import { Directory } from '../../../sim/disk-journal.ts';
import type { BatchFact } from '../replica-log.ts';
import { type KeptElection, readElection } from './election.ts';
import { findUnsynced, type Unsynced } from './unsynced.ts';

/** A batch as it stands in a file, with what it says of its producer. */
export interface StoredBatch extends BatchFact {
  readonly producerId: ProducerId;
  readonly producerEpoch: ProducerEpoch;
  /** −1 for markers, and for batches without one. */
  readonly lastSequence: number;
  readonly maxTimestamp: WallMs;
  /** A compaction has left its header alone. */
  readonly isEmpty: boolean;
  /** Bytes, with its header. */
  readonly size: number;
  /** What it is to a transaction of its producer; null: nothing, or it has no record left. */
  readonly inTransaction: PartInTransaction | null;
  /** Its checksum is that of its bytes. */
  readonly isSound: boolean;
}

export interface StoredLog {
  /** In the order of files and positions. */
  readonly batches: readonly StoredBatch[];
  /** The first place at which no whole batch stands, in words; null where there is none. */
  readonly brokenAt: string | null;
}

/** What has befallen a disk so far, counted. */
export interface DiskPast {
  /** Losses of power and failed syncs: what was not synced may be gone. */
  readonly losses: number;
  /** Bytes that the disk itself has spoilt, or has lied about: it may hold anything. */
  readonly damages: number;
  /** Empty disks that took its place. */
  readonly replacements: number;
}

export interface OffsetRange {
  readonly from: Offset;
  readonly to: Offset;
}

const all: OffsetRange = { from: 0, to: Number.POSITIVE_INFINITY };

/** A directory, whatever its name is or was: equal only to itself. */
export type Place = object;

/** The disks of all nodes. */
export interface Storage {
  /**
   * Which topic a name means on a node from now on: a failed directory may hold a former one.
   * Answers where that log lies.
   */
  opened?(node: NodeId, partition: string, topicId: Uuid): Place | null;
  /**
   * The whole log, or the segments that begin in a range of it. Null where nothing can be said: no
   * such directory, or sectors that cannot be read.
   */
  logOf(node: NodeId, partition: string, range?: OffsetRange): StoredLog | null;
  /** Every whole batch of these segments, in order; what cannot be read is passed over. */
  eachBatch(
    node: NodeId,
    partition: string,
    visit: (bytes: Uint8Array, position: number) => void,
    range?: OffsetRange,
  ): void;
  /** A batch in this range of a log that a power loss could take now; null where there is none. */
  unsyncedOf(place: Place | null, range: OffsetRange): Unsynced | null;
  /** Leaves out damage in the directories of other partitions; with null, in those of all. */
  pastOf(node: NodeId, partition: string | null): DiskPast;
  /**
   * The vote that a power loss would leave a voter, whatever else it spared. Null: none; undefined:
   * nothing can be said.
   */
  electionOf(node: NodeId): KeptElection | null | undefined;
}

/** For nodes that have no disks, or none that can be read. */
export const noStorage: Storage = {
  logOf: () => null,
  eachBatch: () => {},
  unsyncedOf: () => null,
  pastOf: () => ({ losses: 0, damages: 0, replacements: 0 }),
  electionOf: () => undefined,
};

/** Captures the partition. Damage to other files, such as checkpoints, concerns all replicas. */
const replicaFile = /([^/]+-\d+)\/[^/]+$/;

/** What was read of a segment before: each batch, and the position behind it. */
interface ReadSegment {
  readonly batches: StoredBatch[];
  readonly ends: number[];
}

/**
 * Nodes whose data directory is the root of their disk. A log is read after each opening and each
 * cut; of every segment only what has changed since is read again.
 */
export class SimStorage implements Storage {
  readonly #diskOf: (node: NodeId) => SimDisk;
  readonly #segments = new WeakMap<FileContent, ReadSegment>();
  readonly #topicIds = new Map<string, Uuid>();

  constructor(diskOf: (node: NodeId) => SimDisk) {
    this.#diskOf = diskOf;
  }

  opened(node: NodeId, partition: string, topicId: Uuid): Place | null {
    this.#topicIds.set(`${node} ${partition}`, topicId);
    return this.#find(node, partition);
  }

  unsyncedOf(place: Place | null, range: OffsetRange): Unsynced | null {
    return place instanceof Directory ? findUnsynced(place, range) : null;
  }

  logOf(node: NodeId, partition: string, range = all): StoredLog | null {
    const directory = this.#find(node, partition);
    return directory === null ? null : this.#readLog(directory, range);
  }

  eachBatch(
    node: NodeId,
    partition: string,
    visit: (bytes: Uint8Array, position: number) => void,
    range = all,
  ): void {
    const directory = this.#find(node, partition);
    if (directory === null) return;
    for (const [, file] of segmentsOf(directory, range)) if (file.isReadable) walk(file, 0, visit);
  }

  pastOf(node: NodeId, partition: string | null): DiskPast {
    const { effects, damagedPaths } = this.#diskOf(node).faults;
    const own = damagedPaths.filter(
      (path) => (replicaFile.exec(path)?.[1] ?? partition) === partition,
    );
    return {
      losses: effects.powerLosses + effects.syncsRefused,
      damages: own.length + effects.syncsIgnored,
      replacements: effects.replacements,
    };
  }

  electionOf(node: NodeId): KeptElection | null | undefined {
    return readElection(this.#diskOf(node).tree.root);
  }

  #find(node: NodeId, partition: string): Directory | null {
    return replicaIn(this.#diskOf(node), partition, this.#topicIds.get(`${node} ${partition}`));
  }

  /** The batches of all segments of a log; null where some of them cannot be read. */
  #readLog(directory: Directory, range: OffsetRange): StoredLog | null {
    const found: StoredBatch[] = [];
    let brokenAt: string | null = null;
    for (const [base, file] of segmentsOf(directory, range)) {
      if (!file.isReadable) return null;
      const { batches, ends } = this.#readSegment(file);
      for (const batch of batches) found.push(batch);
      const end = ends.at(-1) ?? 0;
      if (end < file.writtenTo) brokenAt ??= `byte ${end} of ${file.writtenTo} of segment ${base}`;
    }
    return { batches: found, brokenAt };
  }

  #readSegment(file: FileContent): ReadSegment {
    const known = this.#segments.get(file);
    const read = known ?? { batches: [], ends: [] };
    if (known === undefined) this.#segments.set(file, read);
    const { batches, ends } = read;
    while (ends.length > 0 && ends.at(-1)! > file.unchangedTo) {
      ends.pop();
      batches.pop();
    }
    file.unchangedTo = walk(file, ends.at(-1) ?? 0, (bytes, position) => {
      batches.push(batchAt(bytes, position));
      ends.push((ends.at(-1) ?? 0) + batch.sizeInBytes(bytes, position));
    });
    return read;
  }
}

/**
 * Where a replica lies: in the data directory, or in a log directory beside it. While it moves
 * there are two; what serves is the one that has moved most often, and is marked as whole.
 */
function replicaIn({ tree }: SimDisk, partition: string, topicId?: Uuid): Directory | null {
  const inRoot = tree.get(partition);
  const first = inRoot instanceof Directory ? inRoot : null;
  if (!tree.root.entries.has('disk2')) return first;
  const others = [...tree.root.entries.keys()].filter((name) => /^disk\d+$/.test(name));
  const marked = [first, ...others.map((name) => tree.get(`${name}/${partition}`))].flatMap(
    (directory) => (directory instanceof Directory ? markOf(directory) : []),
  );
  marked.sort((a, b) => b.moves - a.moves);
  return (marked.find(({ id }) => id === topicId) ?? marked[0])?.directory ?? first;
}

/** None where it does not stand for a replica. */
function markOf(directory: Directory) {
  const file = directory.entries.get(partitionMetadataName);
  const bytes = file instanceof FileContent ? file.read(0, file.size) : null;
  const metadata = bytes === null ? null : parseMetadata(new TextDecoder().decode(bytes));
  return metadata === null ? [] : [{ ...metadata, directory }];
}

/** By base offset, rising. */
function* segmentsOf(
  directory: Directory,
  { from, to }: OffsetRange,
): Iterable<[base: Offset, file: FileContent]> {
  for (const { offset, compactedTo } of sortSegments(directory.entries.keys()).current) {
    if (offset < from || offset >= to) continue;
    const file = directory.entries.get(segmentFileName(offset, compactedTo, 'log'));
    if (file instanceof FileContent) yield [offset, file];
  }
}

/** Visits the whole batches from a position on; answers where they end. */
function walk(
  file: FileContent,
  start: number,
  visit: (bytes: Uint8Array, position: number) => void,
): number {
  for (let from = start; ;) {
    let bytes = file.pieceAt(from);
    // A batch is in two pieces only after a fault.
    if (batch.verifyHeader(bytes, 0, bytes.length) === 'partial')
      bytes = file.read(from, file.writtenTo - from)!;
    let position = 0;
    while (batch.verifyHeader(bytes, position, bytes.length) === null) {
      visit(bytes, position);
      position += batch.sizeInBytes(bytes, position);
    }
    from += position;
    if (position === 0 || from === file.writtenTo) return from;
  }
}

function batchAt(bytes: Uint8Array, position: number): StoredBatch {
  const isSound = batch.hasValidCrc(bytes, position);
  const isEmpty = batch.recordCount(bytes, position) === 0;
  return {
    baseOffset: batch.baseOffset(bytes, position),
    lastOffset: batch.lastOffset(bytes, position),
    leaderEpoch: batch.leaderEpoch(bytes, position),
    crc: batch.crc(bytes, position),
    producerId: batch.producerId(bytes, position),
    producerEpoch: batch.producerEpoch(bytes, position),
    lastSequence: batch.isControl(bytes, position) ? -1 : batch.lastSequence(bytes, position),
    maxTimestamp: batch.maxTimestamp(bytes, position),
    isEmpty,
    size: batch.sizeInBytes(bytes, position),
    inTransaction: isSound && !isEmpty ? partInTransaction(bytes, position) : null,
    isSound,
  };
}

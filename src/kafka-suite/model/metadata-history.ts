/**
 * All committed metadata records, copied from the nodes' disks before snapshots let the nodes
 * delete them, and each node's newest snapshot.
 */
import type { NodeId, Offset } from '../../base/ids.ts';
import { decodeRecord, type MetadataRecord } from '../../kafka/metadata/records.ts';
import * as batch from '../../kafka/records/batch.ts';
import { readRecords } from '../../kafka/records/reader.ts';
import type { PartitionLogs } from './partition-logs.ts';
import type { SeenOf } from './seen.ts';
import type { Storage } from './stored/storage.ts';

export interface LoggedRecord {
  readonly offset: Offset;
  readonly record: MetadataRecord;
}

export class MetadataHistory {
  /** Of each node's current process. */
  readonly newestSnapshots = new Map<NodeId, SeenOf<'snapshot-stored'>>();
  fetchedSnapshots = 0;
  readonly #metadata: () => PartitionLogs;
  readonly #storage: Storage;
  readonly #records: LoggedRecord[] = [];
  #end: Offset = 0;

  constructor(metadata: () => PartitionLogs, storage: Storage) {
    this.#metadata = metadata;
    this.#storage = storage;
  }

  snapshotStored(seen: SeenOf<'snapshot-stored'>): void {
    const { node, origin, endOffset } = seen.observation;
    this.newestSnapshots.set(node, seen);
    if (origin === 'fetched') this.fetchedSnapshots += 1;
    else this.copyFrom(node, endOffset);
  }

  /** Continues the history up to `end` with the intact batches on the node's disk. */
  copyFrom(node: NodeId, end: Offset): void {
    if (end <= this.#end) return;
    const { committed, plainName } = this.#metadata();
    const visit = (bytes: Uint8Array, at: number): void => {
      if (batch.baseOffset(bytes, at) !== this.#end || batch.lastOffset(bytes, at) >= end) return;
      const crc = committed.batchAt(this.#end)?.crc ?? batch.crc(bytes, at);
      if (crc !== batch.crc(bytes, at) || !batch.hasValidCrc(bytes, at)) return;
      this.#end = batch.lastOffset(bytes, at) + 1;
      if (batch.isControl(bytes, at)) return;
      for (const { offset, value } of readRecords(bytes, at))
        if (value !== null) this.#records.push({ offset, record: decodeRecord(value) });
    };
    this.#storage.eachBatch(node, plainName, visit);
  }

  /** The records up to and including `offset`; null if no disk had all of them. */
  upTo(offset: Offset): readonly LoggedRecord[] | null {
    return offset < this.#end ? this.#records.filter((one) => one.offset <= offset) : null;
  }
}

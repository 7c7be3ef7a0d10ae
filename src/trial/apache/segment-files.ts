/** The segment files of a real node's replicas. */

import type { NodeId, Offset } from '../../base/ids.ts';
import * as batch from '../../kafka/records/batch.ts';
import { type OffsetRange, SimStorage } from '../../kafka-suite/model/stored/storage.ts';
import type { LogFiles } from '../run/distribution.ts';

export interface Segments {
  /** The base offsets, in order. */
  readonly bases: readonly Offset[];
  /** The base offset of a compacted segment which is about to replace others. */
  readonly swapped: Offset | undefined;
}

export function segmentsIn(files: LogFiles, folder: string): Segments {
  const names = files.list(folder);
  const basesOf = (pattern: RegExp): Offset[] =>
    names
      .filter((name) => pattern.test(name))
      .map((name) => Number.parseInt(name, 10))
      .sort((a, b) => a - b);
  return { bases: basesOf(/^\d+\.log$/), swapped: basesOf(/^\d+\.log\.swap$/)[0] };
}

export const segmentPath = (folder: string, base: Offset): string =>
  `${folder}/${String(base).padStart(20, '0')}.log`;

export const isWhole = (bytes: Uint8Array, at: number): boolean =>
  bytes.length - at >= batch.batchHeaderSize &&
  batch.sizeInBytes(bytes, at) >= batch.batchHeaderSize &&
  bytes.length - at >= batch.sizeInBytes(bytes, at);

/** Lets the check of compaction read real files. */
export class RealStorage extends SimStorage {
  /** Set it when the nodes have their folders. */
  folderOf: (node: NodeId, partition: string) => string | undefined = () => undefined;
  readonly #files: LogFiles;

  constructor(files: LogFiles, ...parts: ConstructorParameters<typeof SimStorage>) {
    super(...parts);
    this.#files = files;
  }

  override eachBatch(
    node: NodeId,
    partition: string,
    visit: (bytes: Uint8Array, position: number) => void,
    { from, to }: OffsetRange = { from: 0, to: Infinity },
  ): void {
    const folder = this.folderOf(node, partition);
    if (folder === undefined) return;
    for (const base of segmentsIn(this.#files, folder).bases) {
      if (base < from || base >= to) continue;
      const bytes = this.#files.read(segmentPath(folder, base), 0);
      for (let at = 0; isWhole(bytes, at); at += batch.sizeInBytes(bytes, at)) visit(bytes, at);
    }
  }
}

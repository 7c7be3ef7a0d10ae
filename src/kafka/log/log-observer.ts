/** Tells of one replica's log what its owner's observer wants to know. */

import type { Offset, WallMs } from '../../base/ids.ts';
import type { TopicSettings } from '../config.ts';
import type { LogKnowledge, Observe, ProducerHeader } from '../observation.ts';
import { observeNothing } from '../observation.ts';
import * as batch from '../records/batch.ts';
import { partInTransaction, readEndMarker } from '../records/control.ts';
import type { ReplicaName } from './contract.ts';
import type { EpochCache } from './epoch-cache.ts';
import type { Producers } from './producers.ts';
import type { Segments } from './segments.ts';

export class LogObserver {
  readonly #observe: Observe;
  readonly #replica: ReplicaName;

  constructor(observe: Observe, replica: ReplicaName) {
    this.#observe = observe;
    this.#replica = replica;
  }

  opened(start: Offset, end: Offset, clean: boolean, knowledge: LogKnowledge): void {
    this.#observe({ kind: 'log-opened', ...this.#replica, start, end, clean, knowledge });
  }

  settings(settings: TopicSettings): void {
    this.#observe({ kind: 'settings-used', ...this.#replica, by: 'log', settings });
  }

  /** The batch at `position`. */
  appended(records: Uint8Array, position: number): void {
    const { node, topicId, partition } = this.#replica;
    const baseOffset = batch.baseOffset(records, position);
    const leaderEpoch = batch.leaderEpoch(records, position);
    const lastOffset = batch.lastOffset(records, position);
    const crc = batch.crc(records, position);
    const kind = 'batch-appended' as const;
    const inTransaction = partInTransaction(records, position);
    const producer = this.#observe === observeNothing ? undefined : producerOf(records, position);
    if (inTransaction === null) {
      this.#observe({
        kind,
        node,
        topicId,
        partition,
        baseOffset,
        lastOffset,
        leaderEpoch,
        crc,
        producer,
      });
      return;
    }
    const producerId = batch.producerId(records, position);
    this.#observe({
      kind,
      node,
      topicId,
      partition,
      baseOffset,
      lastOffset,
      leaderEpoch,
      crc,
      producerId,
      producerEpoch: batch.producerEpoch(records, position),
      inTransaction,
      producer,
    });
    if (inTransaction !== 'records') this.#marker(records, position, baseOffset);
  }

  #marker(records: Uint8Array, position: number, offset: Offset): void {
    const { node, topicId, partition } = this.#replica;
    const producerId = batch.producerId(records, position);
    const producerEpoch = batch.producerEpoch(records, position);
    const { type: outcome, coordinatorEpoch } = readEndMarker(records, position)!;
    const kind = 'marker-appended';
    this.#observe({
      kind,
      node,
      topicId,
      partition,
      offset,
      producerId,
      producerEpoch,
      outcome,
      coordinatorEpoch,
    });
  }

  rolled(baseOffset: Offset): void {
    this.#observe({ kind: 'segment-rolled', ...this.#replica, baseOffset });
  }

  /** `bytes` were read from `from` on. */
  read(from: Offset, bytes: Uint8Array): void {
    const { node, topicId, partition } = this.#replica;
    const baseOffset = batch.baseOffset(bytes);
    const crc = batch.crc(bytes);
    this.#observe({ kind: 'log-read', node, topicId, partition, from, baseOffset, crc });
  }

  flushed(end: Offset, coversCuts: boolean): void {
    this.#observe({ kind: 'log-flushed', ...this.#replica, end, coversCuts });
  }

  truncated(to: Offset, highWatermark: Offset, knowledge: LogKnowledge): void {
    this.#observe({ kind: 'log-truncated', ...this.#replica, to, highWatermark, knowledge });
  }

  cutFailed(to: Offset): void {
    this.#observe({ kind: 'log-cut-failed', ...this.#replica, to });
  }

  compacting(to: Offset): void {
    this.#observe({ kind: 'log-compacting', ...this.#replica, to });
  }

  compacted(from: Offset, to: Offset, nowMs: WallMs): void {
    this.#observe({ kind: 'log-compacted', ...this.#replica, from, to, nowMs });
  }

  startMoved(start: Offset, nowMs: WallMs): void {
    this.#observe({ kind: 'log-start-moved', ...this.#replica, start, nowMs });
  }

  producersExpired(untilMs: WallMs): void {
    this.#observe({ kind: 'producers-expired', ...this.#replica, untilMs });
  }

  deleted(): void {
    this.#observe({ kind: 'log-deleted', ...this.#replica });
  }
}

export function producerOf(records: Uint8Array, position = 0): ProducerHeader | undefined {
  if (!batch.hasProducerId(records, position)) return undefined;
  return {
    producerId: batch.producerId(records, position),
    producerEpoch: batch.producerEpoch(records, position),
    firstSequence: batch.baseSequence(records, position),
    lastSequence: batch.lastSequence(records, position),
    maxTimestamp: batch.maxTimestamp(records, position),
  };
}

export function knowledgeOf(
  epochs: EpochCache,
  producers: Producers,
  segments: Segments,
  forgetsUntilMs: WallMs,
): LogKnowledge {
  return {
    epochs: [...epochs.entries],
    producers: Array.from(producers.entries, (entry) => {
      const { producerId, producerEpoch, lastSequence, batches } = entry;
      return { producerId, producerEpoch, lastSequence, remembered: batches.length };
    }),
    firstOpen: producers.firstOpen,
    aborted: segments.abortedIn(0, Number.POSITIVE_INFINITY),
    forgetsUntilMs,
  };
}

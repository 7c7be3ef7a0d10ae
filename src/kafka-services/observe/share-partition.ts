/**
 * One partition of a share group: what its members were sent and have acknowledged, and what the
 * share coordinator has stored. Only the stored state says that a record is complete, because an
 * acknowledgement without a response may or may not have taken effect.
 */

import { getOrCreate } from '../../base/collections.ts';
import type { Micros, Offset } from '../../base/ids.ts';
import { deliveryState } from '../../kafka/protocol/share-fields.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';
import type { CommitEvent } from './observed.ts';
import type { KafkaProcess } from './process-state.ts';
import type { ReadSpan } from './read-spans.ts';

interface Batch {
  readonly firstOffset: Offset;
  readonly lastOffset: Offset;
  readonly deliveryCount: number;
}

export interface StoredState {
  readonly startOffset: Offset;
  readonly stateBatches: readonly (Batch & { readonly deliveryState: number })[];
}

/** A record has reached its delivery limit. The origin is the last process that acquired it. */
export interface Archival extends EventOrigin {
  readonly is: 'archival';
  readonly broker: string;
  readonly group: string;
  readonly partition: string;
  readonly offset: Offset;
  readonly deliveryCount: number;
}

/** After it, a group is not delivered the record again. */
export type Completion = CommitEvent | Archival;

interface SharedRecord {
  holder?: EventOrigin;
  readonly acknowledgements: CommitEvent[];
  stored?: { readonly type: 'accept' | 'reject'; readonly atUs: Micros };
  archival?: Archival;
}

export class SharePartition {
  readonly group: string;
  readonly partition: string;
  /** Its leader has chosen the start offset, so the group gets every later record. */
  hasStarted = false;
  /** The last process that asked for it. */
  fetcher: KafkaProcess | undefined;
  /** Since the last reset. Until a record is acquired, it is empty and `from` is an estimate. */
  span: (Omit<ReadSpan, 'from'> & { from: Offset }) | undefined;
  #startOffset: Offset = -1;
  readonly #records = new Map<Offset, SharedRecord>();
  /** Those that have used more than half of their deliveries. */
  #nearLimit: Offset[] = [];

  constructor(group: string, partition: string) {
    this.group = group;
    this.partition = partition;
  }

  get isNearLimit(): boolean {
    this.#nearLimit = this.#nearLimit.filter((offset) => !this.hasPassed(offset));
    return this.#nearLimit.length > 0;
  }

  acquired(holder: EventOrigin, batch: Batch, limit: number): void {
    const { firstOffset, lastOffset, deliveryCount } = batch;
    for (let offset = firstOffset; offset <= lastOffset; offset++) {
      this.#recordAt(offset).holder = holder;
      if (2 * deliveryCount > limit) this.#nearLimit.push(offset);
    }
    const { span } = this;
    if (span === undefined) return;
    if (span.from === span.to) span.from = span.to = firstOffset;
    span.from = Math.min(span.from, firstOffset);
    span.to = Math.max(span.to, lastOffset + 1);
  }

  /** Takes an acceptance or a rejection. A client can name any range, however large. */
  acknowledged(event: CommitEvent): void {
    for (let at = event.acknowledgement!.from; at < event.offset && this.#records.has(at); at++)
      this.#recordAt(at).acknowledgements.push(event);
  }

  /** The leader `broker` has read or written this state. */
  stored(state: StoredState, broker: string, atUs: Micros, limit: number): void {
    const { group, partition } = this;
    this.#startOffset = Math.max(this.#startOffset, state.startOffset);
    for (const { firstOffset, lastOffset, deliveryCount, ...batch } of state.stateBatches) {
      const isArchived = batch.deliveryState === deliveryState.archived;
      if (!isArchived && batch.deliveryState !== deliveryState.acknowledged) continue;
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        const record = this.#recordAt(offset);
        record.stored ??= { type: isArchived ? 'reject' : 'accept', atUs };
        if (!isArchived || deliveryCount < limit || record.holder === undefined) continue;
        const { machine, incarnation } = record.holder;
        const facts = { broker, group, partition, offset, deliveryCount };
        record.archival ??= { is: 'archival', machine, incarnation, atUs, ...facts };
      }
    }
  }

  /** Whether the group will not be delivered the record any more. */
  hasPassed(offset: Offset): boolean {
    const start = Math.max(this.#startOffset, this.span?.from ?? 0);
    return offset < start || this.#records.get(offset)?.stored !== undefined;
  }

  wasInFlight(offset: Offset, atUs: Micros): boolean {
    const { holder, stored } = this.#records.get(offset) ?? {};
    return holder !== undefined && (stored?.atUs ?? Infinity) >= atUs;
  }

  /** Undefined for a record that is in flight, or that the group has skipped. */
  completionOf(offset: Offset): Completion | undefined {
    const { acknowledgements = [], stored, archival } = this.#records.get(offset) ?? {};
    const mayBeStored = ({ acknowledgement, atUs, error }: CommitEvent): boolean =>
      error !== 'INVALID_RECORD_STATE' &&
      // After a write whose response was lost, the next leader may read only a later start offset.
      (stored
        ? acknowledgement!.type === stored.type && atUs <= stored.atUs
        : offset < this.#startOffset);
    const possible = acknowledgements.filter(mayBeStored);
    const confirmed = possible.find(({ respondedUs, error }) => respondedUs >= 0 && !error);
    return confirmed ?? possible.at(-1) ?? archival;
  }

  #recordAt(offset: Offset): SharedRecord {
    return getOrCreate(this.#records, offset, () => ({ acknowledgements: [] }));
  }
}

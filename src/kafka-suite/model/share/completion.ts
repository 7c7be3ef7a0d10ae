/** From when a share group may be done with each offset of a partition, and why. */
import { appendTo } from '../../../base/collections.ts';
import type { Micros, Offset } from '../../../base/ids.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import { acknowledgeType, deliveryState } from '../../../kafka/protocol/share-fields.ts';
import type { BatchFact } from '../replica-log.ts';
import type { Acknowledgement, PartitionFacts, StateBatch } from './facts.ts';

const refusals: readonly unknown[] = [
  errorCode.invalidRecordState,
  errorCode.invalidRequest,
  errorCode.shareSessionNotFound,
  errorCode.invalidShareSessionEpoch,
];

/** After any other error, the state may have been written. */
export const isRefused = ({ code }: Acknowledgement): boolean => refusals.includes(code);

export const completes = (type: number): boolean =>
  type !== acknowledgeType.release && type !== acknowledgeType.renew;

export const isComplete = (batch: StateBatch): boolean =>
  batch.deliveryState !== deliveryState.available;

export class Completion {
  /** With `latest`, the highest offset at which a leader may have begun. */
  readonly base: Offset = 0;
  readonly #partition: PartitionFacts;
  readonly #aborted = new Set<BatchFact | undefined>();
  /** By offset, from when all offsets up to it may be complete. */
  readonly #passedUs: Micros[] = [];

  constructor(partition: PartitionFacts) {
    const { group, logs, loads, writes, records } = partition;
    this.#partition = partition;
    const open = new Map<unknown, BatchFact[]>();
    for (const batch of group.readsCommitted ? logs.committed.batches : []) {
      const { inTransaction, producerId } = batch;
      if (inTransaction === 'abort')
        for (const one of open.get(producerId) ?? []) this.#aborted.add(one);
      if (inTransaction === 'records') appendTo(open, producerId, batch);
      else if (inTransaction) open.delete(producerId);
    }
    if (!group.startsAtEnd) return;
    // A leader stores the offset that it chose only with its first write.
    for (const { at, sender } of loads.filter(({ startOffset }) => startOffset < 0)) {
      const starts = writes.filter((one) => one.sender === sender && one.at.fromUs >= at.toUs);
      const isStored = (us: Micros): boolean =>
        loads.some((one) => one.sender === sender && one.startOffset >= 0 && one.at.toUs < us);
      const first = [...records.values()].find(({ deliveries }) =>
        deliveries.some(
          ({ step }) =>
            step.at.node === sender && step.at.toUs >= at.toUs && !isStored(step.at.fromUs),
        ),
      );
      const written = starts[0] && !isStored(starts[0].at.fromUs) ? starts[0].startOffset : 0;
      this.base = Math.max(this.base, written, first?.offset ?? 0);
    }
    if (
      records.size === 0 &&
      !writes.some(({ sender }) => sender >= 0) &&
      loads.every(({ startOffset }) => startOffset < 0)
    )
      this.base = logs.committed.end;
  }

  /** Whether the group's isolation level hides it. */
  isHidden(offset: Offset): boolean {
    return this.#aborted.has(this.#partition.logs.committed.batchAt(offset));
  }

  /** Whether there is no record to deliver at that offset. */
  isAbsent(offset: Offset, atUs: Micros = Infinity): boolean {
    return this.#absentUs(offset) <= Math.min(atUs, Number.MAX_VALUE);
  }

  /** Infinite if nothing completes it. `but` does not count. */
  sinceUs(offset: Offset, but?: Acknowledgement): Micros {
    const { records, group } = this.#partition;
    const record = records.get(offset);
    let us = this.#absentUs(offset);
    for (const { type, of } of record?.acknowledgements ?? [])
      if (of !== but && completes(type) && !isRefused(of)) us = Math.min(us, of.step.at.fromUs);
    for (const { count, step } of record?.deliveries ?? [])
      if (count >= group.deliveryLimit) us = Math.min(us, step.at.fromUs);
    return us;
  }

  /** The first offset below `end` that cannot be complete by then; null if there is none. */
  firstOpen(end: Offset, atUs: Micros): Offset | null {
    const passed = this.#passedUs;
    while (passed.length < end)
      passed.push(Math.max(passed.at(-1) ?? 0, this.sinceUs(passed.length)));
    return end <= 0 || passed[end - 1]! <= atUs ? null : passed.findIndex((us) => us > atUs);
  }

  #absentUs(offset: Offset): Micros {
    const { logs, removals } = this.#partition;
    const kind = logs.committed.batchAt(offset)?.inTransaction;
    if (offset < this.base || kind === 'commit' || kind === 'abort' || this.isHidden(offset))
      return 0;
    const isCompacted =
      offset < logs.compactedBelow && (logs.keys.isGone(offset) || logs.keys.isAborted(offset));
    const passedUs = (all: typeof removals): Micros =>
      all.find(({ start }) => start > offset)?.atUs ?? Infinity;
    return isCompacted ? 0 : Math.min(passedUs(logs.starts), passedUs(removals));
  }
}

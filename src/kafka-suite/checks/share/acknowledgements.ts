/**
 * Verifies that a broker confirms exactly the acknowledgements of a lock's holder, and stores them
 * first. Kafka confirms any acknowledgement below the start offset, so a record that may be
 * complete is no case.
 */
import { noCase } from '../../../harness/check/exit.ts';
import { errorName } from '../../../kafka/protocol/errors.ts';
import { acknowledgeType, deliveryState } from '../../../kafka/protocol/share-fields.ts';
import { completes, isRefused } from '../../model/share/completion.ts';
import type {
  Acknowledgement,
  Delivery,
  RecordFacts,
  SessionStep,
} from '../../model/share/facts.ts';
import {
  acknowledgementsOf,
  deliveryBefore,
  isHeld,
  isSameState,
  loadBefore,
} from '../../model/share/locks.ts';
import type { PartitionCase } from './case.ts';
import { locksNotStored, unseenDelivery } from './excuses.ts';
import { isUnanswered, whyUnseen } from './explanations.ts';
import { holderAcknowledges, leaderStores } from './properties.ts';

export function checkAcknowledgements(given: PartitionCase): void {
  for (const one of given.partition.acknowledgements) {
    given.atRisk(holderAcknowledges);
    if (one.step.code === 0 && isRefused(one)) checkRefusal(given, one);
    for (const record of one.code === 0 ? one.records : []) {
      if (given.completion.sinceUs(record.offset, one) <= one.step.at.toUs) continue; // no case
      checkHolder(given, one, record);
      checkStored(given, one, record);
    }
  }
}

function checkRefusal(
  { partition, completion, leaders, finds }: PartitionCase,
  { step, records, code }: Acknowledgement,
): void {
  const { at } = step;
  let isSame =
    loadBefore(partition, at)?.leaderEpoch ===
    leaders.at(partition.logs.partition, at.toUs)?.leaderEpoch;
  for (const record of records) {
    const held = deliveryBefore(record, step);
    if (
      !held ||
      completion.isAbsent(record.offset, at.toUs) ||
      !isHeld(partition, record, held, at)
    )
      return noCase;
    isSame &&= isSameState(partition, held.step.at, at);
  }
  finds(holderAcknowledges, `${at.by} held its lock, and got ${errorName(code!)}`, {
    offset: records[0]!.offset,
    shownBy: [at],
    excusedBy: isSame ? null : locksNotStored,
  });
}

function checkHolder(given: PartitionCase, { step }: Acknowledgement, record: RecordFacts): void {
  const { at } = step;
  const held = deliveryBefore(record, step);
  const hasLost =
    held === undefined ||
    held.step.at.boot !== at.boot ||
    hasExpired(given, record, held, step) ||
    record.deliveries.some(
      (one) =>
        one.count > held.count &&
        one.step.at.toUs < at.fromUs &&
        isSameState(given.partition, held.step.at, one.step.at),
    ) ||
    acknowledgementsOf(record, held).some(
      ({ type, of }) =>
        type === acknowledgeType.release &&
        of.code === 0 &&
        of.step.at.fromUs >= held.step.at.toUs &&
        of.step.at.toUs < at.fromUs,
    );
  if (hasLost)
    given.finds(holderAcknowledges, `${at.by} did not hold its lock, and got no error`, {
      offset: record.offset,
      shownBy: [at],
      excusedBy: step.all.slice(0, step.position).some(isUnanswered)
        ? unseenDelivery
        : whyUnseen(given, record, given.group.deliveryLimit),
    });
}

/** Whether the leader had stored the expiry before `step`, the holder's first acknowledgement. */
const hasExpired = (
  { group }: PartitionCase,
  record: RecordFacts,
  held: Delivery,
  step: SessionStep,
): boolean =>
  acknowledgementsOf(record, held)[0]?.of.step === step &&
  step.at.fromClockUs > held.step.at.toClockUs + group.lockUs &&
  record.writes.some(
    ({ batch, of }) =>
      of.sender === step.at.node &&
      batch.deliveryCount === held.count &&
      of.at.fromUs > held.step.at.toUs &&
      of.at.toUs < step.at.fromUs,
  );

const stateAfter: Readonly<Record<number, number>> = {
  [acknowledgeType.accept]: deliveryState.acknowledged,
  [acknowledgeType.release]: deliveryState.available,
  [acknowledgeType.reject]: deliveryState.archived,
};

function checkStored(given: PartitionCase, one: Acknowledgement, record: RecordFacts): void {
  const { partition, finds } = given;
  const { at } = one.step;
  const state = stateAfter[record.acknowledgements.find(({ of }) => of === one)!.type];
  if (state === undefined) return noCase;
  given.atRisk(leaderStores);
  const write = record.writes.findLast(
    ({ batch, of }) =>
      of.code === 0 &&
      batch.deliveryState === state &&
      of.at.fromUs >= at.fromUs &&
      of.at.toUs <= at.toUs,
  )?.of;
  const found = { offset: record.offset, shownBy: [at] } as const;
  if (write === undefined)
    return finds(leaderStores, 'its acknowledgement was confirmed before it was stored', {
      ...found,
      excusedBy: whyUnseen(given, record, given.group.deliveryLimit),
    });
  const earlier = partition.records
    .get(write.startOffset)
    ?.acknowledgements.find(
      ({ type, of }) =>
        completes(type) &&
        of.code === 0 &&
        of.step.at.toUs < at.fromUs &&
        isSameState(partition, of.step.at, at),
    );
  if (earlier)
    finds(leaderStores, 'it is complete, and a later write has it as the start offset', {
      offset: write.startOffset,
      shownBy: [earlier.of.step.at, write.at],
    });
}

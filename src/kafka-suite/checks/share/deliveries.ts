/** Verifies each delivery of a record against its other deliveries and its acknowledgements. */
import { noCase } from '../../../harness/check/exit.ts';
import { acknowledgeType } from '../../../kafka/protocol/share-fields.ts';
import type { Delivery, RecordFacts } from '../../model/share/facts.ts';
import { deliveryBefore, isHeld, isSameState } from '../../model/share/locks.ts';
import type { PartitionCase } from './case.ts';
import { locksNotStored } from './excuses.ts';
import { whyUnaware, whyUnseen } from './explanations.ts';
import { completionFinal, deliveryCount, lockExclusive } from './properties.ts';

export function checkDeliveries(given: PartitionCase): void {
  for (const record of given.partition.records.values()) {
    for (const one of record.acknowledgements) checkAfter(given, record, one);
    for (const [index, delivery] of record.deliveries.entries()) {
      for (const other of record.deliveries.slice(0, index))
        checkPair(given, record, other, delivery);
      checkCount(given, record, delivery);
    }
  }
}

function checkCount(given: PartitionCase, record: RecordFacts, { count, step }: Delivery): void {
  const { deliveryLimit } = given.group;
  const found = { offset: record.offset, shownBy: [step.at] } as const;
  const isPrevious = (one: Delivery): boolean =>
    one.count === count - 1 && one.step.at.fromUs <= step.at.toUs;
  given.atRisk(deliveryCount);
  if (count < 1 || count > deliveryLimit)
    given.finds(deliveryCount, `its count is ${count}, and the limit is ${deliveryLimit}`, found);
  else if (count > 1 && !record.deliveries.some(isPrevious))
    given.finds(deliveryCount, `delivery ${count} came without delivery ${count - 1}`, {
      ...found,
      excusedBy: whyUnseen(given, record, count - 1),
    });
}

function checkPair(given: PartitionCase, record: RecordFacts, a: Delivery, b: Delivery): void {
  // A response can wait for a write, so only the counts order two requests that overlap.
  const [first, second] = b.step.at.fromUs <= a.step.at.toUs && b.count < a.count ? [b, a] : [a, b];
  const shownBy = [first.step.at, second.step.at] as const;
  const excusedBy = isSameState(given.partition, ...shownBy) ? null : locksNotStored;
  const found = { offset: record.offset, shownBy, excusedBy };
  given.atRisk(lockExclusive);
  if (isHeld(given.partition, record, first, second.step.at))
    given.finds(
      lockExclusive,
      `${shownBy[1].by} got it while ${shownBy[0].by} held its lock`,
      found,
    );
  if (second.count <= first.count)
    given.finds(deliveryCount, `count ${second.count} followed count ${first.count}`, found);
}

/** What a broker has confirmed is stored, so it binds later leaders too. */
function checkAfter(
  given: PartitionCase,
  record: RecordFacts,
  { type, of }: RecordFacts['acknowledgements'][number],
): void {
  const { at } = of.step;
  const held = deliveryBefore(record, of.step);
  if (of.code !== 0 || !held || type === acknowledgeType.renew || type === acknowledgeType.gap)
    return noCase;
  const isRelease = type === acknowledgeType.release;
  if (!isRelease) given.atRisk(completionFinal);
  for (const { step, count } of record.deliveries) {
    if (step.at.fromUs < at.toUs || step === held.step) continue; // holds
    if (isRelease && count > held.count) continue; // holds
    const excusedBy = whyUnaware(given, at, step.at);
    const found = { offset: record.offset, shownBy: [at, step.at], excusedBy } as const;
    const verb = type === acknowledgeType.accept ? 'accepted' : 'rejected';
    if (isRelease)
      given.finds(
        deliveryCount,
        `count ${count} followed the release of delivery ${held.count}`,
        found,
      );
    else given.finds(completionFinal, `${step.at.by} got it after ${at.by} had ${verb} it`, found);
  }
}

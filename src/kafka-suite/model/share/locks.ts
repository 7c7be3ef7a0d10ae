/** What the requests prove about a record's lock. A lock lives only in its leader's memory. */
import type { Micros } from '../../../base/ids.ts';
import { acknowledgeType } from '../../../kafka/protocol/share-fields.ts';
import { isRefused } from './completion.ts';
import type { Exchange } from './exchanges.ts';
import type { Delivery, PartitionFacts, RecordFacts, SessionStep, StateCall } from './facts.ts';

/** Kafka's timers count whole milliseconds. */
export const tickUs: Micros = 2_000;

/** The state that the node had last read when the request arrived. */
export const loadBefore = ({ loads }: PartitionFacts, at: Exchange): StateCall | undefined =>
  loads.findLast((one) => one.sender === at.node && one.at.toUs <= at.fromUs);

/** Whether one process handled both requests, and did not read the state again meanwhile. */
export function isSameState({ reads }: PartitionFacts, a: Exchange, b: Exchange): boolean {
  if (a.node !== b.node || a.boot !== b.boot) return false;
  const [fromUs, toUs] = [Math.min(a.fromUs, b.fromUs), Math.max(a.toUs, b.toUs)];
  return !reads.some(
    ({ sender, at }) => sender === a.node && at.fromUs >= fromUs && at.fromUs <= toUs,
  );
}

/** The last delivery to the sender of `step` that can have come before that request. */
export const deliveryBefore = (
  { deliveries }: RecordFacts,
  step: SessionStep,
): Delivery | undefined =>
  deliveries.findLast(
    (one) => one.step.all === step.all && one.step !== step && one.step.at.fromUs < step.at.toUs,
  );

/** The holder's that may have applied to it. Kafka keeps the renewals of a refused request. */
export const acknowledgementsOf = (
  record: RecordFacts,
  { step }: Delivery,
): RecordFacts['acknowledgements'] =>
  record.acknowledgements.filter(
    ({ type, of }) =>
      of.step.all === step.all &&
      of.step !== step &&
      of.step.at.toUs > step.at.fromUs &&
      (type === acknowledgeType.renew || !isRefused(of)),
  );

/** Whether the lock had certainly not expired, nor been given up, when `until` was answered. */
export function isHeld(
  { group }: PartitionFacts,
  record: RecordFacts,
  delivery: Delivery,
  until: Exchange,
): boolean {
  const { at } = delivery.step;
  let since = at;
  for (const { type, of } of acknowledgementsOf(record, delivery)) {
    const its = of.step.at;
    if (its.fromUs > until.toUs) break;
    if (type !== acknowledgeType.renew) return false;
    if (of.code === 0 && its.toClockUs - since.fromClockUs < group.lockUs - tickUs) since = its;
  }
  const isSameClock = until.node === at.node && until.boot === at.boot;
  const heldUs = isSameClock ? until.toClockUs - since.fromClockUs : until.toUs - since.fromUs;
  return heldUs < group.lockUs - tickUs && lastsUntil(delivery.step, until.toUs);
}

/** Whether a later request shows that the session was still open then. */
function lastsUntil({ all, position, at }: SessionStep, atUs: Micros): boolean {
  for (let next = position + 1; next < all.length; next++) {
    const step = all[next]!;
    if (step.at.peer !== at.peer || step.epoch <= 0) return false;
    if (step.code === 0 && step.at.fromUs >= atUs) return true;
  }
  return false;
}

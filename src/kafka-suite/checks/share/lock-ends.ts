/**
 * Verifies that a lock ends when it expires, or when its session is closed or disconnected. The
 * leader must have written that before it confirms an acknowledgement that arrives clearly later.
 */
import type { Micros } from '../../../base/ids.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import { acknowledgeType } from '../../../kafka/protocol/share-fields.ts';
import type { Delivery, RecordFacts } from '../../model/share/facts.ts';
import { acknowledgementsOf, isSameState } from '../../model/share/locks.ts';
import type { PartitionCase } from './case.ts';
import { whyDelayed } from './explanations.ts';
import { lockEnds } from './properties.ts';

const slackUs = 300_000;

export function checkLockEnds(given: PartitionCase): void {
  for (const record of given.partition.records.values())
    for (const delivery of record.deliveries) checkLock(given, record, delivery);
}

function checkLock(given: PartitionCase, record: RecordFacts, delivery: Delivery): void {
  const { partition, group, completion } = given;
  const { at } = delivery.step;
  let expiresUs = at.toUs + group.lockUs;
  for (const { type, of } of acknowledgementsOf(record, delivery)) {
    if (of.step.at.fromUs > expiresUs + slackUs) break;
    if (type !== acknowledgeType.renew) return noCase;
    expiresUs = Math.max(expiresUs, of.step.at.toUs + group.lockUs);
  }
  const endUs = Math.min(expiresUs, sessionEndUs(given, delivery));
  const later = partition.acknowledgements.find(
    ({ step, code, records }) =>
      step.at.fromUs > endUs + slackUs &&
      step.at.node === at.node &&
      code === 0 &&
      records[0]!.writes.some(
        ({ of }) => of.at.fromUs >= step.at.fromUs && of.at.toUs <= step.at.toUs,
      ),
  )?.step.at;
  if (
    !later ||
    !isSameState(partition, at, later) ||
    completion.isAbsent(record.offset, later.toUs)
  )
    return noCase;
  given.atRisk(lockEnds);
  const isWritten = record.writes.some(
    ({ batch, of }) => batch.deliveryCount >= delivery.count && of.at.fromUs <= later.toUs,
  );
  if (isWritten) return holds;
  const end =
    endUs === expiresUs ? `the lock of ${at.by} expired` : `the session of ${at.by} ended`;
  given.finds(lockEnds, `${end}, and the leader stored no release`, {
    offset: record.offset,
    shownBy: [at, later],
    excusedBy: whyDelayed(given, at, later.toUs),
  });
}

/** Infinite unless the session ended with the partition in it, because only those are released. */
function sessionEndUs({ group, partition }: PartitionCase, { step }: Delivery): Micros {
  const { all, at, position } = step;
  if (at.isClosed) return Infinity;
  for (const next of all.slice(position + 1)) {
    if (next.epoch === 0 || next.at.peer !== at.peer || next.forgotten.includes(partition))
      return Infinity;
    if (next.epoch < 0 && next.code === 0) return next.at.toUs;
  }
  // A machine runs one member at a time, so the next one shows that this one has disconnected.
  const successor = [...group.sessions.values()].find(
    ([one]) => one!.at.by === at.by && one!.at.node === at.node && one!.at.fromUs > at.toUs,
  );
  return Math.max(all.at(-1)!.at.toUs, successor?.[0]?.at.fromUs ?? Infinity);
}

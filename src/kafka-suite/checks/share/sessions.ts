/** Verifies the epochs, the partitions and the record limit of each share session. */
import { errorCode, errorName } from '../../../kafka/protocol/errors.ts';
import type { Acquisition, PartitionFacts, SessionStep } from '../../model/share/facts.ts';
import type { GroupCase } from './case.ts';
import { sessionInOrder, withinLimits } from './properties.ts';

export function checkSessions(given: GroupCase): void {
  for (const steps of given.group.sessions.values()) {
    checkSession(given, steps);
    for (const { acquired, maxRecords: limit, completesBatch, at } of steps) {
      const ranges = acquired.flatMap((one) =>
        completesBatch ? beforeLastBatch(one) : one.ranges,
      );
      const count = ranges.reduce((sum, one) => sum + one.lastOffset - one.firstOffset + 1, 0);
      if (count > limit)
        given.finds(withinLimits, `${at.by} asked for ${limit} records, and got ${count} or more`, {
          shownBy: [at],
        });
    }
  }
}

/** Only first deliveries count, because Kafka delivers again in the ranges of the first. */
function beforeLastBatch({ ranges, batches }: Acquisition): Acquisition['ranges'] {
  const end =
    batches.findLast((one) => one.baseOffset <= ranges.at(-1)!.lastOffset)?.baseOffset ?? 0;
  return ranges
    .filter((one) => one.deliveryCount === 1 && one.firstOffset < end)
    .map((one) => ({ ...one, lastOffset: Math.min(one.lastOffset, end - 1) }));
}

function checkSession({ finds, atRisk }: GroupCase, steps: readonly SessionStep[]): void {
  /** Null while the requests do not decide it. */
  let session: { last: SessionStep; partitions: Set<PartitionFacts> } | null = null;
  let busyUs = -1;
  for (const [index, step] of steps.entries()) {
    const { at, epoch, code } = step;
    if (at.boot !== steps[index - 1]?.at.boot) busyUs = -1;
    const overlaps = at.fromUs < busyUs || (steps[index + 1]?.at.fromUs ?? Infinity) < at.toUs;
    const isRefused =
      code === errorCode.shareSessionNotFound || code === errorCode.invalidShareSessionEpoch;
    busyUs = Math.max(busyUs, at.toUs);
    if (overlaps || (code !== 0 && !isRefused)) session = null;
    else if (epoch === 0 && code === 0) session = { last: step, partitions: new Set() };
    if (session === null) continue; // no case
    const { last, partitions } = session;
    const found = { shownBy: [last.at, at] } as const;
    const isNext = epoch <= 0 || epoch === last.epoch + 1;
    atRisk(sessionInOrder);
    if (isRefused ? isNext && last.epoch >= 0 && at.peer === last.at.peer && !at.isClosed : !isNext)
      finds(
        sessionInOrder,
        `${at.by} sent epoch ${epoch} after ${last.epoch}, and got ${errorName(code!)}`,
        found,
      );
    if (isRefused) continue; // holds
    session.last = step;
    for (const one of step.added) partitions.add(one);
    for (const one of step.forgotten) partitions.delete(one);
    for (const { partition } of step.acquired.filter((one) => !partitions.has(one.partition)))
      finds(
        sessionInOrder,
        `${at.by} got records of ${partition.logs.partition}, which is not in its session`,
        found,
      );
  }
}

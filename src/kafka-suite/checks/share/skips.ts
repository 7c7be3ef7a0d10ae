/**
 * Verifies that a record is completed only for a reason: an acceptance or rejection, the delivery
 * limit, an aborted transaction, or its removal from the log.
 */
import type { Offset } from '../../../base/ids.ts';
import { holds } from '../../../harness/check/exit.ts';
import { isComplete } from '../../model/share/completion.ts';
import type { Exchange } from '../../model/share/exchanges.ts';
import type { PartitionCase } from './case.ts';
import { startNotStored } from './excuses.ts';
import { whyUnseen } from './explanations.ts';
import { nothingSkipped } from './properties.ts';

export function checkSkips(given: PartitionCase): void {
  const { partition, completion, group } = given;
  const seen = new Set<Offset>();
  const skipped = (offset: Offset | null, how: string, at: Exchange): void => {
    given.atRisk(nothingSkipped);
    if (offset === null || seen.has(offset)) return holds;
    seen.add(offset);
    const excusedBy =
      offset < completion.base
        ? startNotStored
        : whyUnseen(given, partition.records.get(offset), group.deliveryLimit);
    const problem = `${how} before it was accepted, rejected or delivered ${group.deliveryLimit} times`;
    given.finds(nothingSkipped, problem, { offset, shownBy: [at], excusedBy });
  };
  for (const {
    offset,
    writes,
    deliveries: [first],
  } of partition.records.values()) {
    const completing = writes.filter(({ batch }) => isComplete(batch));
    for (const { of } of completing)
      skipped(completion.sinceUs(offset) > of.at.fromUs ? offset : null, 'it was completed', of.at);
    if (first && offset < completion.base && completing.length === 0)
      skipped(offset, 'the group started above it', first.step.at);
  }
  const starts = [
    ...partition.writes.map((one) => [one, one.at.fromUs] as const),
    ...partition.starts.map((one) => [one, one.at.toUs] as const),
  ].sort((a, b) => a[1] - b[1]);
  let offset = 0;
  for (const [{ startOffset, at }, atUs] of starts)
    for (; offset < startOffset; offset++)
      skipped(completion.sinceUs(offset) > atUs ? offset : null, 'the start offset passed it', at);
}

/** The partitions that the owners in each group have not yet consumed up to a given time. */
import type { Micros, Offset } from '../../../../base/ids.ts';
import type { Excuse } from '../../../../harness/check/excuse.ts';
import type { Guarantees } from '../../../config/guarantees.ts';
import type { Processed, Stay } from '../../../history/groups.ts';
import type { History, Poll, Send } from '../../../history/history.ts';
import { type Belief, Beliefs } from '../../../model/groups/beliefs.ts';
import type { Case } from '../../contract.ts';
import { memberBusy, removedBeforeRead } from '../excuses.ts';
import { whyAmbiguous } from '../unclear.ts';
import { isBusy } from './busy.ts';

export interface Backlog {
  readonly stay: Stay;
  readonly partition: string;
  /** How far its owner has come; -1 if it has not started. */
  readonly reached: Offset;
  /** The last record that it must consume. */
  readonly target: Send;
  readonly excusedBy: Excuse | null;
}

export interface BacklogFacts extends Pick<Case, 'groups' | 'deletedBelow' | 'isCompacted'> {
  readonly history: History;
  readonly guarantees: Guarantees;
  /** By partition, the last record that groups must consume. */
  readonly targets: ReadonlyMap<string, Send>;
}

export function backlogsOf(facts: BacklogFacts, nowUs: Micros): Backlog[] {
  const beliefs = new Beliefs(facts.history.groups);
  beliefs.advance();
  return [...beliefs.all()].flatMap(([partition, belief]) => {
    const { stay } = belief;
    const target = facts.targets.get(partition);
    const reached = target === undefined ? null : reachedBy(facts, partition, belief);
    if (target === undefined || reached === null || reached > target.offset) return [];
    const isRemoved =
      Math.max(reached, 0) < facts.deletedBelow(partition, nowUs) ||
      facts.isCompacted(partition, target.offset, nowUs);
    const isHeldUp =
      isBusy(facts.history, stay, partition, nowUs) && !awaitsCommit(facts, belief, target);
    const excusedBy =
      whyAmbiguous(facts, partition, nowUs) ??
      (isHeldUp ? memberBusy : null) ??
      (isRemoved && !mustReadOn(facts, stay, partition, target, nowUs) ? removedBeforeRead : null);
    return [{ stay, partition, reached, target, excusedBy }];
  });
}

/** A member that resets to the earliest offset still gets the target, if that is retained. */
function mustReadOn(
  facts: BacklogFacts,
  { group }: Stay,
  partition: string,
  { offset }: Send,
  nowUs: Micros,
): boolean {
  if (facts.guarantees.groups.get(group)?.reset === 'latest') return false;
  return (
    offset >= facts.deletedBelow(partition, nowUs) && !facts.isCompacted(partition, offset, nowUs)
  );
}

/** Null if the member has started at the end of the log and has received nothing since. */
function reachedBy(
  { groups, guarantees, history }: BacklogFacts,
  partition: string,
  { since, stay }: Belief,
): Offset | null {
  const { commits, starts } = history.groups;
  const isOwn = (one: { stay: number | null; partition: string; atUs: Micros }): boolean =>
    one.stay === stay.id && one.partition === partition && one.atUs >= since.atUs;
  const start = starts.findLast(isOwn);
  const polled = history.polls.findLast(isOwn)?.offsets.at(-1);
  const group = guarantees.groups.get(stay.group);
  if (start?.committed === null && polled === undefined && group?.reset === 'latest') return null;
  let reached = start?.position ?? -1;
  // Such a member drops the records whose commit fails.
  if (group?.commits === 'before' && polled !== undefined) return polled + 1;
  // A commit whose response came too late counts if the coordinator's log has it.
  const stored = groups.find(stay.group)?.offsets.get(partition)?.observation.offset;
  for (const { invokedUs, offsets, outcome, stay: id } of commits) {
    if (id !== stay.id || invokedUs < since.atUs) continue; // no case
    for (const one of offsets) {
      const isDone = outcome === 'ok' || one.offset === stored;
      if (isDone && one.partition === partition) reached = Math.max(reached, one.offset);
    }
  }
  return reached;
}

/** Whether only the commit of the target is missing, which a backlog does not hold up. */
function awaitsCommit(
  { guarantees, history }: BacklogFacts,
  belief: Belief,
  target: Send,
): boolean {
  const { since, stay } = belief;
  // An aborted transaction sends its member back to records that it has processed.
  if (guarantees.groups.get(stay.group)?.commits === 'with-results') return false;
  const isOwn = (one: Poll | Processed): boolean =>
    one.stay === stay.id && one.partition === target.partition && one.atUs >= since.atUs;
  return [history.polls.findLast(isOwn), history.groups.processed.findLast(isOwn)].every(
    (last) => (last?.offsets.at(-1) ?? -1) >= target.offset,
  );
}

/**
 * Verifies that a consumer's offsets increase within a session, and skip no record that anybody
 * read. It does not verify where a new session starts.
 */
import { getOrCreate } from '../../../base/collections.ts';
import type { Offset } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import { holds } from '../../../harness/check/exit.ts';
import type { Poll } from '../../history/history.ts';
import type { Case, Checker, Report } from '../contract.ts';
import { type Evidence, readEvidence } from '../evidence.ts';
import { positionOutOfRange, topicDeleted } from './excuses.ts';
import { nonmonotonicPoll, pollSkip } from './properties.ts';
import { whyGone } from './removals.ts';

/**
 * `nonmonotonic-poll`: within one session of a consumer a record's offset is not above the one
 * before. `poll-skip`: it lies further above, and somebody read a record in between.
 */
export const checkPolls: Checker = (given, report) => {
  const lines = new Map<string, Map<number, Offset>>();
  for (const poll of given.history.polls) {
    const positions = getOrCreate(lines, poll.partition, () => new Map());
    const line = lineOf(poll);
    let before = positions.get(line) ?? -1;
    if (before >= 0 && given.epochsOf(poll.partition) > 1) {
      atRisk(pollSkip, { partition: poll.partition });
      atRisk(nonmonotonicPoll, { partition: poll.partition });
    }
    for (let i = 0; i < poll.offsets.length; i++) {
      const offset = poll.offsets[i]!;
      if (before >= 0 && offset <= before) reportStepBack(given, poll, i, before, report);
      else if (before >= 0 && offset > before + 1) checkGap(given, poll, i, before, report);
      before = offset;
    }
    positions.set(line, before);
  }
};

/** One number for each session of a consumer in each phase. */
const lineOf = ({ phase, consumer, session }: Poll): number =>
  (session * 0x10000 + consumer) * 2 + (phase === 'final' ? 1 : 0);

const nthRead = ({ partition, consumer, atUs, offsets, values }: Poll, nth: number): Evidence =>
  readEvidence(partition, offsets[nth]!, { value: values[nth]!, consumer, atUs });

/** Whether the record after `before` had been deleted when the poll returned. */
const isOutOfRange = ({ deletedBelow }: Case, poll: Poll, before: Offset): boolean =>
  before + 1 < deletedBelow(poll.partition, poll.atUs);

/** A stale broker can send a consumer back to a deleted topic, at its position in the new one. */
const whyElsewhere = ({ isDeleted }: Case, poll: Poll, nth: number): Excuse | null =>
  nth === 0 && isDeleted(poll.partition, poll.atUs) ? topicDeleted : null;

function reportStepBack(given: Case, poll: Poll, nth: number, before: Offset, report: Report) {
  const { consumer, partition, atUs } = poll;
  // The next leader's log can start earlier than that of the leader which rejected the position.
  const wasReset = nth === 0 && isOutOfRange(given, poll, before);
  report(nonmonotonicPoll, {
    about: { consumer, partition, before, next: poll.offsets[nth]! },
    atUs,
    partition,
    excusedBy: wasReset ? positionOutOfRange : whyElsewhere(given, poll, nth),
    evidence: [nthRead(poll, nth)],
  });
}

/** Reports the first skipped record without an excuse, or else the last one that has one. */
function checkGap(given: Case, poll: Poll, nth: number, before: Offset, report: Report): void {
  const { consumer, partition, atUs, stay } = poll;
  const next = poll.offsets[nth]!;
  const known = given.order.partitions.get(partition)!.byOffset;
  const group = given.history.groups.stays[stay ?? -1]?.group ?? '';
  const resetsToEnd = given.guarantees.groups.get(group)?.reset === 'latest';
  const ofJump =
    resetsToEnd && isOutOfRange(given, poll, before)
      ? positionOutOfRange
      : whyElsewhere(given, poll, nth);
  let skipped = -1;
  let excusedBy: Excuse | null = null;
  for (let offset = before + 1; offset < next; offset++) {
    if (!known.has(offset)) continue; // no case
    skipped = offset;
    excusedBy = ofJump ?? whyGone(given, partition, offset, atUs);
    if (excusedBy === null) break;
  }
  if (skipped < 0) return holds;
  report(pollSkip, {
    about: { consumer, partition, before, next, skipped },
    ...{ atUs, partition, excusedBy },
    evidence: [readEvidence(partition, skipped, known.get(skipped)!), nthRead(poll, nth)],
  });
}

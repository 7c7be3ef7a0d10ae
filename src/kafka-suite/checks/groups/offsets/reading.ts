/**
 * Verifies that a member starts exactly at the committed offset, and commits nothing beyond what it
 * received. It does not verify a member that starts by `auto.offset.reset` and has no records yet.
 */
import type { Offset } from '../../../../base/ids.ts';
import { atRisk } from '../../../../base/mark.ts';
import type { Excuse } from '../../../../harness/check/excuse.ts';
import { holds, noCase } from '../../../../harness/check/exit.ts';
import type { Start } from '../../../history/groups.ts';
import type { Case, Checker, Report } from '../../contract.ts';
import { memberEvidence, readEvidence } from '../../evidence.ts';
import { resetByPolicy } from '../excuses.ts';
import { movedOffsetsOf } from '../moved-offsets.ts';
import { noCommitPastRead, noReprocessingPastCommit } from '../properties.ts';
import { whyAmbiguous } from '../unclear.ts';
import type { Move } from './moves.ts';

export const checkReading: Checker = (given, report) => {
  if (given.history.groups.stays.length === 0) return noCase;
  for (const move of movedOffsetsOf(given).moves) {
    if (move.from < 0) continue; // no case
    if (move.commit?.outcome === 'ok') checkCommit(given, move, report);
    else if (move.commit === null && move.start !== null)
      checkStart(given, move, move.start, report);
  }
};

function checkStart(given: Case, move: Move, start: Start, report: Report): void {
  const { atUs, from, partition, stay, to } = move;
  const { by, group } = stay;
  atRisk(noReprocessingPastCommit, { group, partition });
  const skipped = firstSkipped(given, move);
  if (to >= from && skipped === null) return holds;
  const wasOutOfRange = to < from && from < given.deletedBelow(partition, atUs);
  report(noReprocessingPastCommit, {
    about: { group, partition, by, committed: from, began: to },
    ...{ atUs, partition, group },
    excusedBy:
      skipped?.excusedBy ?? (wasOutOfRange ? resetByPolicy : whyAmbiguous(given, partition, atUs)),
    evidence: [
      memberEvidence(stay, 'began', { atUs: start.atUs, partition, offset: from }),
      memberEvidence(stay, 'read', { atUs, partition, offset: to }),
    ],
  });
}

function checkCommit(given: Case, move: Move, report: Report): void {
  const { atUs, partition, stay, to: offset } = move;
  const { by, group } = stay;
  atRisk(noCommitPastRead, { group, partition });
  const skipped = firstSkipped(given, move);
  if (skipped === null) return holds;
  const seen = given.order.partitions.get(partition)!.byOffset.get(skipped.offset)!;
  report(noCommitPastRead, {
    about: { group, partition, by, offset, missed: skipped.offset },
    ...{ atUs, partition, group },
    excusedBy: skipped.excusedBy ?? whyAmbiguous(given, partition, atUs),
    evidence: [
      readEvidence(partition, skipped.offset, seen),
      memberEvidence(stay, 'committed', { atUs, partition, offset }),
    ],
  });
}

interface Skipped {
  readonly offset: Offset;
  readonly excusedBy: Excuse | null;
}

/** The first known record that the move passes over; one without an excuse if there is any. */
function firstSkipped(given: Case, { atUs, from, partition, stay, to }: Move): Skipped | null {
  const known = given.order.partitions.get(partition)?.byOffset;
  let first: Skipped | null = null;
  for (let offset = from; known !== undefined && offset < to; offset++) {
    if (!known.has(offset)) continue; // no case
    const record = { group: stay.group, partition, offset };
    const excusedBy = movedOffsetsOf(given).whySkipped(record, atUs);
    if (excusedBy === null) return { offset, excusedBy };
    first ??= { offset, excusedBy };
  }
  return first;
}

/**
 * Verifies that a group processes each record at least once or at most once, depending on when it
 * commits. It does not verify records from before the position at which a group first started.
 */
import type { Micros, Offset } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import { noCase } from '../../../harness/check/exit.ts';
import { readsFromStart } from '../../config/guarantees.ts';
import type { Stay } from '../../history/groups.ts';
import type { Case, Checker, Report } from '../contract.ts';
import { memberEvidence, readEvidence } from '../evidence.ts';
import { movedOffsetsOf } from './moved-offsets.ts';
import { processedAtLeastOnce, processedOnce } from './properties.ts';

/** When a member of the group did something, and which member. */
interface Action {
  readonly atUs: Micros;
  readonly by: string;
}

/** What happened to one partition in one group. */
interface Line {
  readonly group: string;
  readonly partition: string;
  readonly processed: Map<Offset, Action & { repeats: number }>;
  /** The acknowledged commits, in order. */
  readonly commits: (Action & { readonly offset: Offset })[];
  starts: number;
}

export const checkProcessing: Checker = (given, report) => {
  for (const line of linesOf(given, report).values()) {
    const { group, partition } = line;
    if (line.starts > 1) {
      atRisk(processedAtLeastOnce, { group, partition });
      atRisk(processedOnce, { group, partition });
    }
    checkSkipped(line, given, report);
  }
};

function linesOf(given: Case, report: Report): ReadonlyMap<string, Line> {
  const lines = new Map<string, Line>();
  const lineOf = ({ group }: Stay, partition: string): Line => {
    const key = `${group}/${partition}`;
    let line = lines.get(key);
    if (line === undefined) {
      line = { group, partition, processed: new Map(), commits: [], starts: 0 };
      lines.set(key, line);
    }
    return line;
  };
  const { stays, starts, commits, processed } = given.history.groups;
  for (const { stay, partition } of starts) lineOf(stays[stay]!, partition).starts++;
  for (const { stay, outcome, invokedUs: atUs, offsets } of commits) {
    if (outcome !== 'ok') continue; // no case
    for (const { partition, offset } of offsets)
      lineOf(stays[stay]!, partition).commits.push({ atUs, by: stays[stay]!.by, offset });
  }
  for (const { stay, atUs, partition, offsets } of processed) {
    const line = lineOf(stays[stay]!, partition);
    const action = { atUs, by: stays[stay]!.by };
    for (const offset of offsets) {
      if (line.processed.has(offset)) reportRepeated(given, line, offset, action, report);
      else line.processed.set(offset, { atUs, by: action.by, repeats: 0 });
    }
  }
  return lines;
}

function reportRepeated(given: Case, line: Line, offset: Offset, again: Action, report: Report) {
  const { group, partition } = line;
  const first = line.processed.get(offset)!;
  const { atUs, by } = again;
  report(processedOnce, {
    about: { group, partition, offset, by, before: first.by },
    ...{ atUs, partition, group },
    excusedBy:
      movedOffsetsOf(given).whyReplaced({ group, partition, offset }, atUs) ??
      movedOffsetsOf(given).whyRepeated({ group, partition, offset }, atUs, ++first.repeats),
    evidence: [
      memberEvidence({ group, by: first.by }, 'processed', { atUs: first.atUs, partition, offset }),
      memberEvidence({ group, by }, 'processed', { atUs, partition, offset }),
    ],
  });
}

/** Reports each record that the group committed past without processing it. */
function checkSkipped(line: Line, given: Case, report: Report): void {
  const { group, partition, processed, commits } = line;
  const known = given.order.partitions.get(partition)?.byOffset;
  if (known === undefined) return noCase;
  // A later rewind does not extend what an earlier commit had to cover.
  let before = readsFromStart(given.guarantees, group, partition) ? 0 : Infinity;
  const passed = new Set<Offset>();
  for (const { atUs, by, offset: committed } of commits) {
    for (let offset = before; offset < committed; offset++) {
      const seen = known.get(offset);
      if (seen === undefined || processed.has(offset) || passed.has(offset)) continue; // holds
      passed.add(offset);
      const excusedBy: Excuse | null =
        movedOffsetsOf(given).whyReplaced({ group, partition, offset }, atUs) ??
        movedOffsetsOf(given).whySkipped({ group, partition, offset }, atUs);
      report(processedAtLeastOnce, {
        about: { group, partition, offset, by, committed },
        ...{ atUs, partition, group, excusedBy },
        evidence: [
          readEvidence(partition, offset, seen),
          memberEvidence({ group, by }, 'committed', { atUs, partition, offset: committed }),
        ],
      });
    }
    before = committed;
  }
}

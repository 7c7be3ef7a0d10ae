/**
 * Verifies that each record below a group's committed offset has exactly one committed result. It
 * does not verify effects outside Kafka.
 */
import type { Offset } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { Place } from '../../model/version-order.ts';
import type { Case, Checker, Report } from '../contract.ts';
import { type Evidence, memberEvidence, placeEvidence, readEvidence } from '../evidence.ts';
import { isUnclear } from '../groups/unclear.ts';
import { exactlyOnce } from './properties.ts';

interface Line {
  readonly group: string;
  readonly partition: string;
  /** Values of results that were read, by the offset of what they are of. */
  readonly results: Map<Offset, number[]>;
  /** What is known to be committed. */
  committed: { readonly offset: Offset; readonly atUs: number; readonly by: string } | null;
}

export const checkResults: Checker = (given, report) => {
  const { groups, transactions } = given.history;
  if (groups.results.length === 0) return;
  if (transactions.all.some(({ outcome }) => outcome !== 'ok')) atRisk(exactlyOnce);
  for (const line of linesOf(given).values()) {
    if (!isUnclear(given, line.partition)) checkLine(line, given, report);
  }
};

function linesOf({ history, order }: Case): ReadonlyMap<string, Line> {
  const { commits, results, stays } = history.groups;
  const lines = new Map<string, Line>();
  for (const { offset, partition, stay, value } of results) {
    const { group } = stays[stay]!;
    const key = `${group}/${partition}`;
    let line = lines.get(key);
    if (line === undefined) {
      line = { group, partition, results: new Map(), committed: null };
      lines.set(key, line);
    }
    if (order.placeOf[value] === undefined) continue;
    const known = line.results.get(offset);
    if (known === undefined) line.results.set(offset, [value]);
    else known.push(value);
  }
  for (const { completedUs: atUs, offsets, outcome, stay } of commits) {
    if (outcome !== 'ok') continue;
    const { by, group } = stays[stay]!;
    for (const { offset, partition } of offsets) {
      const line = lines.get(`${group}/${partition}`);
      if (line === undefined || offset <= (line.committed?.offset ?? -1)) continue;
      line.committed = { offset, atUs, by };
    }
  }
  return lines;
}

function checkLine(line: Line, given: Case, report: Report): void {
  const { order } = given;
  const { committed, group, partition, results } = line;
  const tell = (offset: Offset, count: number, evidence: [Evidence, ...Evidence[]]): void => {
    const atUs = committed?.atUs ?? given.endUs;
    const about = { group, partition, offset, results: count };
    report(exactlyOnce, { about, atUs, partition, group, evidence });
  };
  for (const [offset, values] of results) {
    if (values.length < 2) continue;
    const [first, ...others] = values.map((value) => ({
      ...placeEvidence(value, order.placeOf[value] as Place),
      resultOf: `offset ${offset} of ${partition}`,
    }));
    tell(offset, values.length, [first!, ...others]);
  }
  const fromStart = given.guarantees.groups.get(group)?.reset === 'earliest';
  const read = order.partitions.get(partition)?.byOffset;
  if (committed === null || read === undefined || !fromStart) return;
  for (let offset = given.deletedBelow(partition); offset < committed.offset; offset++) {
    const seen = read.get(offset);
    if (seen === undefined || results.has(offset) || given.isCompacted(partition, offset)) continue;
    const { atUs, by } = committed;
    const commit = { atUs, partition, offset: committed.offset };
    tell(offset, 0, [
      readEvidence(partition, offset, seen),
      memberEvidence({ group, by }, 'committed', commit),
    ]);
    return;
  }
}

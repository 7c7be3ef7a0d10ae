/**
 * Verifies that each record below a group's committed offset has exactly one committed result. It
 * does not verify effects outside Kafka, or records from before a group's first position.
 */
import type { Micros, Offset } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import { noCase } from '../../../harness/check/exit.ts';
import type { Case, Checker, Report } from '../contract.ts';
import { memberEvidence, placeEvidence, readEvidence } from '../evidence.ts';
import { resetByPolicy } from '../groups/excuses.ts';
import { movedOffsetsOf } from '../groups/moved-offsets.ts';
import { exactlyOnce } from './properties.ts';
import { whyMissing } from './transactions.ts';

/** An acknowledged commit that was higher than all before it. */
interface Rise {
  readonly offset: Offset;
  readonly invokedUs: Micros;
  readonly atUs: Micros;
  readonly by: string;
}

/** What happened to one input partition in one group. */
interface Line {
  readonly group: string;
  readonly partition: string;
  /** The values of the results that were sent, by the offset of their input. */
  readonly results: Map<Offset, number[]>;
  readonly rises: Rise[];
}

export const checkResults: Checker = (given, report) => {
  const { groups, transactions } = given.history;
  if (groups.results.length === 0) return noCase;
  const hasFailed = transactions.all.some(({ outcome }) => outcome !== 'ok');
  for (const line of linesOf(given).values()) {
    const { group, partition } = line;
    const starts = groups.starts.filter(
      (one) => one.partition === partition && groups.stays[one.stay]!.group === group,
    );
    if (hasFailed || starts.length > 1) atRisk(exactlyOnce, { group, partition });
    checkRepeated(line, given, report);
    checkSkipped(line, given, report);
  }
};

function linesOf({ history }: Case): ReadonlyMap<string, Line> {
  const { commits, results, stays } = history.groups;
  const lines = new Map<string, Line>();
  for (const { offset, partition, stay, value } of results) {
    const { group } = stays[stay]!;
    const key = `${group}/${partition}`;
    const line: Line = lines.get(key) ?? { group, partition, results: new Map(), rises: [] };
    lines.set(key, line);
    line.results.set(offset, [...(line.results.get(offset) ?? []), value]);
  }
  for (const { invokedUs, completedUs: atUs, offsets, outcome, stay } of commits) {
    if (outcome !== 'ok') continue; // no case
    const { by, group } = stays[stay]!;
    for (const { offset, partition } of offsets) {
      const rises = lines.get(`${group}/${partition}`)?.rises;
      if (offset > (rises?.at(-1)?.offset ?? -1)) rises?.push({ offset, invokedUs, atUs, by });
    }
  }
  return lines;
}

function checkRepeated({ group, partition, results }: Line, given: Case, report: Report): void {
  const { history, order } = given;
  for (const [offset, values] of results) {
    const read = values.filter((value) => order.placeOf[value] !== undefined);
    const evidenceOf = (value: number) => ({
      ...placeEvidence(value, order.placeOf[value]!),
      resultOf: `offset ${offset} of ${partition}`,
    });
    for (let repeat = 1; repeat < read.length; repeat++) {
      const value = read[repeat]!;
      const { outcome, completedUs } = history.sends[value]!;
      const atUs = outcome === 'ok' ? completedUs : order.placeOf[value]!.atUs;
      report(exactlyOnce, {
        ...{ about: { group, partition, offset, results: read.length }, atUs, partition, group },
        evidence: [evidenceOf(read[0]!), ...read.slice(1).map(evidenceOf)],
        excusedBy:
          movedOffsetsOf(given).whyReplaced({ group, partition, offset }, atUs) ??
          movedOffsetsOf(given).whyRepeated({ group, partition, offset }, atUs, repeat),
      });
    }
  }
}

function checkSkipped(line: Line, given: Case, report: Report): void {
  const { group, partition, results, rises } = line;
  const { order, guarantees } = given;
  const inputs = order.partitions.get(partition)?.byOffset;
  if (inputs === undefined) return noCase;
  let offset = guarantees.groups.get(group)?.reset === 'earliest' ? 0 : (rises[0]?.offset ?? 0);
  for (const [index, { offset: committed, atUs, by }] of rises.entries()) {
    for (; offset < committed; offset++) {
      const input = inputs.get(offset);
      const sent = results.get(offset) ?? [];
      if (input === undefined || sent.some((value) => order.placeOf[value] !== undefined)) {
        continue; // holds
      }
      report(exactlyOnce, {
        ...{ about: { group, partition, offset, results: 0 }, atUs, partition, group },
        evidence: [
          readEvidence(partition, offset, input),
          memberEvidence({ group, by }, 'committed', { atUs, partition, offset: committed }),
        ],
        excusedBy:
          movedOffsetsOf(given).whyReplaced({ group, partition, offset }, atUs) ??
          sent.map((value) => whyMissing(given, value)).find(Boolean) ??
          movedOffsetsOf(given).whySkipped({ group, partition, offset }, atUs) ??
          whyRestartedAtEnd(given, line, index),
      });
    }
  }
}

/** With `auto.offset.reset=latest`, a group skips to the end if its offset is removed. */
function whyRestartedAtEnd(given: Case, line: Line, index: number): Excuse | null {
  const { group, partition, rises } = line;
  if (given.guarantees.groups.get(group)?.reset !== 'latest') return null;
  const [fromUs, toUs] = [rises[index - 1]?.invokedUs ?? 0, rises[index]!.atUs];
  const log = [...given.groups.all].find((one) => one.group === group);
  const wasRemoved = [...(log?.changes(partition) ?? [])].some(
    ([{ offset, atUs }]) => offset < 0 && atUs >= fromUs && atUs <= toUs,
  );
  return wasRemoved ? resetByPolicy : null;
}

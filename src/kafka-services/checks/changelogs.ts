/**
 * Recognizes changelogs. A stateful processor reads one only when it is assigned the input
 * partition with the same number, so it need not follow it to its end. A restore that hangs still
 * fails the trial, because the group does not reach the end of its input.
 */

import { getOrCreate } from '../../base/collections.ts';
import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import type { KafkaContext } from '../context.ts';
import { stateRestored } from './excuses.ts';
import { nameOfReader, type Reader } from './readers.ts';

function changelogsOf(context: KafkaContext, reader: Reader): string[] {
  const { history, observer } = context;
  const isCompacted = (topic: string): boolean =>
    context.isCompacted(topic) ??
    history.observed
      .of('admin')
      .some(
        ({ change }) =>
          change.does === 'create' &&
          change.topic === topic &&
          change.configs?.['cleanup.policy']?.includes('compact'),
      );
  const isOwn = (topic: string): boolean =>
    history.observed
      .of('produce')
      .every(
        (one) => one.topic !== topic || observer.processes.of(one)?.service === reader.service,
      );
  const topics = [...new Set(reader.partitions.map(topicOf))];
  const changelogs = topics.filter(
    (topic) =>
      !reader.processes.some(({ fetchedUnassigned }) => fetchedUnassigned.has(topic)) &&
      isCompacted(topic) &&
      isOwn(topic) &&
      !follows(context, reader, topic),
  );
  // A group reads its changelog beside an input, whose progress is still checked.
  return reader.group !== null && changelogs.length === topics.length ? [] : changelogs;
}

/** A restore may commit an end marker. A group that commits more new offsets reads an input. */
const mostOwnCommits = 2;

/** Whether a group commits records that are newer than its assignment, as it does for an input. */
function follows(
  { history: { observed }, logs }: KafkaContext,
  { group }: Reader,
  topic: string,
): boolean {
  if (group === null) return false;
  const assignments = observed.of('assignment').filter((one) => one.group === group);
  const followed = new Map<string, Set<number>>();
  return observed.of('commit').some(({ group: of, partition, offset, atUs }) => {
    if (of !== group || topicOf(partition) !== topic) return false;
    const assignedUs = assignments.findLast((one) => one.atUs <= atUs)?.atUs ?? 0;
    const record = logs()(partition).records.findLast((one) => one.offset < offset);
    if (record === undefined || record.write.atUs <= assignedUs) return false;
    return (
      getOrCreate(followed, `${partition} ${assignedUs}`, () => new Set<number>()).add(offset)
        .size > mostOwnCommits
    );
  });
}

export function withoutChangelogs(context: KafkaContext, reader: Reader): Reader {
  const changelogs = changelogsOf(context, reader);
  const partitions = reader.partitions.filter((one) => !changelogs.includes(topicOf(one)));
  return { ...reader, partitions };
}

export function noteRestores(context: KafkaContext, readers: readonly Reader[]): void {
  for (const reader of readers) {
    for (const topic of changelogsOf(context, reader)) {
      const message = `${nameOfReader(reader)} read ${topic} to restore its state`;
      context.findings.warnings.add(stateRestored, reader.service, message);
    }
  }
}

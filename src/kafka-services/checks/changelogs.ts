/**
 * Recognizes changelogs. A stateful processor reads one only when it is assigned the input
 * partition with the same number, so it need not follow it to its end. A restore that hangs still
 * fails the trial, because the group does not reach the end of its input.
 */

import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import type { KafkaContext } from '../context.ts';
import { stateRestored } from './excuses.ts';
import { nameOfReader, type Reader } from './readers.ts';

function changelogsOf(context: KafkaContext, reader: Reader): string[] {
  if (reader.group !== null) return [];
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
  return [...new Set(reader.partitions.map(topicOf))].filter(
    (topic) =>
      !reader.processes.some(({ fetchedUnassigned }) => fetchedUnassigned.has(topic)) &&
      isCompacted(topic) &&
      isOwn(topic),
  );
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

/** Writes into the history what a consumer was handed, and whether it is what was sent. */
import type { StoredRecord } from '../../kafka/records/reader.ts';
import type { History, Poll } from '../history/history.ts';
import { changedPart, valueIn } from './values.ts';

type Handed = Pick<StoredRecord, 'offset' | 'key' | 'value' | 'headers'>;

export function handedOver(
  history: History,
  poll: Omit<Poll, 'offsets' | 'values'>,
  records: readonly Handed[],
): void {
  const offsets: number[] = new Array(records.length);
  const values: number[] = new Array(records.length);
  for (let i = 0; i < records.length; i++) {
    const record = records[i]!;
    const isOthers = history.othersWrite && history.isWrittenByOthers(poll.partition, record);
    const value = isOthers ? -1 : valueIn(record);
    offsets[i] = record.offset;
    values[i] = value;
    const shape = history.shapes[value];
    const part = shape && changedPart(record, history.sends[value]!, shape);
    if (part) history.changed.push({ poll, offset: record.offset, value, part });
  }
  // Written out: with a spread V8 gives each poll a shape of its own, and all who read them pay.
  const { consumer, stay, session, phase, partition, atUs } = poll;
  history.poll({ consumer, stay, session, phase, partition, atUs, offsets, values });
}

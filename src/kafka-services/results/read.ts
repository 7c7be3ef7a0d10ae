/** Turns records into inputs and outputs with the user's callbacks. Throws CallbackError. */

import type { FlowRecord } from '../../services/declared/flow.ts';
import { parsed } from '../../services/flow/content.ts';
import type { Aggregate, Join, Source, StreamResult } from './declare.ts';
import { finite, guarded, type Input, type Output } from './model.ts';

function keyText(key: unknown): string | null {
  if (key === null) return null;
  if (typeof key === 'string' || Number.isFinite(key)) return String(key);
  throw new Error(`expected a string, a number or null as the key, not ${String(key)}`);
}

function eventTime(given: unknown): number {
  if (Math.abs(finite(given)) <= 8.64e15) return given as number;
  throw new Error(`expected milliseconds, not ${given}`);
}

/** Null for a record that takes no part: it has no key, or is a tombstone in a stream. */
export function readInput(
  { key: keyOf, time, filter, isTable }: Source,
  record: FlowRecord,
): Pick<Input, 'key' | 'time'> | null {
  if (record.value === null && !isTable) return null;
  if (filter && !guarded('filter', record, filter)) return null;
  const key = keyOf ? guarded('key', record, () => keyText(keyOf(record))) : record.key;
  if (key === null) return null;
  return { key, time: time ? guarded('time', record, () => eventTime(time(record))) : 0 };
}

export function readOutput(
  declared: Aggregate | Join,
  record: FlowRecord,
  kind = 'topic',
): Output | null {
  const window = declared.kind === 'aggregate' ? declared.window : undefined;
  const byDefault = (): StreamResult => {
    const value = parsed(record.value);
    if (/^(sql|collection|report)$/.test(kind)) {
      const row = value as StreamResult;
      if (row.key !== undefined && row.value !== undefined) return row;
      throw new Error('it has no fields key and value: select them, or set result to read it');
    }
    if (kind !== 'topic' && record.key === null)
      throw new Error('it has no key: set result to read it');
    if (!window) return { key: record.key, value };
    const key = parsed(record.key) as StreamResult | null;
    if (key?.start !== undefined) return { ...key, value };
    throw new Error('its key is not the JSON of { key, start, end }: set result to read it');
  };
  return guarded('result', record, () => {
    const result = (declared.result ?? byDefault)(record);
    const key = result === null ? null : keyText(result.key);
    if (result === null || key === null) return null;
    if (result.value === undefined) throw new Error('expected { key, value }');
    const own = { record, key, value: JSON.parse(JSON.stringify(result.value)) };
    if (!window) return { ...own, start: null, end: null };
    const start = finite(result.start);
    return {
      ...own,
      start,
      end: finite(result.end ?? ('sizeMs' in window ? start + window.sizeMs : undefined)),
    };
  });
}

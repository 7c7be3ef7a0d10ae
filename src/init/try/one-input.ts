/** Reduces the load of a scenario to one input. */

import { textOfExport } from '../../kafka-services/load/exports.ts';
import {
  isOneValue,
  recordOfLine,
  recordsOfFile,
  recordsOfText,
} from '../../kafka-services/load/file.ts';
import { type Load, loadSchema, rowsEndOf, targetOf } from '../../kafka-services/load/load.ts';
import { UsageError } from '../../sweep/exit.ts';
import type { Scenario } from '../../trial/scenario/scenario.ts';
import { attempt } from '../read/repository.ts';
import type { TryRequest } from './result.ts';

/** Throws a UsageError. */
export function oneInputOf(
  { load, topics, schemas = [] }: Scenario,
  { input, sample }: TryRequest,
): Load {
  const bytes = sample === undefined ? null : Buffer.from(sample, 'base64');
  const line = bytes && firstLineOf(bytes);
  const entries = [
    ...load.filter(({ preload }) => !preload),
    ...load.filter(({ preload }) => preload),
    ...(bytes ? topics.map(({ name }) => loadSchema.parse({ topic: name })) : []),
  ];
  const named = (target: unknown): Load | undefined =>
    entries.find((one) => targetOf(one) === target);
  const exportedFrom = line && recordOfLine(line, false).value !== line && JSON.parse(line).topic;
  const isClear = load.length > 0 || entries.length === 1;
  const chosen = input ? named(input) : (named(exportedFrom) ?? (isClear ? entries[0] : undefined));
  if (chosen === undefined)
    throw new UsageError(
      entries.length === 0
        ? 'load: the scenario has none. Add one, or pass a record with --sample'
        : `--input: name one of ${[...new Set(entries.map(targetOf))].join(', ')}`,
    );
  const one = { ...chosen, count: 1, ...(chosen.preload && { preload: false }) };
  if (bytes === null) return one;
  if (chosen.http !== undefined) {
    const body = line === null ? bytes : JSON.parse(line);
    return { ...one, request: (n, context) => ({ ...chosen.request?.(n, context), body }) };
  }
  if (rowsEndOf(chosen)) {
    if (line === null) throw new UsageError('--sample: a row must be a JSON object: pass one');
    return { ...one, [chosen.row ? 'row' : 'document']: () => JSON.parse(line) };
  }
  const hasFile = schemas.some(({ topic, part }) => topic === chosen.topic && part !== 'key');
  if (line !== null) firstLineOf(bytes, true);
  const record =
    line === null ? { value: bytes } : recordOfLine(line, hasFile || !!chosen.valueSchema);
  return { ...one, file: undefined, record: () => record };
}

const mostLater = 20;

/** The next inputs of a load as text. Empty if they need the state of a trial. */
export function laterInputsOf({ file, record, request }: Load): string {
  const context = { random: () => 0.5, nowMs: 0, key: null, state: {} };
  const make = (_: unknown, n: number): unknown => (record ?? request)!(n + 1, context as never);
  const all = attempt(() =>
    file
      ? recordsOfFile(file).slice(1, mostLater).join()
      : JSON.stringify(Array.from({ length: mostLater }, make)),
  );
  return all ?? '';
}

/** Null for a sample that is no JSON, and so is one value as it is. */
function firstLineOf(bytes: Buffer, isRecord = false): string | null {
  if (bytes.length === 0) throw new UsageError('--sample: it is empty: pass one record');
  const text = textOfExport(bytes);
  if (!/^\s*[{[]/.test(text) || isOneValue(text)) return null;
  try {
    return recordsOfText(text, isRecord)[0]!;
  } catch (error) {
    throw new UsageError(`--sample: ${(error as Error).message}`);
  }
}

/** Reads the records of a load from a file: a sequence of JSON values, or one array of objects. */

import { getOrCreate } from '../../base/collections.ts';
import { readDataFile } from '../../node-runtime/loader/package-files.ts';
import { checkEncoding } from '../../node-runtime/loader/text-encoding.ts';
import { Digits, parseExact } from '../../services/load/exact-json.ts';
import { compact, isObject } from '../../services/load/json-text.ts';
import { problemIn, valuesIn } from '../../services/load/json-values.ts';
import { exportedRecord, headersOf, rejectEnvelope, textOfExport } from './exports.ts';
import { encodeRecord, isLoadRecord, type LoadRecord } from './load.ts';

export const mostBytes = 64 * 1024 * 1024;

const parsed = new WeakMap<Uint8Array, readonly string[]>();

/** The records, each as one line of JSON. Throws an Error that names the line. */
export function recordsOfFile(file: string | URL): readonly string[] {
  const bytes = readDataFile(file, mostBytes);
  return getOrCreate(parsed, bytes, () => recordsOfText(textOfExport(bytes), true));
}

/** A sample that is no text is one value. C1 characters can stand for bytes in a line of kcat. */
export const isOneValue = (text: string): boolean => /(?![\s\x7f-\x9f])\p{Cc}/u.test(text);

/** Without a schema, a line that is only a value is sent exactly as it is written. */
export function recordOfLine(line: string, hasValueSchema: boolean): LoadRecord {
  const json = parseExact(line);
  const record = isLoadRecord(json) ? json : exportedRecord(json);
  if (record === null) return { value: hasValueSchema ? json : line };
  return { ...record, headers: headersOf(record.headers) };
}

/** kafka-console-consumer and kcat end with such a line on standard error. */
const summary = /^(Processed a total of \d+ messages$|% Reached end of topic )/;

/** `areRecords` is false if the values may also be the bodies of requests or responses. */
export function recordsOfText(text: string, areRecords = false): string[] {
  const values = valuesIn(text, summary);
  const records = values.flatMap((value) => {
    const { line, json, innerLines } = value;
    for (const [index, one] of json.split('\n').entries())
      checkEncoding(one, `line ${line + index}`);
    const wrong = problemIn(value);
    if (wrong !== null) {
      const advice = wrong.isSyntax ? `. ${adviceFor(json)}` : '';
      throw new Error(`line ${wrong.line}: ${wrong.problem}${advice}`);
    }
    const whole = values.length === 1 ? parseExact(json) : null;
    const isList =
      Array.isArray(whole) && whole.every((one) => isObject(one) && !(one instanceof Digits));
    return (isList ? whole.map((one) => JSON.stringify(one)) : [json]).map((one, index) => {
      try {
        const record = recordOfLine(one, false);
        if (areRecords && record.value === one) rejectEnvelope(JSON.parse(one));
        encodeRecord(record);
        return one.includes('\n') ? compact(one) : one;
      } catch (error) {
        throw new Error(`line ${isList ? innerLines[index] : line}: ${(error as Error).message}`);
      }
    });
  });
  if (records.length === 0) throw new Error('the file has no records');
  return records;
}

const adviceFor = (text: string): string =>
  /^[^{[]*\t/.test(text)
    ? 'Export without the print properties of kafka-console-consumer, or with kcat -J'
    : 'Give one JSON value on each line, or one array';

/** Recognizes a record as kcat -J, rpk, a Kafka UI or a client library exports it. */

import { decodeText, isMisencoded } from '../../node-runtime/loader/text-encoding.ts';
import { isBinary } from '../../services/effects/table/words.ts';
import { type LoadRecord, recordFields } from './load.ts';

type Fields = Record<string, unknown>;

const content = ['value', 'payload', 'content'];
/** The place of the record in the cluster that it came from. A load ignores it. */
const metadata = [
  /^(topic|partition(id)?|offset|ts(type)?|timestamp(_?type)?|broker)$/,
  /^(key|value|headers)_?(size|schema_?id|serde|format|deserializeproperties)$/,
  /^(compression|istransactional|exceededfields)$/,
  /^(attributes|size|leader_?epoch|magicbyte|batchcontext|iscontrolrecord|checksum)$/,
  /^serialized_?(key|value|header)_?size$/,
];

const isFields = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

/** In a line of kcat with this field, each character of a string stands for one byte. */
const bytesField = 'ordeal-bytes';

/** kcat writes a binary payload into its JSON as it is, so such a file is not valid UTF-8. */
export function textOfExport(bytes: Uint8Array): string {
  const text = decodeText(bytes);
  const start = /^\{(?="topic":.*"tstype":)/gm;
  if (!isMisencoded(text) || text.search(start) !== 0) return text;
  return Buffer.from(bytes).toString('latin1').replace(start, `{"${bytesField}":true,`);
}

/** Null for any other JSON. */
export function exportedRecord(json: unknown): LoadRecord | null {
  if (!isFields(json)) return null;
  const fields = Object.fromEntries(
    Object.entries(json).map(([name, one]) => [name.toLowerCase(), one]),
  );
  const names = Object.keys(fields).filter((name) => !metadata.some((one) => one.test(name)));
  // A message of kafkajs does not name its partition.
  const hasPlace =
    'offset' in fields && ['partition', 'partitionid', 'attributes'].some((name) => name in fields);
  // Versions of kcat add fields. Beside its own, another one does not make the line a value.
  const isOfKcat = ['topic', 'tstype', 'ts', 'key', 'payload'].every((name) => name in fields);
  const isKnown = isOfKcat || names.every((name) => ['key', 'headers', ...content].includes(name));
  if (!hasPlace || names.length === 0 || !isKnown) return null;
  const restored = (one: unknown): unknown => {
    if (typeof one !== 'string') return Array.isArray(one) ? one.map(restored) : one;
    const bytes = Buffer.from(one, bytesField in fields ? 'latin1' : 'utf8');
    return isBinary(String(bytes)) ? bytes : String(bytes);
  };
  for (const name of isOfKcat ? ['key', 'payload', 'headers'] : [])
    fields[name] = restored(fields[name]);
  // Redpanda Console describes each key and value.
  const unwrap = (one: unknown): unknown =>
    'partitionid' in fields && isFields(one) ? one.payload : bufferOf(one);
  // rpk omits the value of a tombstone.
  const value = unwrap(fields.value ?? fields.payload ?? fields.content) ?? null;
  const headers = Object.entries(headersOf(fields.headers)!).map(([name, one]) => [
    name,
    bufferOf(one),
  ]);
  return { key: unwrap(fields.key), value, headers: Object.fromEntries(headers) } as LoadRecord;
}

/** `JSON.stringify` writes the bytes of a client's message so. */
const bufferOf = (one: unknown): unknown =>
  isFields(one) && one.type === 'Buffer' && Array.isArray(one.data) ? Buffer.from(one.data) : one;

/** Throws for JSON that is no known record, and yet may be meant as one rather than as a value. */
export function rejectEnvelope(json: unknown): void {
  const names = isFields(json) ? Object.keys(json) : [];
  const has = (wanted: string): boolean => names.some((name) => name.toLowerCase() === wanted);
  if (!has('value') || !(has('key') || has('headers'))) return;
  const others = names.filter((name) => !recordFields.includes(name));
  const listed = others.slice(0, 10).map((name) => JSON.stringify(name.slice(0, 40)));
  throw new Error(
    `it looks like a record, but has ${listed.join(', ')}. To send a record, keep only key, ` +
      'value, headers and partition. To send the whole object as the value, write {"value": {…}}',
  );
}

/** Headers may also be listed as `{ key, value }` or, as by kcat, as names and values in turn. */
export function headersOf(given: unknown): LoadRecord['headers'] {
  if (given === null || given === undefined) return {};
  if (!isFields(given)) throw new Error('headers must be an object or a list');
  if (!Array.isArray(given)) return given as LoadRecord['headers'];
  const pairs: unknown[][] = isFields(given[0])
    ? given.map((one) => [one?.key ?? one?.name, one?.value ?? one?.stringValue ?? null])
    : given.flatMap((name, at) => (at % 2 === 0 ? [[name, given[at + 1]]] : []));
  if (pairs.some(([name, value]) => typeof name !== 'string' || value === undefined))
    throw new Error('each header needs a name and a value');
  const headers = Object.fromEntries(pairs);
  if (Object.keys(headers).length < pairs.length)
    throw new Error('two headers have the same name: remove one');
  return headers;
}

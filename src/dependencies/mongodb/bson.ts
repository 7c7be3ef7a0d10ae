/**
 * BSON that can be encoded again without a change. Values keep their types. A field name that
 * JavaScript would move, or the library would interpret, gets a zero character in front.
 */
import { DBRef, type Document, deserialize, onDemand, serialize } from 'bson';

export type { Document };

const exactly = { promoteValues: false, bsonRegExp: true } as const;
const special = /^(\d+|_bsontype|__proto__)$/;
const [documentType, arrayType] = [3, 4];

export const isDocument = (value: unknown): value is Document =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;

export function documentOf(bytes: Buffer): Document {
  const document = deserialize(bytes, exactly);
  return isAltered(document) ? Object.fromEntries(fieldsOf(bytes)) : document;
}

function isAltered(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(isAltered);
  if (!isDocument(value)) return value instanceof DBRef;
  for (const name in value) if (special.test(name) || isAltered(value[name])) return true;
  return false;
}

const fieldsOf = (bytes: Buffer): [string, unknown][] =>
  [...onDemand.parseToElements(bytes)].map(([type, nameAt, nameLength, at, length]) => [
    bytes.toString('utf8', nameAt, nameAt + nameLength).replace(special, '\0$&'),
    decodeValue(type, bytes.subarray(at, at + length)),
  ]);

function decodeValue(type: number, bytes: Buffer): unknown {
  if (type === documentType) return Object.fromEntries(fieldsOf(bytes));
  if (type === arrayType) return fieldsOf(bytes).map(([, value]) => value);
  const alone = Buffer.concat([Buffer.of(0, 0, 0, 0, type, 0), bytes, Buffer.of(0)]);
  alone.writeInt32LE(alone.length);
  return deserialize(alone, exactly)[''];
}

function withMaps(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withMaps);
  if (!isDocument(value)) return value;
  const fields = new Map<string, unknown>();
  for (const name in value)
    fields.set(name[0] === '\0' ? name.slice(1) : name, withMaps(value[name]));
  return fields;
}

export const bytesOf = (body: Document): Buffer =>
  Buffer.from(serialize(withMaps(body) as Document));

/** An ObjectId, a date, a decimal and an integer beyond 53 bits become strings. */
export const jsonOf = (value: unknown): string =>
  JSON.stringify(value, (_, one) => {
    if (one?._bsontype !== 'Long') return one?.$numberDecimal ?? one;
    return Number.isSafeInteger(one.toNumber()) ? one.toNumber() : one.toString();
  })?.replace(/"\\u0000(?=\w+":)/g, '"');

export const without = (document: Document, names: readonly string[]): Document =>
  Object.fromEntries(Object.entries(document).filter(([name]) => !names.includes(name)));

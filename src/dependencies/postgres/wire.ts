/** The messages of PostgreSQL's wire protocol, version 3, as far as Ordeal reads or writes them. */

import { joinBytes } from '../../base/bytes.ts';
import { binaryAsText } from './binary.ts';

/** A type byte, a 32-bit length and a body. */
export type Message = Uint8Array;

export class SqlError extends Error {
  /** The SQLSTATE. */
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();
const mostMessageBytes = 64 << 20;

export const viewOf = ({ buffer, byteOffset, byteLength }: Uint8Array): DataView =>
  new DataView(buffer, byteOffset, byteLength);

export const typeOf = (message: Message): string => String.fromCharCode(message[0]!);

/** Text is terminated by a zero byte, and a number has 32 bits. */
export function messageOf(type: string, ...fields: (string | number | Uint8Array)[]): Message {
  const parts = [0, ...fields].map((field) => {
    if (typeof field === 'string') return encoder.encode(`${field}\0`);
    if (typeof field !== 'number') return field;
    return Uint8Array.of(field >>> 24, field >>> 16, field >>> 8, field);
  });
  const message = joinBytes([encoder.encode(type), ...parts]);
  viewOf(message).setInt32(1, message.length - 1);
  return message;
}

export const query = (sql: string): Message => messageOf('Q', sql);

/** It has no type byte. The default is protocol 3.0. */
export const startUpPacket = (
  parameters: Readonly<Record<string, string>>,
  version = 3 << 16,
): Message => messageOf(' ', version, ...Object.entries(parameters).flat(), '').subarray(1);

export const errorResponse = (severity: string, { code, message }: SqlError): Message =>
  messageOf('E', `S${severity}`, `V${severity}`, `C${code}`, `M${message}`, '');

/** Throws SqlError for an impossible length. */
export function splitMessages(
  bytes: Uint8Array,
  mostBytes = mostMessageBytes,
): { messages: Message[]; rest: Uint8Array } {
  const view = viewOf(bytes);
  const messages: Message[] = [];
  let at = 0;
  while (at + 5 <= bytes.length) {
    const length = view.getInt32(at + 1);
    if (length < 4 || length > mostBytes) throw new SqlError('08P01', 'invalid message length');
    if (at + 1 + length > bytes.length) break;
    messages.push(bytes.subarray(at, at + 1 + length));
    at += 1 + length;
  }
  return { messages, rest: bytes.subarray(at) };
}

/** The first `count` zero-terminated strings from byte `from` on. */
export function stringsOf(bytes: Uint8Array, count: number, from = 5): string[] {
  const strings: string[] = [];
  for (let at = from; strings.length < count;) {
    const end = bytes.indexOf(0, at);
    if (end < 0) break;
    strings.push(decoder.decode(bytes.subarray(at, end)));
    at = end + 1;
  }
  return strings;
}

export function errorOf(responses: readonly Message[]): SqlError | null {
  const found = responses.find((one) => typeOf(one) === 'E');
  if (found === undefined) return null;
  const fields = stringsOf(found, Infinity);
  const field = (kind: string): string => fields.find((one) => one[0] === kind)?.slice(1) ?? '';
  return new SqlError(field('C'), field('M'));
}

/** A 16-bit count, and that many values with their lengths. */
function valuesAt(
  message: Message,
  from: number,
  textOf = (bytes: Uint8Array, _nth: number): string => decoder.decode(bytes),
): (string | null)[] {
  const view = viewOf(message);
  let at = from + 2;
  return Array.from({ length: view.getUint16(from) }, (_, nth) => {
    const length = view.getInt32(at);
    at += 4 + Math.max(0, length);
    return length < 0 ? null : textOf(message.subarray(at - length, at), nth);
  });
}

export const rowsOf = (responses: readonly Message[]): (string | null)[][] =>
  responses.filter((one) => typeOf(one) === 'D').map((row) => valuesAt(row, 5));

/** The column names of a RowDescription. */
export function columnsOf(description: Message): string[] {
  const names: string[] = [];
  for (let at = 7; at < description.length; at = description.indexOf(0, at) + 19)
    names.push(stringsOf(description, 1, at)[0]!);
  return names;
}

/** The parameters of a Bind message; none if it is malformed, which the backend rejects. */
export function parametersOf(bind: Message, types: readonly number[] = []): (string | null)[] {
  try {
    const formats = bind.indexOf(0, bind.indexOf(0, 5) + 1) + 1;
    const count = viewOf(bind).getUint16(formats);
    const isBinary = (nth: number): boolean =>
      count > 0 && viewOf(bind).getUint16(formats + 2 + 2 * Math.min(nth, count - 1)) === 1;
    return valuesAt(bind, formats + 2 + 2 * count, (bytes, nth) =>
      isBinary(nth) ? binaryAsText(bytes, types[nth]) : decoder.decode(bytes),
    );
  } catch {
    return [];
  }
}

/** The OIDs of the parameters, in a Parse or a ParameterDescription message. */
export function typesOf(message: Message): number[] {
  const from = typeOf(message) === 'P' ? message.indexOf(0, message.indexOf(0, 5) + 1) + 1 : 5;
  const count = Math.max(0, (message.length - from - 2) >> 2);
  return Array.from({ length: count }, (_, nth) => viewOf(message).getUint32(from + 2 + 4 * nth));
}

export const literal = (text: string): string => `E'${text.replace(/['\\]/g, '$&$&')}'`;

export const identifier = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** A user's query as the table `ordeal`. It may end with a semicolon or a comment. */
export const subquery = (sql: string): string => `(${sql.trimEnd().replace(/;$/, '')}\n) as ordeal`;

/** Finds the end of a response, and reads it. */
import type { Parse } from '../../services/lock-step/socket.ts';
import { type Column, textRow } from './values.ts';
import { command, lengthOf, Reader } from './wire.ts';

export interface Response {
  readonly bytes: Buffer;
  /** The error number, and the SQLSTATE with the message. */
  error?: { readonly code: number; readonly text: string };
  /** Undefined after an error. */
  isInTransaction?: boolean;
  affected: number;
  /** Of its first result set. */
  columns: Column[];
  /** The start and the end of each row of that set in `bytes`. */
  rows: (readonly [number, number])[];
}

const [inTransaction, moreResults] = [1, 8];

export const parserFor =
  (request: number): Parse<Response> =>
  (bytes) => {
    const found: Omit<Response, 'bytes'> = { affected: 0, columns: [], rows: [] };
    let [at, start] = [0, 0];
    const next = (): boolean => {
      const length = lengthOf(bytes, at);
      if (length !== null) [start, at] = [at + 4, at + length];
      return length !== null;
    };
    const isEnd = (): boolean => bytes[start] === 0xff || (bytes[start] === 0xfe && at - start < 9);
    const untilEnd = (each?: () => void): boolean => {
      while (next()) {
        if (isEnd()) return true;
        each?.();
      }
      return false;
    };
    for (let status = moreResults; status & moreResults;) {
      if (!next()) return null;
      if (request === command.prepare && !isEnd()) {
        const counts = [bytes.readUInt16LE(start + 5), bytes.readUInt16LE(start + 7)];
        if (!counts.every((count) => count === 0 || untilEnd())) return null;
        break;
      }
      if (bytes[start] !== 0 && !isEnd()) {
        const isFirst = found.columns.length === 0;
        if (!untilEnd(() => isFirst && found.columns.push(columnAt(new Reader(bytes, start)))))
          return null;
        if (bytes[start] !== 0xff && !untilEnd(() => isFirst && found.rows.push([start, at])))
          return null;
      }
      const reader = new Reader(bytes, start + 1);
      if (bytes[start] === 0xff) {
        const [state, message] = [
          bytes.toString('utf8', start + 4, start + 9),
          bytes.toString('utf8', start + 9, at),
        ];
        found.error = { code: reader.integer(2), text: `${state} ${message}` };
        break;
      }
      if (bytes[start] === 0) found.affected += reader.count();
      if (bytes[start] === 0) reader.count();
      else reader.take(2);
      status = reader.integer(2);
      found.isInTransaction = (status & inTransaction) !== 0;
    }
    return { length: at, value: { ...found, bytes: bytes.subarray(0, at) } };
  };

function columnAt(reader: Reader): Column {
  const name = Array.from({ length: 6 }, () => reader.text())[4]!;
  const isBinary = reader.take(7).readUInt16LE(1) === 63;
  return { name, isBinary, type: reader.integer(1), isUnsigned: (reader.integer(2) & 32) !== 0 };
}

export const textRows = ({ bytes, columns, rows }: Response): (string | null)[][] =>
  rows.map(([start, end]) => textRow(bytes.subarray(start, end), columns));

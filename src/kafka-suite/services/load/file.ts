/** Reads the records of a load from a JSON Lines file. */
import { readDataFile } from '../../../node-runtime/loader/package-files.ts';
import { encodeRecord, isLoadRecord, type LoadRecord } from './load.ts';

const mostBytes = 64 * 1024 * 1024;

const parsed = new WeakMap<Uint8Array, readonly string[]>();

/**
 * The lines, each a valid record. Blank lines, CRLF and a byte order mark are fine. Throws an Error
 * that names the line.
 */
export function recordsOfFile(file: string | URL): readonly string[] {
  const bytes = readDataFile(file, mostBytes);
  const records = parsed.get(bytes) ?? parse(bytes);
  parsed.set(bytes, records);
  return records;
}

/** Without a schema, a line that is only a value is sent exactly as it is written. */
export function recordOfLine(line: string, hasValueSchema: boolean): LoadRecord {
  const json: unknown = JSON.parse(line);
  return isLoadRecord(json) ? json : { value: hasValueSchema ? json : line };
}

function parse(bytes: Uint8Array): string[] {
  const records = decode(bytes)
    .split(/\r\n|\r|\n/)
    .flatMap((line, index) => {
      if (line.trim() === '') return [];
      try {
        encodeRecord(recordOfLine(line, false));
        return [line.trim()];
      } catch (error) {
        const { message } = error as Error;
        throw new Error(`line ${index + 1}: ${message}. Put one JSON value on each line`);
      }
    });
  if (records.length === 0) throw new Error('the file has no records');
  return records;
}

/** Windows PowerShell writes UTF-16 with a byte order mark. */
function decode(bytes: Uint8Array): string {
  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8';
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new Error('the file is not valid UTF-8: save it in that encoding');
  }
}

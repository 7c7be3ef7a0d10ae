/** Reads the SQL that an `init` option names. */
import { Inflate } from 'pako';
import { pathOfUrl } from '../../base/paths.ts';
import { isDirectory, readDataFile } from '../../node-runtime/loader/package-files.ts';
import { decodeText, isMisencoded } from '../../node-runtime/loader/text-encoding.ts';
import { migrationFiles } from './migrations.ts';

const mostScriptBytes = 32 << 20;

/** With `asBytes`, each character is one byte, and a file that is not UTF-16 keeps its encoding. */
export function textsOf(
  given: string | URL,
  asBytes = false,
): [file: string | null, sql: string][] {
  if (typeof given === 'string') {
    if (!/^\S+\.sql(\.gz)?$/.test(given)) return [[null, asBytes ? bytesOf(given) : given]];
    throw new Error(`a string is SQL text: write new URL('${given}', import.meta.url)`);
  }
  const path = pathOfUrl(given).replace(/\/$/, '');
  if (!isDirectory(path)) return [[path.slice(path.lastIndexOf('/') + 1), readSql(given, asBytes)]];
  const files = migrationFiles(path);
  if (files.length === 0) throw new Error(`${path} has no .sql file`);
  return files.map((file) => [file.slice(path.length + 1), readSql(file, asBytes)]);
}

const bytesOf = (text: string | Uint8Array): string => Buffer.from(text).toString('latin1');

function readSql(file: string | URL, asBytes: boolean): string {
  const stored = readDataFile(file, mostScriptBytes);
  const bytes = String(file).endsWith('.gz') ? gunzip(stored, file) : stored;
  let sql = decodeText(bytes);
  if (asBytes) sql = bytesOf(isMisencoded(sql) ? bytes : sql).replace(/^\xef\xbb\xbf/, '');
  if ((asBytes ? sql.slice(0, 16) : sql).includes('\0'))
    throw new Error(`${file} is not UTF-8 text: save it as UTF-8, or dump with --format=plain`);
  // Without any line feed, a comment would hide the rest of the file.
  return sql.includes('\n') ? sql : sql.replaceAll('\r', '\n');
}

function gunzip(bytes: Uint8Array, file: string | URL): Uint8Array {
  const [inflate, chunks] = [new Inflate(), [] as Uint8Array[]];
  let size = 0;
  inflate.onData = (chunk: Uint8Array): void => {
    size += chunk.length;
    if (size > mostScriptBytes)
      throw new Error(`${file} holds more than ${mostScriptBytes >> 20} MiB: use a part of it`);
    chunks.push(chunk);
  };
  inflate.push(bytes, true);
  if (inflate.err !== 0 || !inflate.ended)
    throw new Error(`${file} is not a complete gzip file: compress it again`);
  return Buffer.concat(chunks);
}

export function inField<T>(field: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new Error(`${field}: ${(cause as Error).message}`, { cause });
  }
}

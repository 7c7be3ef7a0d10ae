/** Reads the `init` options of a server, and assigns each statement to its database. */
import { Inflate } from 'pako';
import { isDirectory, readDataFile } from '../../node-runtime/loader/package-files.ts';
import { checkEncoding, decodeText } from '../../node-runtime/loader/text-encoding.ts';
import { migrationFiles, withoutDownSections } from './migrations.ts';
import { prismaTexts } from './prisma/files.ts';
import { type ScriptStatement, splitScript } from './sql-script.ts';

/** The key of the database that all names lead to which have none of their own. */
export const defaultDatabase = '';

export interface InitScript {
  /** The field and the file, for error messages. */
  readonly name: string;
  readonly statements: readonly ScriptStatement[];
}

type Init = readonly (string | URL)[];

const mostScriptBytes = 32 << 20;

/** `listed` names the databases with their own tables. Throws an Error naming the field. */
export function readInits(inits: ReadonlyMap<string, Init>): {
  scripts: InitScript[];
  listed: string[];
} {
  const scripts = [...inits].flatMap(([database, init]) =>
    init.flatMap((given) => readScripts(given, database)),
  );
  const withTables = scripts
    .flatMap(({ statements }) => statements)
    .filter(({ sql }) => /^create\s+(unlogged\s+)?table\b/i.test(sql))
    .map(({ database }) => (database === 'postgres' ? null : database))
    .filter((database) => database === null || !inits.has(database));
  const keys = new Set(inits.keys());
  // Tables that the scripts keep apart must not end up in one database.
  if (new Set(withTables).size > 1) for (const name of withTables) if (name) keys.add(name);
  return { scripts, listed: [...keys].filter((key) => key !== defaultDatabase) };
}

function readScripts(given: string | URL, database: string): InitScript[] {
  const field = database === defaultDatabase ? 'init' : `databases.${database}.init`;
  return inField(field, () => prismaTexts(given) ?? textsOf(given)).map(([file, sql]) => {
    const name = file === null ? field : `${field} (${file})`;
    const statements = inField(name, () => splitScript(withoutDownSections(sql)));
    for (const { sql, copyData, line } of statements)
      checkEncoding(
        sql.replace(/--.*/g, '') + (copyData ?? ''),
        `${name}: the statement on line ${line}`,
      );
    return {
      name,
      statements: statements.map((one) => ({
        ...one,
        database: one.database ?? (database || null),
      })),
    };
  });
}

function textsOf(given: string | URL): [file: string | null, sql: string][] {
  if (typeof given === 'string') {
    if (!/^\S+\.sql(\.gz)?$/.test(given)) return [[null, given]];
    throw new Error(`a string is SQL text: write new URL('${given}', import.meta.url)`);
  }
  const path = decodeURIComponent(given.pathname).replace(/\/$/, '');
  if (!isDirectory(path)) return [[path.slice(path.lastIndexOf('/') + 1), readSql(given)]];
  const files = migrationFiles(path);
  if (files.length === 0) throw new Error(`${path} has no .sql file`);
  return files.map((file) => [file.slice(path.length + 1), readSql(file)]);
}

function readSql(file: string | URL): string {
  const bytes = readDataFile(file, mostScriptBytes);
  const sql = decodeText(String(file).endsWith('.gz') ? gunzip(bytes, file) : bytes);
  if (sql.includes('\0'))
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

function inField<T>(field: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new Error(`${field}: ${(cause as Error).message}`, { cause });
  }
}

/** Reads an `init` that names a Prisma schema. */
import { pathOfUrl } from '../../../base/paths.ts';
import { isDirectory, namesIn, readDataFile } from '../../../node-runtime/loader/package-files.ts';
import { decodeText } from '../../../node-runtime/loader/text-encoding.ts';
import { parseSchema } from './parse.ts';
import { sqlOfSchema, within } from './schema-sql.ts';

const mostSchemaBytes = 8 << 20;

/** Undefined if `given` is no schema. Throws an Error that names what it cannot translate. */
export function prismaTexts(given: string | URL): [file: string, sql: string][] | undefined {
  if (typeof given === 'string') {
    if (!/^\S+\.prisma$/.test(given)) return undefined;
    throw new Error(`a string is SQL text: write new URL('${given}', import.meta.url)`);
  }
  const path = pathOfUrl(given).replace(/\/$/, '');
  // A folder with SQL is one of migrations.
  const names = isDirectory(path) ? namesIn(path) : [path];
  if (names.some((name) => /^migrations$|\.sql(\.gz)?$/.test(name))) return undefined;
  if (!names.some((name) => name.endsWith('.prisma'))) return undefined;
  const blocks = schemaFiles(path).flatMap((file) => {
    const text = decodeText(readDataFile(file, mostSchemaBytes));
    return within(lastPart(file), () => parseSchema(text));
  });
  return [[`the SQL for ${lastPart(path)}`, within(lastPart(path), () => sqlOfSchema(blocks))]];
}

/** The client may have been generated into a subfolder, with a copy of the schema. */
function schemaFiles(path: string): string[] {
  if (!isDirectory(path)) return path.endsWith('.prisma') ? [path] : [];
  const names = namesIn(path);
  return names.includes('runtime') ? [] : names.flatMap((name) => schemaFiles(`${path}/${name}`));
}

const lastPart = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

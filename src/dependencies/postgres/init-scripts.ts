/** Reads the `init` options of a server, and assigns each statement to its database. */
import { checkEncoding } from '../../node-runtime/loader/text-encoding.ts';
import { withoutDownSections } from '../sql/migrations.ts';
import { inField, textsOf } from '../sql/script-files.ts';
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

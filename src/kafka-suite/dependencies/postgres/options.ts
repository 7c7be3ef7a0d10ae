/** The options of `postgres()`. */
import * as z from 'zod';
import { InvalidInputError, issueInWords } from '../../../harness/scenario/input-error.ts';
import { isDirectory, namesIn, readDataFile } from '../../../node-runtime/loader/package-files.ts';
import type { FileAddress } from '../../services/own-machines.ts';

export interface SqlInvariant {
  /** Shown in reports. */
  readonly name: string;
  /** A query whose first column must be true in every row. A violation shows the other columns. */
  readonly holds: string;
  /** The default is `end`: after the services have stopped. */
  readonly when?: 'end' | 'each-commit';
}

export interface PostgresOptions {
  /** SQL text, or the URL of a file or of a folder of `.sql` files. It runs before the trial. */
  readonly init?: string | FileAddress | readonly (string | FileAddress)[];
  readonly invariants?: readonly SqlInvariant[];
  /** How long an idle transaction may keep other connections waiting. The default is 10,000. */
  readonly maxWaitMs?: number;
}

export interface InitScript {
  /** For error messages. */
  readonly name: string;
  readonly sql: string;
}

export interface PostgresSettings {
  readonly scripts: readonly InitScript[];
  readonly invariants: readonly SqlInvariant[];
  readonly maxWaitMs: number;
}

const script = z.union([z.string(), z.instanceof(URL)]);
const schema = z.strictObject({
  init: z
    .union([script, z.array(script)], 'expected SQL, a file URL, or a list of them')
    .default([]),
  invariants: z
    .array(
      z.strictObject({
        name: z.string().min(1).max(200),
        holds: z.string().min(1),
        when: z.enum(['end', 'each-commit']).default('end'),
      }),
    )
    .max(50)
    .default([]),
  maxWaitMs: z.int().min(100).max(3_600_000).default(10_000),
});

const mostScriptBytes = 32 << 20;

/** Throws InvalidInputError. */
export function settingsOf(options: PostgresOptions): PostgresSettings {
  const { data, error } = schema.safeParse(options);
  if (error)
    throw new InvalidInputError(`postgres(): ${error.issues.map(issueInWords).join('; ')}`);
  const { init, ...others } = data;
  try {
    return { ...others, scripts: [init].flat().flatMap(scriptsOf) };
  } catch (problem) {
    throw new InvalidInputError(`postgres(): init: ${(problem as Error).message}`);
  }
}

function scriptsOf(given: string | URL): InitScript[] {
  if (typeof given === 'string') {
    if (!/^\S+\.sql$/.test(given)) return [{ name: 'init', sql: given }];
    throw new Error(`a string is SQL text: write new URL('${given}', import.meta.url)`);
  }
  const path = decodeURIComponent(given.pathname).replace(/\/$/, '');
  const files = isDirectory(path) ? sqlFilesIn(path) : [given];
  if (files.length === 0) throw new Error(`${path} has no .sql file`);
  return files.map((file) => {
    const bytes = readDataFile(file, mostScriptBytes);
    if (bytes.includes(0)) throw new Error(`${file} is not UTF-8 text: save it as UTF-8`);
    const name = `init (${String(file).slice(String(file).lastIndexOf('/') + 1)})`;
    return { name, sql: new TextDecoder().decode(bytes) };
  });
}

/** In order of their names, with numbers by value: V2 comes before V10. */
function sqlFilesIn(directory: string): string[] {
  const padded = (name: string): string => name.replace(/\d+/g, (n) => n.padStart(20, '0'));
  return namesIn(directory)
    .toSorted((a, b) => (padded(a) < padded(b) ? -1 : 1))
    .flatMap((name) => {
      const path = `${directory}/${name}`;
      if (isDirectory(path)) return sqlFilesIn(path);
      return name.endsWith('.sql') && !/(^|\.)down\.sql$/.test(name) ? [path] : [];
    });
}

/**
 * One process to a directory. The lock is the operating system's, so it ends with its process
 * however that ends, holds between containers, and needs no free space. SQLite is the one way to
 * such a lock that Node, Deno and Bun all have. The file stays empty, and is never removed: another
 * process may just have opened it.
 */
import { closeSync, mkdirSync, openSync } from 'node:fs';
import { join } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';

export interface DirectoryLock {
  release(): void;
}

/** The directory is another process's. */
export class LockedError extends Error {
  override readonly name = 'LockedError';

  constructor(directory: string) {
    super(`${directory} is in use by another process: stop it, or use another directory`);
  }
}

/** The garbage collector would close a database, and so end its lock. */
const held = new Set<DatabaseSync>();

/** Creates a missing directory. Throws a LockedError, or an error of the file system. */
export function lockDirectory(directory: string): DirectoryLock {
  mkdirSync(directory, { recursive: true });
  const file = join(directory, '.lock');
  let database: DatabaseSync | undefined;
  try {
    // An import would fail on an older Node, before the message that names the upgrade.
    database = new (process.getBuiltinModule('node:sqlite').DatabaseSync)(file);
    database.exec('PRAGMA journal_mode = MEMORY; BEGIN IMMEDIATE');
  } catch (error) {
    database?.close();
    // Deno's error has no number.
    const { message } = error as Error;
    if (/database is locked/.test(message)) throw new LockedError(directory);
    // SQLite does not say why it cannot open a file.
    closeSync(openSync(file, 'a'));
    throw new Error(`cannot lock ${file} (${message}): remove it`);
  }
  held.add(database);
  return { release: () => void (held.delete(database) && database.close()) };
}

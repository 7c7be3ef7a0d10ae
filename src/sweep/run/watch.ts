import { watch } from 'node:fs';
import { relative, sep } from 'node:path';
import { interruption } from '../interruption.ts';

/** Files that make no difference to a scenario. */
const ignored = /(^|[\\/])(node_modules|\.[^\\/]+|dist)([\\/]|$)/;

/** An editor writes several files at once. */
const quietMs = 200;

/**
 * Resolves when a file below the folder has changed, outside of that of results; false when it was
 * interrupted before.
 */
export async function changeIn(folder: string, results: string): Promise<boolean> {
  const interrupt = interruption();
  const own = relative(folder, results);
  const counts = (file: string | null): boolean =>
    file !== null && !ignored.test(file) && file !== own && !file.startsWith(own + sep);
  try {
    return await new Promise((resolve) => {
      const watcher = watch(folder, { recursive: true }, (_, file) => {
        if (counts(file)) setTimeout(settle, quietMs, true);
      });
      const settle = (changed: boolean): void => {
        watcher.close();
        resolve(changed);
      };
      interrupt.signal.addEventListener('abort', () => settle(false));
    });
  } finally {
    interrupt.release();
  }
}

import { randomUUID } from 'node:crypto';
import { closeSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { isWindows, retrying } from './windows.ts';

/** After a crash or a power loss the file has either its old or its new content. */
export function replaceFileSync(path: string, text: string): void {
  // Nodes in two containers can have the same process id.
  const temporary = `${path}.${randomUUID()}.tmp`;
  try {
    withSync(temporary, 'w', (handle) => writeFileSync(handle, text));
    retrying(() => renameSync(temporary, path));
  } finally {
    rmSync(temporary, { force: true });
  }
  if (!isWindows()) withSync(dirname(path), 'r', () => {});
}

function withSync(path: string, flags: string, use: (handle: number) => void): void {
  const handle = openSync(path, flags);
  try {
    use(handle);
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

/** The folder in which a process prepares a change of the cache. One process at a time has one. */

import * as fs from 'node:fs';
import { join } from 'node:path';
import { undoChanges } from './containers.ts';
import { lock } from './locks.ts';
import { showProgress } from './tools.ts';
import { removeTree } from './tree.ts';

const prefix = 'draft-';

export function withDraft<T>(cache: string, work: (draft: string) => T): T {
  let held = lock(cache, 'exclusive if free');
  if (held === undefined) showProgress('Waiting for another process that unpacks an image');
  held ??= lock(cache, 'exclusive')!;
  try {
    removeDrafts(cache);
    // A new name, because a program that a killed process has started may still write to the old.
    return work(fs.mkdtempSync(join(cache, prefix)));
  } finally {
    removeDrafts(cache);
    fs.closeSync(held);
  }
}

function removeDrafts(cache: string): void {
  for (const name of fs.readdirSync(cache).filter((one) => one.startsWith(prefix))) {
    try {
      undoChanges(join(cache, name));
      removeTree(join(cache, name));
    } catch {
      // Such a program has added a file. The next change of the cache removes the rest.
    }
  }
}

/** Flattens an archive's layers with umoci. */

import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { findTool } from '../../launch.ts';
import { ImageError } from '../image.ts';
import { layoutTag } from './layout.ts';
import { run } from './tools.ts';

export function unpackLayout(umoci: string, layout: string, root: string): void {
  // The mask decides the mode of a folder that no layer lists.
  const command = ['-c', 'umask 022 && exec "$@"', 'sh', ...privileged(dirname(layout)), umoci];
  const args = ['raw', 'unpack', '--rootless', '--image', `${layout}:${layoutTag}`, root];
  const { ok, problem } = run('/bin/sh', [...command, ...args]);
  if (!ok && problem.includes('+zstd'))
    throw new ImageError('the image has zstd layers: install umoci 0.5 or later, or use gzip');
  if (!ok) throw new Error(`umoci failed: ${problem}`);
}

/**
 * The prefix of a command that may write to read-only files. Without that permission, umoci drops
 * their owners and still succeeds.
 */
function privileged(draft: string): string[] {
  const path = join(draft, 'read-only');
  fs.writeFileSync(path, '', { mode: 0o400 });
  try {
    fs.writeFileSync(path, '');
    return [];
  } catch {
    const unshare = findTool('unshare');
    if (unshare === undefined)
      throw new ImageError('unpacking an archive needs the program unshare: install util-linux');
    const { ok, problem } = run(unshare, ['-r', '/bin/sh', '-c', '']);
    if (ok) return [unshare, '-r'];
    throw new ImageError(
      `unpacking an archive needs a user namespace (${problem}): run \`ordeal doctor\``,
    );
  }
}

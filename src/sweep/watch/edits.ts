/** Reports the files below a folder that are saved, added or removed. */

import { type FSWatcher, fstatSync, lstatSync, readdirSync, watch } from 'node:fs';
import { basename, join } from 'node:path';
import { containerHost, exchangeFolder } from '../../processes/container/host.ts';
import { receiveMessages } from '../../processes/container/messages.ts';

/** Installed or generated files, and the temporary files of editors. */
const ignored =
  /^(node_modules|dist|__pycache__|\.(?!env\b).*|4913|sed(?![a-z]+$)\w{6})$|~$|\.tmp\b/;

/** The paths that a command with these flags writes. */
export const outputsOf = (flags: {
  readonly outputDir?: string;
  readonly reporter?: readonly string[];
}): string[] => [
  flags.outputDir ?? 'reports',
  ...(flags.reporter ?? []).flatMap((one) => /=(.*)/.exec(one)?.[1] ?? []),
];

/**
 * Returns a function that stops it. It watches folders, because an editor may replace a file, and
 * Node's recursive mode on Linux would then lose that file. `outputs` are absolute paths to ignore.
 */
export function watchEdits(
  root: string,
  outputs: readonly string[],
  onEdit: (path: string) => void,
): () => void {
  // File events may not cross a shared folder, so the host watches.
  if (containerHost)
    return receiveMessages(`${exchangeFolder}/edits`, (text) => onEdit(JSON.parse(text)));
  const watchers = new Map<string, FSWatcher>();
  const counts = (path: string): boolean =>
    !ignored.test(basename(path)) && !outputs.includes(path);
  const add = (folder: string): void => {
    watchers.get(folder)?.close();
    const watcher = watch(folder, (_, name) => name && notice(join(folder, name)));
    watchers.set(
      folder,
      watcher.on('error', () => watcher.close()),
    );
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      if (entry.isDirectory() && counts(path)) ifPresent(() => add(path));
    }
  };
  const printed = [1, 2].map((descriptor) => fstatSync(descriptor));
  const notice = (path: string): void => {
    if (!counts(path)) return;
    const found = ifPresent(() => lstatSync(path));
    if (found?.isDirectory()) ifPresent(() => add(path));
    if (!printed.some(({ dev, ino }) => dev === found?.dev && ino === found.ino)) onEdit(path);
  };
  add(root);
  return () => {
    for (const watcher of watchers.values()) watcher.close();
  };
}

/** A file can vanish at any moment, or belong to another user. */
function ifPresent<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (/^(ENOENT|ENOTDIR|EACCES|EPERM)$/.test((error as { code: string }).code)) return undefined;
    throw error;
  }
}

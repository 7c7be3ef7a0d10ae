/** Reports the files below a folder that are saved, added or removed. */

import { fstatSync } from 'node:fs';
import { basename, resolve } from 'node:path';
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
 * Resolves, once it sees every edit, with a function that stops it. `outputs` are absolute paths to
 * ignore.
 */
export async function watchEdits(
  root: string,
  outputs: readonly string[],
  onEdit: (path: string) => void,
): Promise<() => void> {
  // File events may not cross a shared folder, so the host watches.
  if (containerHost)
    return receiveMessages(`${exchangeFolder}/edits`, (text) => onEdit(JSON.parse(text)));
  const { watch } = await import('chokidar');
  // The command's own output may be redirected into a file of the project.
  const printed = [1, 2].map((descriptor) => fstatSync(descriptor));
  const watcher = watch(root, {
    ignored: (path) =>
      resolve(path) !== root && (ignored.test(basename(path)) || outputs.includes(resolve(path))),
    ignoreInitial: true,
    ignorePermissionErrors: true,
    followSymlinks: false,
    alwaysStat: true,
  }).on('all', (_, path, found) => {
    if (!printed.some(({ dev, ino }) => dev === found?.dev && ino === found.ino)) onEdit(path);
  });
  watcher.on('error', (error) => process.stderr.write(`ordeal: --watch: ${error}\n`));
  await new Promise<void>((ready) => watcher.once('ready', ready));
  return () => void watcher.close();
}

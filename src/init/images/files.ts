/** Finds and reads the files of a Compose project. A missing or bad file throws a UsageError. */

import { readFileSync, statSync } from 'node:fs';
import { join, relative } from '../../base/paths.ts';
import { isFile } from '../../node-runtime/loader/package-files.ts';
import { decodeText, isMisencoded } from '../../node-runtime/loader/text-encoding.ts';
import { printable } from '../../report/printable.ts';
import { UsageError } from '../../sweep/exit.ts';
import { attempt } from '../read/repository.ts';

const mostBytes = 1_048_576;

export const badFile = (file: string, problem: string): UsageError =>
  new UsageError(printable(`--images: ${relative('', file) || '.'}: ${problem}`));

/** Returns the file's text, with `\n` for line ends and no byte order mark. */
export function textOf(file: string): string {
  if (!isFile(file)) throw badFile(file, 'it is not a file: correct the path');
  const bytes = attempt(() => (statSync(file).size > mostBytes ? undefined : readFileSync(file)));
  if (bytes === undefined) throw badFile(file, 'make it readable and smaller than 1 MiB');
  const text = decodeText(bytes).replace(/\r\n?/g, '\n');
  if (isMisencoded(text.replace(/#.*/g, '')))
    throw badFile(file, 'it is not valid UTF-8: save it in that encoding');
  return text.replace(/\p{Cs}/gu, '\ufffd');
}

/** Returns the default Compose file in `folder`, such as `compose.yaml`, and any override file. */
export function usualFilesIn(folder: string): string[] {
  const first = (suffix: string): string | undefined =>
    ['compose', 'docker-compose']
      .flatMap((name) => ['yaml', 'yml'].map((end) => join(folder, `${name}${suffix}.${end}`)))
      .find(isFile);
  const [main, override] = [first(''), first('.override')];
  if (main === undefined)
    throw badFile(folder, 'it has no compose.yaml: name the file, as in --images deploy/dev.yml');
  return override === undefined ? [main] : [main, override];
}

export const isFolder = (path: string): boolean =>
  attempt(() => statSync(path).isDirectory()) ?? false;

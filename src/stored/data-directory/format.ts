/**
 * The format version of a node's directory, stored in `format.json`. It covers every file of the
 * node, including those in further log directories.
 *
 * 1: as commit 2ca8315d wrote it. 2: as commit 2ca0dccc wrote it. Neither release wrote
 * `format.json`, so a directory without it is recognised by the shape of its files. The file says 1
 * only while an upgrade is unfinished.
 *
 * 3: the metadata log may start at a snapshot, and may change the voters. A directory of format 2
 * is valid as it is.
 *
 * 4: the internal topics may hold share groups. A directory of format 3 is valid as it is.
 */

import type { Disk } from '../../host/disk.ts';
import { writeText } from '../../kafka/log/durable-file.ts';
import { RefusalError } from '../../kafka/refusal.ts';
import { NewerFormatError, readFormatVersion } from '../version.ts';

export const dataFormatVersion = 4;
export const formatFileName = 'format.json';

/**
 * Returns the version in the text of a `format.json`. `path` names the file in errors. Throws a
 * RefusalError for a newer version or a damaged file.
 */
export function parseDataFormat(text: string, path: string): number {
  try {
    const version = readFormatVersion(JSON.parse(text), path, dataFormatVersion);
    if (version !== undefined && version > 0) return version;
  } catch (error) {
    if (error instanceof NewerFormatError) throw new RefusalError(error.message);
  }
  throw new RefusalError(
    `${path} is damaged: it should read {"version":${dataFormatVersion}}. Restore it, or delete ` +
      'it if no newer release of Ordeal has used this directory',
  );
}

export function writeDataFormat(disk: Disk, directory: string, version: number): Promise<void> {
  return writeText(disk, directory, formatFileName, `${JSON.stringify({ version })}\n`);
}

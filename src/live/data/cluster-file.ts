/** `cluster.json`: what `serve` and `cluster()` store about a cluster, beside its nodes' data. */
import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { NewerFormatError, readFormatVersion } from '../../base/format-version.ts';
import { issueInWords } from '../../harness/scenario/input-error.ts';
import { RefusalError } from '../../kafka/refusal.ts';
import { replaceFileSync } from '../../real/replace-file.ts';
import { formatFileName, parseDataFormat } from './format.ts';

export const clusterFileName = 'cluster.json';
/** A file without a version has the same fields, or lacks `logDirectories`. */
export const clusterFileVersion = 1;

const fileSchema = z.strictObject({
  version: z.int().optional(),
  clusterId: z.string().length(22),
  brokers: z.int(),
  port: z.int(),
  /** Of each node; those beside the first are `disk2`, `disk3`, … in its folder. */
  logDirectories: z.int().min(1).default(1),
});

export type ClusterFile = z.output<typeof fileSchema>;

export const newClusterId = (): string => randomBytes(16).toString('base64url');

/**
 * Null if the directory holds no cluster. Changes nothing. Throws a RefusalError if the file is
 * damaged, or if it or any node's directory has a newer format: no node may start in that case.
 */
export function readClusterFile(directory: string): ClusterFile | null {
  if (!existsSync(directory)) return null;
  for (const name of readdirSync(directory)) {
    const path = join(directory, name, formatFileName);
    if (/^b\d$/.test(name) && existsSync(path)) parseDataFormat(readFileSync(path, 'utf8'), path);
  }
  const file = join(directory, clusterFileName);
  if (!existsSync(file)) return null;
  try {
    const stored: unknown = JSON.parse(readFileSync(file, 'utf8'));
    readFormatVersion(stored, file, clusterFileVersion);
    return fileSchema.parse(stored);
  } catch (error) {
    if (error instanceof NewerFormatError) throw new RefusalError(error.message);
    const problem =
      error instanceof z.ZodError
        ? error.issues.map(issueInWords).join('; ')
        : (error as Error).message;
    throw new RefusalError(`${file} is damaged: ${problem}`);
  }
}

/** Replaces the file atomically and durably, with the current version. */
export function writeClusterFile(directory: string, cluster: ClusterFile): ClusterFile {
  const { clusterId, brokers, port, logDirectories } = cluster;
  const stored = { version: clusterFileVersion, clusterId, brokers, port, logDirectories };
  replaceFileSync(join(directory, clusterFileName), `${JSON.stringify(stored, null, 2)}\n`);
  return stored;
}

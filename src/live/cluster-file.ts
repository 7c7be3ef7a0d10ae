/** `cluster.json`: what `serve` and `cluster()` store about a cluster, beside its nodes' data. */
import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import type { NodeId } from '../base/ids.ts';
import { issueInWords } from '../harness/scenario/input-error.ts';
import { RefusalError } from '../kafka/refusal.ts';
import { replaceFileSync } from '../real/replace-file.ts';
import { formatFileName, parseDataFormat } from '../stored/data-directory/format.ts';
import { NewerFormatError, readFormatVersion } from '../stored/version.ts';
import { foundingIds } from './layout.ts';

export const clusterFileName = 'cluster.json';
/**
 * The format version of `cluster.json`. Version 2 added `nodes`. A file without a version may also
 * lack `logDirectories`.
 */
export const clusterFileVersion = 2;

export const mostSlot = 999;

const fileSchema = z.strictObject({
  version: z.int().optional(),
  clusterId: z.string().length(22),
  brokers: z.int(),
  port: z.int(),
  /** The cluster's nodes. Omitted if their ids are simply 1 to `brokers`. */
  nodes: z
    .array(
      z.strictObject({
        id: z.int().min(0),
        slot: z.int().min(0).max(mostSlot),
        isRemoved: z.boolean().optional(),
      }),
    )
    .min(1)
    .readonly()
    .optional(),
  /** Log directories per node. The extra ones are `disk2`, `disk3`, … in the node's folder. */
  logDirectories: z.int().min(1).default(1),
});

export type ClusterFile = z.output<typeof fileSchema>;

/** Returns the `brokers` and `nodes` fields of `cluster.json` for a new cluster with these ids. */
export const withIds = (ids: readonly NodeId[]): Pick<ClusterFile, 'brokers' | 'nodes'> =>
  ids.every((id, slot) => id === slot + 1)
    ? { brokers: ids.length }
    : { brokers: ids.length, nodes: ids.map((id, slot) => ({ id, slot })) };

export const newClusterId = (): string => randomBytes(16).toString('base64url');

/**
 * Reads `cluster.json`, or returns null if the directory holds no cluster. Writes nothing. Throws a
 * RefusalError if the file is damaged, or if it or any node's directory has a newer format: no node
 * may start in that case.
 */
export function readClusterFile(directory: string): ClusterFile | null {
  if (!existsSync(directory)) return null;
  for (const name of readdirSync(directory)) {
    const path = join(directory, name, formatFileName);
    if (/^b\d+$/.test(name) && existsSync(path)) parseDataFormat(readFileSync(path, 'utf8'), path);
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

/** Writes `cluster.json` atomically and durably, in the current format version. */
export function writeClusterFile(directory: string, cluster: ClusterFile): ClusterFile {
  const { clusterId, brokers, port, logDirectories, nodes } = cluster;
  const stored = { version: clusterFileVersion, clusterId, brokers, port, logDirectories, nodes };
  replaceFileSync(join(directory, clusterFileName), `${JSON.stringify(stored, null, 2)}\n`);
  return stored;
}

export interface WantedIdentity {
  readonly ids?: readonly NodeId[] | undefined;
  readonly clusterId?: string | undefined;
}

/** Returns an error message if the stored node ids or cluster id differ from `wanted`, or null. */
export function identityProblem(kept: ClusterFile, wanted: WantedIdentity): string | null {
  const ids = foundingIds(kept).join(',');
  if (wanted.ids !== undefined && wanted.ids.join(',') !== ids) {
    return `was created with the node ids ${ids}, not ${wanted.ids.join(',')}: use those ids`;
  }
  if ((wanted.clusterId ?? kept.clusterId) === kept.clusterId) return null;
  return `belongs to the cluster ${kept.clusterId}, not ${wanted.clusterId}: use that CLUSTER_ID`;
}

/** Stores the nodes of the cluster in `directory`, after a broker has joined or left. */
export function storeNodes(directory: string, nodes: ClusterFile['nodes']): void {
  const kept = readClusterFile(directory);
  if (kept === null) throw new RefusalError(`${join(directory, clusterFileName)} is missing`);
  writeClusterFile(directory, { ...kept, nodes });
}

/**
 * What a cluster on this computer must keep to go on: how many nodes, their ports, its identity.
 */
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { identityFileName } from '../../kafka/broker/lifecycle/identity.ts';
import {
  type ClusterFile,
  clusterFileName,
  clusterFileVersion,
  identityProblem,
  newClusterId,
  readClusterFile,
  type WantedIdentity,
  withIds,
  writeClusterFile,
} from '../../live/cluster-file.ts';
import { type Layout, machineOf, nodeIds, openListeners } from '../../live/layout.ts';
import { bindProblem, bindProblemText } from '../../live/ports.ts';
import { formatFileName } from '../../stored/data-directory/format.ts';
import { UsageError } from '../../sweep/exit.ts';

export interface LocalCluster extends Layout {
  readonly logDirectories: number;
  readonly directory: string;
}

/** Null if the directory holds no cluster. Throws a UsageError. */
export const storedCluster = (directory: string): ClusterFile | null =>
  inData(() => readClusterFile(directory));

/**
 * Throws a UsageError if a new cluster cannot have its ports. Otherwise the directory would belong
 * to a cluster that never ran.
 */
export async function checkPorts(
  directory: string,
  layout: Omit<Layout, 'clusterId'>,
): Promise<void> {
  makeDirectory(directory);
  const listeners = nodeIds(layout).flatMap((id) => openListeners(layout, id));
  const problem = await bindProblem(listeners);
  if (problem === null) return;
  if (problem.code !== 'EADDRINUSE') throw new UsageError(bindProblemText(problem));
  const ports = listeners.map(({ port }) => port).sort((a, b) => a - b);
  throw new UsageError(
    `--port: port ${problem.port} is in use, and the cluster needs ${ports.join(', ')}: use ` +
      'another port, or stop the process that listens there',
  );
}

/**
 * Throws a UsageError if an older release may still be serving a node that is about to be upgraded
 * (null: any node). The first release took no lock, so the node's port is the only sign.
 */
export async function checkNotServed(directory: string, node: number | null): Promise<void> {
  const cluster = storedCluster(directory);
  if (cluster === null) return;
  for (const id of node === null ? nodeIds(cluster) : [node]) {
    const has = (name: string): boolean => existsSync(join(directory, machineOf(id), name));
    if (has(formatFileName) || !has(identityFileName)) continue;
    const { port } = (await bindProblem(openListeners(cluster, id).slice(0, 1))) ?? {};
    if (port === undefined) continue;
    throw new UsageError(
      `--data: ${directory} was written by an older release, and port ${port} of node ${id} is ` +
        'in use: stop the process that listens there, so that the directory can be upgraded',
    );
  }
}

/**
 * The cluster kept in `directory`, made there if there is none. A different size or port is a usage
 * error, and so are fewer log directories: more may be added (null: as they are).
 */
export function localCluster(
  directory: string,
  brokers: number,
  port: number,
  logDirectories: number | null = null,
  identity: WantedIdentity = {},
): LocalCluster {
  const file = join(directory, clusterFileName);
  const kept = storedCluster(directory);
  if (kept === null) {
    makeDirectory(directory);
    const { clusterId = newClusterId(), ids } = identity;
    const nodes = ids === undefined ? { brokers } : withIds(ids);
    return written(directory, { clusterId, ...nodes, port, logDirectories: logDirectories ?? 1 });
  }
  if (kept.brokers !== brokers) throw differs(file, '--brokers', kept.brokers, brokers);
  if (kept.port !== port) throw differs(file, '--port', kept.port, port);
  const problem = identityProblem(kept, identity);
  if (problem !== null) throw new UsageError(`--data: ${file} ${problem} or another --data`);
  const wanted = logDirectories ?? kept.logDirectories;
  if (wanted < kept.logDirectories) throw differs(file, '--log-dirs', kept.logDirectories, wanted);
  if (wanted === kept.logDirectories && kept.version === clusterFileVersion) {
    return { ...kept, directory };
  }
  return written(directory, { ...kept, logDirectories: wanted });
}

function written(directory: string, cluster: ClusterFile): LocalCluster {
  return { ...inData(() => writeClusterFile(directory, cluster)), directory };
}

function makeDirectory(directory: string): void {
  inData(() => mkdirSync(directory, { recursive: true }));
}

function inData<T>(action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw new UsageError(`--data: ${(error as Error).message}`);
  }
}

function differs(file: string, flag: string, kept: number, given: number): UsageError {
  return new UsageError(
    `${flag}: ${file} was created with ${kept}, not ${given}: use ${flag} ${kept} or ` +
      'another --data',
  );
}

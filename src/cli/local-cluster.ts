/**
 * What a cluster on this computer must keep to go on: how many nodes, their ports, its identity.
 */
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { identityFileName } from '../kafka/broker/lifecycle/identity.ts';
import {
  type ClusterFile,
  clusterFileName,
  clusterFileVersion,
  newClusterId,
  readClusterFile,
  writeClusterFile,
} from '../live/data/cluster-file.ts';
import { formatFileName } from '../live/data/format.ts';
import { brokerPort, machineOf, nodeIds, portCount } from '../live/layout.ts';
import { takenPort } from '../live/ports.ts';
import { UsageError } from '../sweep/exit.ts';

export interface LocalCluster extends ClusterFile {
  readonly directory: string;
}

/**
 * Throws a UsageError where somebody listens on a port that a new cluster would have for good: the
 * folder would be left to a cluster that never was.
 */
export async function checkPorts(directory: string, brokers: number, port: number): Promise<void> {
  if (inData(() => readClusterFile(directory)) !== null) return;
  makeDirectory(directory);
  const last = port + portCount(brokers) - 1;
  const taken = await takenPort(port, last);
  if (taken === null) return;
  throw new UsageError(
    `--port: port ${taken} is in use, and the cluster needs ${port} to ${last}: use ` +
      'another port, or stop the process that listens there',
  );
}

/**
 * Throws a UsageError if an older release may still be serving a node that is about to be upgraded
 * (null: any node). The first release took no lock, so the node's port is the only sign.
 */
export async function checkNotServed(directory: string, node: number | null): Promise<void> {
  const cluster = inData(() => readClusterFile(directory));
  if (cluster === null) return;
  for (const id of node === null ? nodeIds(cluster) : [node]) {
    const has = (name: string): boolean => existsSync(join(directory, machineOf(id), name));
    if (has(formatFileName) || !has(identityFileName)) continue;
    const port = brokerPort(cluster, id);
    if ((await takenPort(port, port)) === null) continue;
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
): LocalCluster {
  const file = join(directory, clusterFileName);
  const kept = inData(() => readClusterFile(directory));
  if (kept === null) {
    makeDirectory(directory);
    const clusterId = newClusterId();
    return written(directory, { clusterId, brokers, port, logDirectories: logDirectories ?? 1 });
  }
  if (kept.brokers !== brokers) throw differs(file, '--brokers', kept.brokers, brokers);
  if (kept.port !== port) throw differs(file, '--port', kept.port, port);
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

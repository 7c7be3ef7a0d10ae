/**
 * Brings a node's directory to the current format before the node reads it. Only real nodes do
 * this: a simulated disk never outlives a release.
 */
import { DiskError } from '../../host/disk.ts';
import type { Host, Program, RunningProgram } from '../../host/host.ts';
import { identityFileName, openIdentity } from '../../kafka/broker/lifecycle/identity.ts';
import type { NodeConfig } from '../../kafka/config.ts';
import { pathIn, readText } from '../../kafka/log/durable-file.ts';
import { metadataDirectory } from '../../kafka/raft/quorum-settings.ts';
import { QuorumStateFile } from '../../kafka/raft/quorum-state-file.ts';
import { RefusalError } from '../../kafka/refusal.ts';
import { namesIn } from '../../kafka/replication/directories/replica-directory.ts';
import { dataFormatVersion, formatFileName, parseDataFormat, writeDataFormat } from './format.ts';
import { isVersion1, upgradeVersion1 } from './version-1.ts';

/**
 * Returns a program that upgrades the data directory, and then runs `node`. If the upgrade fails or
 * rejects the directory, the process exits with code 1.
 */
export function afterUpgrade(config: NodeConfig, node: Program): Program {
  return (host) => {
    let running: RunningProgram | null = null;
    let isStopping = false;
    upgradeDirectory(host, config).then(
      () => {
        if (isStopping) host.exit(0, 'shut down');
        else running = node(host);
      },
      (error: unknown) => {
        if (!(error instanceof DiskError || error instanceof RefusalError)) throw error;
        host.log('error', `node ${config.nodeId} halts: ${error.message}`);
        host.exit(1, error.message);
      },
    );
    return {
      stop() {
        isStopping = true;
        running?.stop();
      },
    };
  };
}

/**
 * Upgrades a node's data directory to the current format. Rejects with a DiskError, or with a
 * RefusalError if the directory is unusable, in which case nothing was changed.
 */
export async function upgradeDirectory(host: Host, config: NodeConfig): Promise<void> {
  const { disk } = host;
  const directory = config.dataDirectory;
  const path = pathIn(directory, formatFileName);
  const text = readText(disk, path);
  const version = text === null ? null : parseDataFormat(text, path);
  if (version === dataFormatVersion) return;
  if (disk.exists(pathIn(directory, identityFileName))) {
    // Check the directory's identity. This throws if it belongs to another node or cluster.
    await openIdentity(host, config);
  } else if (disk.exists(metadataDirectory(config))) {
    // There is a metadata directory but no identity file, so do not upgrade. The node itself will
    // either reject this directory or finish creating it.
    return;
  }
  if (version === 1 || isVersion1(disk, directory)) {
    // Write `format.json` first. During the upgrade, old and new files are mixed, and only this
    // file shows that the upgrade is unfinished.
    await writeDataFormat(disk, directory, 1);
    await upgradeVersion1(disk, directory);
    // Sync every partition directory: an earlier, crashed upgrade may have left renames that are
    // not durable yet.
    for (const name of disk.list(directory)) {
      const child = pathIn(directory, name);
      if (/-\d+$/.test(name) && namesIn(disk, child) !== null) await disk.syncDirectory(child);
    }
    await disk.syncDirectory(directory);
    host.log('warn', `upgraded the data directory from format 1 to ${dataFormatVersion}`);
  } else {
    // Read `quorum-state` only to throw if it is damaged. The directory must not be marked as
    // current then, because a restored copy of the file may turn out to have format 1.
    new QuorumStateFile(disk, metadataDirectory(config)).read();
  }
  await writeDataFormat(disk, directory, dataFormatVersion);
}

/**
 * A node's log directories as a new process finds them: by which id the cluster knows each, and how
 * the last process left it. One that cannot be read is done without, unless it is the first, which
 * is the data directory and holds the metadata log too.
 */
import type { BrokerEpoch } from '../../../base/ids.ts';
import { DiskError } from '../../../host/disk.ts';
import type { Host } from '../../../host/host.ts';
import type { NodeConfig } from '../../config.ts';
import type {
  FormerLogs,
  LogDirectory,
  Suspects,
} from '../../replication/directories/replica-store.ts';
import type { BrokerRules } from '../rules.ts';
import {
  type FormerShutdown,
  readFormerShutdown,
  removeCleanShutdownMark,
  writeCleanShutdownMark,
} from './clean-shutdown.ts';
import { heedFindings } from './former-life.ts';
import { openLogDirectory } from './identity.ts';

export interface FoundDirectory extends LogDirectory {
  readonly former: FormerShutdown;
  readonly logs: FormerLogs;
}

export interface FoundDirectories {
  readonly found: readonly FoundDirectory[];
  /** Those that the node should have and could not read. */
  readonly missing: readonly string[];
}

/** `first` is the data directory, the others are opened now. Throws a RefusalError. */
export async function openDirectories(
  host: Host,
  config: NodeConfig,
  rules: BrokerRules,
  first: FoundDirectory,
): Promise<FoundDirectories> {
  const found = [first];
  const missing: string[] = [];
  for (const path of config.moreLogDirectories ?? []) {
    try {
      const former = readFormerShutdown(host.disk, path, rules);
      const suspects = heedFindings(host, config, path, former.findings ?? []);
      const id = await openLogDirectory(host, config, path);
      found.push(foundDirectory({ path, id }, former, suspects));
      if (rules.removesMarkAtStart()) await removeCleanShutdownMark(host.disk, path);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      missing.push(path);
      host.log('error', `log directory ${path} is offline: ${error.message}`);
    }
  }
  return { found, missing };
}

export const foundDirectory = (
  directory: LogDirectory,
  former: FormerShutdown,
  suspects: Suspects,
): FoundDirectory => ({
  ...directory,
  former,
  logs: { cleanShutdown: former.findings !== null, suspects },
});

/** The shutdown was clean where every directory says so, of one and the same registration. */
export function formerOfAll({ found, missing }: FoundDirectories): FormerShutdown {
  const [first, ...others] = found.map(({ former }) => former) as [FormerShutdown];
  const isSame = (other: FormerShutdown): boolean =>
    other.clean && other.brokerEpoch === first.brokerEpoch;
  return missing.length === 0 && others.every(isSame)
    ? first
    : { ...first, clean: false, brokerEpoch: -1 };
}

/** The data directory's mark comes last: without it there was no clean shutdown. */
export async function markCleanShutdown(
  { disk }: Host,
  { dataDirectory }: NodeConfig,
  others: readonly LogDirectory[],
  epoch: BrokerEpoch,
): Promise<void> {
  for (const { path } of others) await writeCleanShutdownMark(disk, path, epoch);
  await writeCleanShutdownMark(disk, dataDirectory, epoch);
}

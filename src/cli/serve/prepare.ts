/** From the flags, files and variables of `serve` to a cluster. A wrong one stores nothing. */

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { readSettingsFile } from '../../audit/files/read.ts';
import type { NodeId } from '../../base/ids.ts';
import { identityFileName } from '../../kafka/broker/lifecycle/identity.ts';
import { allInterfaces, isHost } from '../../live/addresses.ts';
import { withIds } from '../../live/cluster-file.ts';
import { nodeIds, openListeners } from '../../live/layout.ts';
import { withNodeSecret } from '../../live/security/node-secret.ts';
import { chooseIds, configure } from '../../live/settings/configure.ts';
import {
  GivenSettings,
  settingsOfEnvironment,
  settingsOfFile,
  settingsOfFlags,
} from '../../live/settings/given.ts';
import { mostNodeId } from '../../live/settings/identity-settings.ts';
import { UsageError } from '../../sweep/exit.ts';
import { type ServeFlags, wholeNumber } from './flags.ts';
import {
  checkNotServed,
  checkPorts,
  type LocalCluster,
  localCluster,
  storedCluster,
} from './local-cluster.ts';

export interface Prepared {
  readonly cluster: LocalCluster;
  /** The value of `--node`. */
  readonly node: NodeId | null;
  readonly warnings: readonly string[];
}

const [mostBrokers, mostLogDirectories] = [9, 8];

/** Throws a UsageError or a SettingError. */
export async function prepare(
  flags: ServeFlags,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<Prepared> {
  const { config, set = [], host, advertisedHost } = flags;
  checkHost('--host', host);
  checkHost('--advertised-host', advertisedHost);
  const given = new GivenSettings([
    ...(config === undefined ? [] : settingsOfFile(config, readSettingsFile(config))),
    ...(flags.env === false ? [] : settingsOfEnvironment(environment)),
    ...settingsOfFlags(set),
  ]);
  const wanted = { brokers: optional('--brokers', flags.brokers, mostBrokers), ...idsOf(flags) };
  const { directory, logDirectories } = storageOf(flags, given);
  const kept = storedCluster(directory);
  const ids = chooseIds(given, wanted, kept);
  const port = optional('--port', flags.port, 65_535 - 2 * ids.length) ?? kept?.port ?? 9092;
  const emptyHost = host ?? allInterfaces;
  const { clusterId, layout } = configure(given, ids, { port, host, advertisedHost, emptyHost });
  const planned = { ...layout, ...withIds(ids), port };
  const node = flags.node === undefined ? null : nodeAmong(flags.node, nodeIds(kept ?? planned));
  const first = openListeners(planned, ids[0]!);
  if (flags.port !== undefined && !first.some((listener) => listener.port === port)) {
    given.warn(null, '--port has no effect, because every listener has a port of its own');
  }
  if (
    host !== undefined &&
    !first.some(({ bindHost }) => bindHost === host || host === 'localhost')
  ) {
    given.warn(null, '--host has no effect on listeners that have a host of their own');
  }
  if (kept === null) await checkPorts(directory, planned);
  await checkNotServed(directory, node);
  const stored = localCluster(directory, ids.length, port, logDirectories, { ids, clusterId });
  return {
    cluster: withNodeSecret({ ...stored, ...layout }, directory),
    node,
    warnings: given.warnings,
  };
}

const optional = (flag: string, text: string | undefined, most: number): number | undefined =>
  text === undefined ? undefined : wholeNumber(flag, text, 1, most);

function checkHost(flag: string, text: string | undefined): void {
  if (text === undefined || isHost(text)) return;
  throw new UsageError(`${flag}: expected a host name or an IP address, without a port`);
}

function idsOf({ nodeIds: text }: ServeFlags): { nodeIds?: NodeId[] } {
  if (text === undefined) return {};
  const ids = text.split(',').map((id) => wholeNumber('--node-ids', id.trim(), 0, mostNodeId));
  if (ids.length > mostBrokers) throw new UsageError(`--node-ids: give at most ${mostBrokers}`);
  return { nodeIds: ids };
}

function nodeAmong(text: string, ids: readonly NodeId[]): NodeId {
  if (ids.every((id, at) => id === at + 1)) return wholeNumber('--node', text, 1, ids.length);
  const id = wholeNumber('--node', text, 0, mostNodeId);
  if (ids.includes(id)) return id;
  throw new UsageError(`--node: there is no node ${id}: use one of ${ids.join(', ')}`);
}

/** Without `--data`, the first of `log.dirs` holds the data, so that a mounted volume keeps it. */
function storageOf(flags: ServeFlags, given: GivenSettings) {
  const [many, one] = [given.list('log.dirs'), given.list('log.dir')];
  const [name, paths] = many.length > 0 ? ['log.dirs', many] : ['log.dir', one];
  const directory = flags.data ?? paths[0] ?? 'ordeal-data';
  if (
    flags.data === undefined &&
    paths.length > 0 &&
    existsSync(join(directory, identityFileName))
  ) {
    throw given.error(name, 'it holds the data of another broker: use --data with a new directory');
  }
  // Earlier releases only warned, so the data that they stored still starts.
  if (flags.data === undefined && storedCluster(directory) === null) {
    const isElsewhere = (path: string): boolean => resolve(path) !== resolve(directory);
    const remedy = `all data is kept in one directory: name only that one in ${name}, or use --data`;
    if (paths.some(isElsewhere)) throw given.error(name, `${remedy} and --log-dirs`);
    if (given.list('metadata.log.dir').some(isElsewhere))
      throw given.error('metadata.log.dir', remedy);
  }
  if (paths.some((path) => path !== directory)) {
    given.warn(name, `${name} sets only the number of log directories: all are in ${directory}`);
  }
  const count = paths.length > 1 ? Math.min(paths.length, mostLogDirectories) : null;
  const logDirectories = optional('--log-dirs', flags.logDirs, mostLogDirectories) ?? count;
  return { directory, logDirectories };
}

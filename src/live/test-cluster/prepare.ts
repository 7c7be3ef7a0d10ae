/** From the options of `cluster()` to a layout. Environment variables are not read. */

import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type * as z from 'zod';
import type { NodeId } from '../../base/ids.ts';
import { loopback } from '../addresses.ts';
import {
  type ClusterFile,
  clusterFileName,
  clusterFileVersion,
  identityProblem,
  newClusterId,
  readClusterFile,
  withIds,
  writeClusterFile,
} from '../cluster-file.ts';
import { type Layout, localNodes, machineOf, nodeIds, openListeners } from '../layout.ts';
import { bindProblem, bindProblemText, freePorts } from '../ports.ts';
import { withNodeSecret } from '../security/node-secret.ts';
import { chooseIds, configure } from '../settings/configure.ts';
import { type GivenSetting, GivenSettings, settingsOfFile } from '../settings/given.ts';
import type { clusterOptionsSchema } from './options.ts';
import { testSettings } from './settings.ts';

type Options = z.output<typeof clusterOptionsSchema>;

const mostConfigBytes = 8 * 1024 * 1024;

/**
 * `lock` is called for the directory, against another `cluster()`, and for each node's, against
 * `serve`. A directory that is rejected gets no lock file. Throws a RangeError for a wrong option.
 */
export async function prepare(
  options: Options,
  directory: string,
  lock: (path: string) => void,
): Promise<{ readonly layout: Layout; readonly warnings: readonly string[] }> {
  const given = new GivenSettings(settingsOf(options));
  for (const name of ['log.dirs', 'log.dir']) {
    if (given.text(name) !== undefined) given.warn(name, `${name} is ignored: use the option data`);
  }
  const before = readClusterFile(directory);
  const ids = chooseIds(given, options, before);
  const slots = localNodes(before ?? withIds(ids)).at(-1)!.slot + 1;
  const listeners = given.list('listeners').length + 2;
  const port = options.port ?? (await freePorts(listeners * (slots + ids.length)));
  const { host, advertisedHost } = options;
  const emptyHost = host ?? loopback;
  const configured = configure(given, ids, { port, host, advertisedHost, emptyHost });
  const kept = (): ClusterFile | null => storedCluster(directory, ids, configured.clusterId);
  const planned = { ...configured.layout, ...(kept() ?? withIds(ids)), port };
  lock(directory);
  for (const id of nodeIds(planned)) lock(join(directory, machineOf(id)));
  const problem = await bindProblem(nodeIds(planned).flatMap((id) => openListeners(planned, id)));
  if (problem !== null) throw new RangeError(bindProblemText(problem));
  const clusterId = configured.clusterId ?? newClusterId();
  const file = kept() ?? { clusterId, ...withIds(ids), port: 9092, logDirectories: 1 };
  if (file.version !== clusterFileVersion) writeClusterFile(directory, file);
  const settings = testSettings(ids.length, configured.layout.settings ?? {}, options.settings);
  return {
    layout: withNodeSecret({ ...file, ...configured.layout, port, settings }, directory),
    warnings: given.warnings,
  };
}

function settingsOf({ config, properties }: Options): GivenSetting[] {
  const inline = Object.entries(properties).map(([name, value]) => ({
    name,
    value: String(value).trim(),
    source: 'properties',
  }));
  if (config === undefined) return inline;
  const stats = statSync(config, { throwIfNoEntry: false });
  if (!stats?.isFile() || stats.size > mostConfigBytes) {
    throw new RangeError(`config: ${config} is not a file of at most 8 MiB: check the path`);
  }
  return [...settingsOfFile(config, readFileSync(config, 'utf8')), ...inline];
}

function storedCluster(
  directory: string,
  ids: readonly NodeId[],
  clusterId: string | undefined,
): ClusterFile | null {
  const kept = readClusterFile(directory);
  if (kept === null) return null;
  const file = join(directory, clusterFileName);
  if (kept.brokers !== ids.length) {
    throw new RangeError(
      `brokers: ${file} was created with ${kept.brokers} brokers, not ${ids.length}: use that ` +
        'number or another data directory',
    );
  }
  const problem = identityProblem(kept, { ids, clusterId });
  if (problem === null) return kept;
  throw new RangeError(`data: ${file} ${problem} or another data directory`);
}

/**
 * Log directories as the metadata knows them (KIP-858): each by an id of its own, generated when a
 * broker first used it. A few ids stand for none.
 */
import { type NodeId, type Uuid, zeroUuid } from '../../base/ids.ts';
import type { BrokerState, PartitionState } from './state.ts';

/** A replica that has a directory which nobody told of: of a log older than these ids. */
export const migratingDirectory: Uuid = zeroUuid;
/** A replica for which its broker has yet to choose one. */
export const unassignedDirectory: Uuid = 'AAAAAAAAAAAAAAAAAAAAAQ';
/** A replica whose directory is offline, whichever it was. */
export const lostDirectory: Uuid = 'AAAAAAAAAAAAAAAAAAAAAg';

/** Kafka keeps the first hundred ids for such meanings. */
export const isReservedDirectory = (id: Uuid): boolean => id.startsWith('AAAAAAAAAAAAAAAAAAAA');

/** In which directory a node has its replica. */
export function directoryOf(
  { directories, replicas }: Pick<PartitionState, 'directories' | 'replicas'>,
  node: NodeId,
): Uuid {
  return directories[replicas.indexOf(node)] ?? migratingDirectory;
}

/** Nodes that have lost what they held, and have not yet fetched it anew. */
export const lostReplicas = ({
  directories,
  replicas,
}: Pick<PartitionState, 'directories' | 'replicas'>): NodeId[] =>
  replicas.filter((_, i) => directories[i] === lostDirectory);

/**
 * Whether a partition can do without what this replica holds: another one has all that is
 * committed, as it is in sync or eligible (KIP-966). With unclean elections any other one will do.
 */
export function canSpare(
  { elr, isr, replicas }: Pick<PartitionState, 'elr' | 'isr' | 'replicas'>,
  node: NodeId,
  { uncleanLeaderElectionEnable }: { readonly uncleanLeaderElectionEnable: boolean },
): boolean {
  const heirs = uncleanLeaderElectionEnable ? replicas : [...isr, ...elr];
  return heirs.some((one) => one !== node);
}

/** Whether what lies there can be used, as far as the broker has told. */
export function isOnline({ logDirs }: Pick<BrokerState, 'logDirs'>, directory: Uuid): boolean {
  if (directory === lostDirectory) return false;
  const isKnown = directory !== migratingDirectory && directory !== unassignedDirectory;
  return !isKnown || logDirs.length === 0 || logDirs.includes(directory);
}

/** Where a broker puts a new replica, as far as there is no choice. */
export function defaultDirectory(broker: BrokerState | undefined): Uuid {
  const [only, ...others] = broker?.logDirs ?? [];
  return only !== undefined && others.length === 0 ? only : unassignedDirectory;
}

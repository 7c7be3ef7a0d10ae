/**
 * The voters of the quorum as the metadata log records them (KIP-853).
 *
 * Until the first voter change, the voters are those of `controller.quorum.voters`, and a
 * VotersRecord only binds some of them to their directories. The first change also writes a
 * KRaftVersionRecord. From then on each VotersRecord lists all voters.
 */
import type { NodeId, Offset, Uuid } from '../../../base/ids.ts';
import type { Voter } from '../../config.ts';
import type { ReplicaKey } from '../election-state.ts';

export interface VoterSet {
  /** Offset of its record; −1 if the log has none. */
  readonly offset: Offset;
  readonly voters: readonly Voter[];
  readonly ids: readonly NodeId[];
  /** Lacks a voter whose directory no leader has seen yet. */
  readonly directories: ReadonlyMap<NodeId, Uuid>;
  /** Whether the log, and not the configuration, says who the voters are. */
  readonly isDynamic: boolean;
}

export type VoterChange =
  | { readonly kind: 'add'; readonly key: ReplicaKey; readonly host: string; readonly port: number }
  | { readonly kind: 'remove'; readonly key: ReplicaKey };

export function voterSet(
  offset: Offset,
  voters: readonly Voter[],
  directories: ReadonlyMap<NodeId, Uuid>,
  isDynamic: boolean,
): VoterSet {
  return { offset, voters, ids: voters.map(({ nodeId }) => nodeId), directories, isDynamic };
}

export const configuredVoters = (voters: readonly Voter[]): VoterSet =>
  voterSet(-1, voters, new Map(), false);

/** The set after `change`, whose record will be at `offset`. */
export function changedVoters(before: VoterSet, change: VoterChange, offset: Offset): VoterSet {
  const { id, directoryId } = change.key;
  const voters = before.voters.filter(({ nodeId }) => nodeId !== id);
  const directories = new Map(before.directories);
  if (change.kind === 'add') {
    voters.push({ nodeId: id, host: change.host, port: change.port });
    directories.set(id, directoryId);
  } else directories.delete(id);
  return voterSet(offset, voters, directories, true);
}

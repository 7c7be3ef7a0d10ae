import type { LeaderEpoch, NodeId } from '../../../base/ids.ts';
import { FileContent } from '../../../sim/disk-file.ts';
import { Directory, type TreeNode } from '../../../sim/disk-journal.ts';

export interface KeptElection {
  readonly epoch: LeaderEpoch;
  /** −1: for nobody. */
  readonly votedFor: NodeId;
}

/** Kafka's own names. */
const path = ['__cluster_metadata-0', 'quorum-state'];

/**
 * What of a voter's election is durable, in its file's one line of JSON. Null: nothing; undefined:
 * it cannot be read.
 */
export function readElection(root: Directory): KeptElection | null | undefined {
  let node: TreeNode | undefined = root;
  for (const name of path) {
    if (!(node instanceof Directory)) return null;
    node = node.durable.get(name);
  }
  if (!(node instanceof FileContent) || node.unsynced().length > 0) return null;
  const bytes = node.read(0, node.size);
  if (bytes === null) return undefined;
  const line = new TextDecoder().decode(bytes).split('\n')[0]!;
  const { leaderEpoch, votedId } = JSON.parse(line) as { leaderEpoch: number; votedId: number };
  return { epoch: leaderEpoch, votedFor: votedId };
}

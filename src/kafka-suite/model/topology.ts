import type { NodeId } from '../../base/ids.ts';
import type { Topology } from '../../harness/faults/topology.ts';

/** Names of the machines of a trial, and which node runs on which. */
export interface ClusterTopology extends Topology {
  readonly brokers: readonly string[];
  /** The initial KRaft voters, which may include brokers. `ClusterView.voters` tracks changes. */
  readonly voters: readonly string[];
  /** Controllers that start as observers. */
  readonly spareControllers?: readonly string[];
  /** The brokers of each rack, by rack name. */
  readonly racks: ReadonlyMap<string, readonly string[]>;
  /** The machines of each consumer group's members, by group name. */
  readonly groups: ReadonlyMap<string, readonly string[]>;
  /** The clients that write transactions. Each client's name is also its transactional id. */
  readonly transactional: readonly string[];
  /** The topics that the scenario's `load` writes its input to. Undefined if it has no load. */
  readonly loadTopics?: readonly string[];
  machineOf(node: NodeId): string;
}

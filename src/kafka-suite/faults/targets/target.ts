/** What the targets of Kafka trials are resolved by. */

import type { NodeId } from '../../../base/ids.ts';
import type { BaseCast, BaseStage, BaseTarget } from '../../../harness/faults/targets/target.ts';
import { plainTarget } from '../../../harness/faults/targets/target.ts';
import type { ClusterView } from '../../model/cluster-view.ts';
import type { ClusterTopology } from '../../model/topology.ts';

export interface Stage extends BaseStage {
  readonly topology: ClusterTopology;
  readonly view: ClusterView;
}

export interface Cast extends BaseCast {
  readonly topology: ClusterTopology;
  /** Names of all partitions of the scenario's topics. */
  readonly partitions: readonly string[];
}

export type TargetKind = BaseTarget<Stage, Cast>;

/** A role in a partition: `leader of orders-0`. */
export function partitionTarget(
  role: string,
  kind: Pick<TargetKind, 'means'> & {
    /** Nodes, by preference; the first is meant. */
    nodes(state: NonNullable<ReturnType<ClusterView['partitions']['get']>>): readonly NodeId[];
  },
): TargetKind {
  const prefix = `${role} of `;
  return {
    form: `${prefix}<partition>`,
    means: kind.means,
    many: false,
    match: (text) => (text.startsWith(prefix) ? text.slice(prefix.length) : null),
    names: ({ partitions }) => partitions,
    resolve(partition, { topology, view }) {
      const state = view.partitions.get(partition);
      const node = state === undefined ? undefined : kind.nodes(state).find((id) => id >= 0);
      return node === undefined ? [] : [topology.machineOf(node)];
    },
    candidates: (_, topology) => topology.brokers,
    generate: ({ partitions }, random) =>
      partitions.length === 0 ? null : `${prefix}${partitions[random.int(partitions.length)]}`,
  };
}

export const controller = plainTarget<Stage>('controller', {
  means: 'the active controller',
  many: false,
  resolve: ({ view, topology }) =>
    view.controller < 0 ? [] : [topology.machineOf(view.controller)],
  candidates: (topology) => [...topology.voters, ...(topology.spareControllers ?? [])],
  generated: true,
});

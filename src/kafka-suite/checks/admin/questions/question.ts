/**
 * The contract of a question: what an operator asks brokers when all is at rest, by the requests of
 * his tools, and what the trial knows to be so without them.
 */
import type { Micros, NodeId } from '../../../../base/ids.ts';
import type { GroupAdmin } from '../../../../kafka/client/admin/group-admin.ts';
import type { Api, RequestInput, ResponseOf } from '../../../../kafka/protocol/schema.ts';
import type { ClusterPlan } from '../../../config/cluster.ts';
import type { History } from '../../../history/history.ts';
import type { ClusterView, CommittedPartition } from '../../../model/cluster-view.ts';
import type { GroupLogs } from '../../../model/groups/group-logs.ts';
import { topicOf } from '../../../model/incarnations.ts';
import type { Membership } from '../../../model/membership.ts';
import type { MetadataCopies } from '../../../model/metadata-copies.ts';
import type { ClusterLogs } from '../../../model/partition-logs.ts';

/** What is so by the time at which an answer is there. */
export interface Truth {
  readonly cluster: ClusterPlan;
  readonly membership: Membership;
  readonly view: ClusterView;
  readonly logs: ClusterLogs;
  readonly copies: MetadataCopies;
  readonly groups: GroupLogs;
  readonly history: History;
  readonly nowUs: () => Micros;
}

export interface Asker {
  readonly brokers: readonly NodeId[];
  readonly groupAdmin: GroupAdmin;
  /**
   * Repeats the request until that broker answers; rejects where it does not in time. In the newest
   * version that both know, or in an older one.
   */
  ask<A extends Api>(
    broker: NodeId,
    api: A,
    body: RequestInput<A>,
    version?: number,
  ): Promise<ResponseOf<A>>;
}

/** A broker tells of something what is not so; empty: nothing. */
export interface Difference {
  readonly broker: NodeId;
  readonly what: string;
  readonly told: string;
  readonly is: string;
  /** What is told may be so: then this group has not come to rest. */
  readonly restless?: string;
}

/** Asks whomever it concerns, and gives what they told otherwise than it is. */
export type Question = (asker: Asker, truth: Truth) => Promise<readonly Difference[]>;

/** Of each thing what is said of it. */
export type Said = ReadonlyMap<string, string>;

export function differences(broker: NodeId, told: Said, is: Said): Difference[] {
  const found: Difference[] = [];
  for (const what of new Set([...told.keys(), ...is.keys()])) {
    const [saying, being] = [told.get(what) ?? '', is.get(what) ?? ''];
    if (saying !== being) found.push({ broker, what, told: saying, is: being });
  }
  return found;
}

const mostSampled = 9;

/**
 * The brokers that get a question about the whole cluster: all of a small cluster, and nine evenly
 * spaced ones of a large one. `metadata-as-logged` compares the metadata of every node.
 */
export function sampleOf(brokers: readonly NodeId[]): readonly NodeId[] {
  if (brokers.length <= mostSampled) return brokers;
  const step = (brokers.length - 1) / (mostSampled - 1);
  return Array.from({ length: mostSampled }, (_, at) => brokers[Math.round(at * step)]!);
}

/** In one order, whoever lists them. */
export const listed = (ids: readonly NodeId[]): string =>
  [...ids].sort((a, b) => a - b).join(' ') || 'none';

/** Its number in its topic. */
export const indexOf = ({ partition }: CommittedPartition): number =>
  Number(partition.slice(partition.lastIndexOf('-') + 1));

/** Of a topic that is not the cluster's own. */
export const isOrdinary = ({ partition }: CommittedPartition): boolean =>
  !partition.startsWith('__');

/** The first of them, with how many partitions it has; null where there is none. */
export function ordinaryTopic({
  partitions,
}: ClusterView): { readonly name: string; readonly partitions: number } | null {
  const topics = [...partitions.values()].filter(isOrdinary).map((one) => topicOf(one.partition));
  const [name] = topics;
  if (name === undefined) return null;
  return { name, partitions: topics.filter((topic) => topic === name).length };
}

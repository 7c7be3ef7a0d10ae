/**
 * Verifies share groups through the checks beside it, which get these cases and report through
 * them. It does not verify the share groups of services, whose settings the trial does not know.
 */
import type { Micros, NodeId, Offset } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import { Completion } from '../../model/share/completion.ts';
import type { Exchange } from '../../model/share/exchanges.ts';
import type { PartitionFacts, ShareGroupFacts } from '../../model/share/facts.ts';
import type { Leaders } from '../../model/share/leaders.ts';
import type { Proof, Report } from '../contract.ts';
import type { Evidence } from '../evidence.ts';
import type { Property } from '../property.ts';
import type { OfShareGroup } from './properties.ts';

export interface ShareContext {
  readonly report: Report;
  readonly leaders: Leaders;
  /** Whether a fault affected a node or machine during that time. */
  hadFault(who: NodeId | string, fromUs: Micros, toUs: Micros): boolean;
  /** The same for any replica of a partition. */
  wasImpaired(partition: string, fromUs: Micros, toUs: Micros): boolean;
  wasDeleted(partition: string, atUs: Micros): boolean;
  /** The setting under which a partition may have lost committed records by then. */
  whyLost(partition: string, atUs: Micros): string | null;
}

export interface Anomaly {
  readonly offset?: Offset;
  /** The last one shows it. */
  readonly shownBy: readonly [...Exchange[], Exchange];
  readonly excusedBy?: Excuse | null;
}

export interface GroupCase extends ShareContext {
  readonly group: ShareGroupFacts;
  atRisk(property: Property<OfShareGroup>): void;
  finds(property: Property<OfShareGroup>, problem: string, anomaly: Anomaly): void;
}

export interface PartitionCase extends GroupCase {
  readonly partition: PartitionFacts;
  readonly completion: Completion;
}

const evidenceOf = ({ api, node, by, fromUs, toUs }: Exchange): Evidence & { atUs: Micros } =>
  toUs === Infinity
    ? { is: 'request', atUs: fromUs, machine: by, api, says: { to: node } }
    : { is: 'answer', atUs: toUs, node, api, says: { to: by, tookUs: toUs - fromUs } };

export function groupCase(
  context: ShareContext,
  group: ShareGroupFacts,
  of?: PartitionFacts,
): GroupCase {
  const place = { group: group.name, partition: of?.logs.partition ?? null };
  return {
    ...context,
    group,
    atRisk: (property) => atRisk(property, place),
    finds(property, problem, { offset = null, shownBy, excusedBy = null }) {
      const { atUs } = evidenceOf(shownBy.at(-1)!);
      context.report(property, {
        ...place,
        about: { ...place, offset, problem },
        atUs,
        excusedBy,
        allowedBy: of ? context.whyLost(of.coordinator, atUs) : null,
        evidence: shownBy.map(evidenceOf) as unknown as Proof,
      });
    },
  };
}

export const partitionCase = (context: ShareContext, partition: PartitionFacts): PartitionCase => ({
  ...groupCase(context, partition.group, partition),
  partition,
  completion: new Completion(partition),
});

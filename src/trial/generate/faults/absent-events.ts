/** Trigger events and requests that a configuration does not produce during the chaos phase. */
import { groupsOf } from '../../../kafka-suite/config/group.ts';
import type { Cast } from '../../../kafka-suite/faults/targets/target.ts';
import type { Scenario } from '../../scenario/scenario.ts';

/** Names of events and of APIs. */
export function absentEvents({ workload }: Scenario, { topology }: Cast): ReadonlySet<string> {
  // A static member does not leave its group when it stops, so nothing is reassigned.
  const dynamic = groupsOf(workload).filter((group) => !group.static);
  const leaves = dynamic.some(({ protocol }) => protocol === 'classic');
  const revokes = dynamic.some(({ protocol, members }) => protocol === 'consumer' && members > 1);
  const elections = ['quorum-candidate', 'vote-granted', 'Vote', 'BeginQuorumEpoch'];
  const replication = ['isr-expanding', 'became-follower', 'truncated', 'AlterPartition'];
  return new Set([
    ...(leaves ? [] : ['LeaveGroup']),
    ...(revokes ? [] : ['member-revoking']),
    ...(topology.voters.length > 1 ? [] : elections),
    ...(topology.brokers.length > 1 ? [] : replication),
  ]);
}

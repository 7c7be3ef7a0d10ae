/** Some events follow only from a restart. A fault that waits for one gets that restart. */
import { pickOne } from '../../../base/pick.ts';
import type { RandomStream } from '../../../host/random.ts';
import { groupsOf } from '../../../kafka-suite/config/group.ts';
import type { Cast } from '../../../kafka-suite/faults/targets/target.ts';
import type { Fault } from '../../faults/registry.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { Blow } from './dialogues.ts';
import { eventsOf } from './fit.ts';

/** Null if the fault needs no restart. */
export function generateCause(
  fault: Fault,
  { workload }: Scenario,
  { topology }: Cast,
  random: RandomStream,
): Blow | null {
  const groups = groupsOf(workload);
  const membersWith = (protocol: string, least: number): string[] =>
    groups
      .filter((group) => !group.static && group.protocol === protocol && group.members >= least)
      .map(({ name }) => `a member of ${name}`);
  const restarted: Record<string, readonly string[]> = {
    'shutting-down': topology.brokers,
    'member-revoking': membersWith('consumer', 2),
    LeaveGroup: membersWith('classic', 1),
    OffsetFetch: groups.map(({ name }) => `a member of ${name}`),
  };
  const targets = eventsOf(fault).flatMap((event) => restarted[event] ?? []);
  if (targets.length === 0) return null;
  const target = pickOne(targets, random);
  return { target, durationMs: 1_000, fits: ({ name }) => name === 'restart' };
}

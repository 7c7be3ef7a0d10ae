/** Some events follow only from a restart. A fault that waits for one gets that restart. */
import { drawOne } from '../../../base/draw.ts';
import type { RandomStream } from '../../../host/random.ts';
import { groupsOf } from '../../../kafka-suite/config/group.ts';
import type { Cast } from '../../../kafka-suite/faults/targets/target.ts';
import type { Fault } from '../../faults/registry.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { Blow } from './dialogues.ts';
import { eventsOf } from './fit.ts';

/** Null if the fault needs no restart. */
export function drawCause(
  fault: Fault,
  { workload }: Scenario,
  { roster }: Cast,
  random: RandomStream,
): Blow | null {
  const groups = groupsOf(workload);
  const membersWith = (protocol: string, least: number): string[] =>
    groups
      .filter((group) => !group.static && group.protocol === protocol && group.members >= least)
      .map(({ name }) => `a member of ${name}`);
  const restarted: Record<string, readonly string[]> = {
    'shutting-down': roster.brokers,
    'member-revoking': membersWith('consumer', 2),
    LeaveGroup: membersWith('classic', 1),
    OffsetFetch: groups.map(({ name }) => `a member of ${name}`),
  };
  const targets = eventsOf(fault).flatMap((event) => restarted[event] ?? []);
  if (targets.length === 0) return null;
  const target = drawOne(targets, random);
  return { target, durationMs: 1_000, fits: ({ name }) => name === 'restart' };
}

/** What can be waited for: fields that are given must all hold at once. */
import * as z from 'zod';
import type { ClusterState } from './state.ts';

export const brokerName = z.string().regex(/^b\d{1,10}$/, 'expected a broker name: b1, b2, …');
const partition = z.string().min(1).max(300);

/** Who has a role: anybody where neither is given. */
const whoever = { is: brokerName.optional(), not: brokerName.optional() };

export const conditionSchema = z
  .strictObject({
    /** The cluster is healthy. */
    isHealthy: z.literal(true).optional(),
    /** The partition in `of` has a leader. `is` requires a broker, and `not` excludes one. */
    leader: z.strictObject({ of: partition, ...whoever }).optional(),
    /** The same for the coordinator of the group `of`. */
    coordinator: z.strictObject({ of: z.string().min(1).max(300), ...whoever }).optional(),
    /** The same for the active controller. */
    controller: z.strictObject(whoever).optional(),
    /** The ISR of the partition `of` has `size` members. */
    isr: z.strictObject({ of: partition, size: z.int().min(0) }).optional(),
    /** The broker in `name` serves clients, or does not if `isServing` is false. */
    broker: z.strictObject({ name: brokerName, isServing: z.boolean() }).optional(),
    /** The group `name` is stable, and has that number of `members`. */
    group: z.strictObject({ name: z.string().min(1), members: z.int().min(0) }).optional(),
  })
  .refine((given) => Object.values(given).some((value) => value !== undefined), {
    error: 'set at least one of isHealthy, leader, coordinator, controller, isr, broker or group',
  });

/** A condition for `waitFor`. All fields that are set must hold at the same time. */
export type Condition = z.input<typeof conditionSchema>;

interface Whoever {
  readonly is?: string | undefined;
  readonly not?: string | undefined;
}

/** What keeps the condition from holding, in words; null when it holds. */
export function missing(condition: Condition, state: ClusterState): string | null {
  const { isHealthy, leader, coordinator, controller, isr, broker, group } = condition;
  const groupNamed = (name: string) => state.groups.find((one) => one.name === name);
  const partitionNamed = (name: string) => state.partitions.find((one) => one.name === name);
  if (isHealthy && !state.isHealthy) return 'the cluster is not healthy';
  if (leader !== undefined) {
    const now = partitionNamed(leader.of)?.leader ?? null;
    if (!isMeant(now, leader)) return `the leader of ${leader.of} is ${now ?? 'none'}`;
  }
  if (coordinator !== undefined) {
    const now = groupNamed(coordinator.of)?.coordinator ?? null;
    if (!isMeant(now, coordinator))
      return `the coordinator of ${coordinator.of} is ${now ?? 'none'}`;
  }
  if (controller !== undefined && !isMeant(state.controller, controller)) {
    return `the controller is ${state.controller ?? 'none'}`;
  }
  if (isr !== undefined) {
    const now = partitionNamed(isr.of)?.isr ?? [];
    if (now.length !== isr.size) return `the ISR of ${isr.of} is [${now.join(', ')}]`;
  }
  if (broker !== undefined) {
    const serves = state.brokers.find(({ name }) => name === broker.name)?.isServing;
    if (serves !== broker.isServing)
      return `${broker.name} ${serves ? 'is serving' : 'is not serving'}`;
  }
  if (group !== undefined) {
    const now = groupNamed(group.name);
    if (now === undefined) return group.members === 0 ? null : `there is no group ${group.name}`;
    if (now.members !== group.members) return `${group.name} has ${now.members} members`;
    if (!now.isStable) return `${group.name} is rebalancing`;
  }
  return null;
}

const isMeant = (now: string | null, { is, not }: Whoever): boolean =>
  now !== null && (is === undefined || now === is) && now !== not;

/** The share groups of a workload (KIP-932): their settings, and what their members do. */
import * as z from 'zod';

const perMille = z.int().min(0).max(1000);

export const shareGroupSchema = z.strictObject({
  /** The `group.id`. */
  name: z.string().regex(/^[a-zA-Z0-9._-]{1,100}$/),
  /** Default: all topics of the scenario. */
  topics: z.array(z.string()).min(1).max(100).optional(),
  /**
   * The seed generates the fields below, and the settings for share groups that `cluster.settings`
   * leaves out.
   */
  random: z.boolean().default(false),
  /** The number of members. Their machines are `q1`, `q2`, … across all share groups. */
  members: z.int().min(1).max(16).default(3),
  /** `share.isolation.level`. */
  isolation: z.enum(['read_committed', 'read_uncommitted']).default('read_uncommitted'),
  /** `share.auto.offset.reset`. */
  autoOffsetReset: z.enum(['earliest', 'latest']).default('earliest'),
  /** `share.record.lock.duration.ms`. Default: the broker's. */
  lockDurationMs: z.int().min(1_000).max(3_600_000).optional(),
  /** `share.delivery.count.limit`. Default: the broker's. */
  deliveryCountLimit: z.int().min(2).max(25).optional(),
  /** `share.partition.max.record.locks`. Default: the broker's. */
  maxRecordLocks: z.int().min(100).max(10_000).optional(),
  /** `share.acquire.mode`. */
  acquireMode: z.enum(['batch_optimized', 'record_limit']).default('batch_optimized'),
  /** `max.poll.records`. */
  maxPollRecords: z.int().min(1).max(10_000).default(500),
  /** Until healing, deliveries per thousand that are released. Half of those are released again. */
  releasePerMille: perMille.default(0),
  /** Until healing, deliveries per thousand that are rejected, unless they are released. */
  rejectPerMille: perMille.default(0),
  /**
   * Until healing, batches per thousand whose last records are slow. The member renews their locks,
   * acknowledges them just before or after the locks expire, or never does.
   */
  slowPerMille: perMille.default(0),
  /**
   * Until healing, the mean time between two disruptions of a member. It closes, disconnects,
   * resubscribes, sends a wrong epoch, or acknowledges a record that it does not hold.
   */
  disruptEveryMs: z.int().min(100).max(3_600_000).optional(),
});

export type ShareGroupWorkload = z.output<typeof shareGroupSchema>;

export interface HasShareGroups {
  readonly shareGroups?: readonly ShareGroupWorkload[] | undefined;
}

export interface ShareMember {
  readonly machine: string;
  readonly group: ShareGroupWorkload;
}

export const shareMembersOf = ({ shareGroups = [] }: HasShareGroups): ShareMember[] =>
  shareGroups
    .flatMap((group) => Array.from({ length: group.members }, () => group))
    .map((group, at) => ({ group, machine: `q${at + 1}` }));

export const topicsOfShareGroup = (
  group: ShareGroupWorkload,
  all: readonly { name: string }[],
): string[] => group.topics ?? all.map(({ name }) => name);

export const configsOfShareGroup = (group: ShareGroupWorkload): Record<string, string> =>
  Object.fromEntries(
    Object.entries({
      'share.isolation.level': group.isolation,
      'share.auto.offset.reset': group.autoOffsetReset,
      'share.record.lock.duration.ms': group.lockDurationMs,
      'share.delivery.count.limit': group.deliveryCountLimit,
      'share.partition.max.record.locks': group.maxRecordLocks,
    }).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]])),
  );

/**
 * What every fault of a plan has, whatever its kind: when it hits, whom, for how long, and what
 * it needs of the budget. A fault hits at a time or, with `when`, after something was seen.
 */
import * as z from 'zod';
import { triggerSchemaOf } from './trigger.ts';

const whenSchema = triggerSchemaOf(z.string().min(1).max(100));

/** Half a day to begin in and half a day to last: chaos is over within a day of virtual time. */
const time = z.int().min(0).max(43_200_000);

export const needsField = z
  .enum(['nothing', 'recovered', 'copy', 'healthy'], {
    error: 'expected nothing, recovered, copy or healthy',
  })
  .default('nothing');

export const baseFields = {
  /**
   * Milliseconds since the chaos phase began. With `when`, the time at which the trigger is armed.
   */
  atMs: time.default(0),
  /** Injects the fault after an event instead of at a fixed time. */
  when: whenSchema.optional(),
  /** A machine (`b1`) or a role (`leader of orders-0`). */
  target: z.string().min(1).max(300),
  /** How long the fault lasts. */
  durationMs: time,
  /**
   * How long the fault may wait for a moment at which it applies: a running machine has the role,
   * `needs` holds, and a request of its `api` arrives. Without it, the fault does not wait.
   */
  waitMs: z.int().min(0).max(600_000).optional(),
  /**
   * If true, this fault and all later ones wait until the services have
   * [recovered](recovery.md) from the earlier ones. `at-each-effect` waits before each turn.
   */
  afterRecovery: z.boolean().optional(),
  /** Set on generated faults: the part of the service mix that a failure's output names. */
  mixPart: z
    .string()
    .regex(/^[a-z-]{1,40}$/)
    .optional(),
  /** Set on faults that were injected manually in `ordeal play`. */
  byHand: z.literal(true).optional(),
  /**
   * A precondition; the fault is skipped if it does not hold. `copy`: another in-sync replica has
   * each of the target's records. `recovered`: no destroyed data is still being recovered, or
   * `copy` holds. `healthy`: all nodes are up and all partitions are fully replicated.
   */
  needs: needsField,
};

/** A fault of any kind. The kind defines its other fields. */
export type BaseFault = z.output<z.ZodObject<typeof baseFields>> & { readonly kind: string };

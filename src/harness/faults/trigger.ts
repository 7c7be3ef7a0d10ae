/** A fault with a trigger is injected after an event instead of at a fixed time. */
import * as z from 'zod';

/** A trigger as plans store it. */
export interface BaseTrigger<Name extends string = string> {
  event: Name;
  of?: string | undefined;
  nth: number;
  afterMs: number;
}

/** The schema of a trigger that waits for one of these events. */
export function triggerSchemaOf<Name extends string>(eventName: z.ZodType<Name, Name>) {
  return z.strictObject({
    /** The event to wait for, such as `leader-elected` or `produce-response`. */
    event: eventName,
    /** Only events of this partition (`orders-0`), machine (`b1`) or service (`billing`). */
    of: z.string().min(1).max(300).optional(),
    /** Which occurrence fires the trigger, counted from the fault's `atMs`. */
    nth: z.int().min(1).max(10_000).default(1),
    /** The delay between the event and the injection. */
    afterMs: z.int().min(0).max(600_000).default(0),
  });
}

/** Why a fault was skipped. */
export function triggerNeverFired({ event, of, nth }: BaseTrigger): string {
  const whose = of === undefined ? '' : ` of ${of}`;
  const which = nth === 1 ? '' : ` (occurrence ${nth})`;
  return `its trigger never fired: ${event}${whose}${which}`;
}

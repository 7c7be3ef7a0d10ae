/** A fault with a trigger is injected after an event instead of at a fixed time. */
import * as z from 'zod';

/** A trigger as plans store it. */
export interface BaseTrigger<Name extends string = string> {
  seen: Name;
  of?: string | undefined;
  nth: number;
  afterMs: number;
}

/** The schemas of triggers that wait for these events. `expected` describes them in errors. */
export function triggerSchemas<Name extends string>(
  eventName: z.ZodType<Name, Name>,
  expected: string,
) {
  const triggerSchema = z.strictObject({
    seen: eventName,
    /** Only events of this partition (`orders-0`), machine (`b1`) or service (`billing`). */
    of: z.string().min(1).max(300).optional(),
    /** Which occurrence fires the trigger, counted from the fault's `atMs`. */
    nth: z.int().min(1).max(10_000).default(1),
    /** The delay between the event and the injection. */
    afterMs: z.int().min(0).max(600_000).default(0),
  });
  const eventFields = {
    /** The event to wait for, such as `leader-elected` or `produce-response`. */
    event: eventName.optional(),
    /** @deprecated Use `event`. */
    seen: eventName.optional(),
  };
  /** Moves `event` to `seen`, the field that plans store. Exactly one of them must be given. */
  function withStoredEvent<T extends { event?: Name | undefined; seen?: Name | undefined }>(
    { event, seen, ...rest }: T,
    context: z.core.$RefinementCtx,
  ): Omit<T, 'event' | 'seen'> & { seen: Name } {
    if ((event === undefined) !== (seen === undefined)) return { seen: (event ?? seen)!, ...rest };
    const message =
      event === undefined
        ? `required: ${expected}`
        : 'seen is the former name of this field: set only event';
    context.issues.push({ code: 'custom', path: ['event'], message, input: event });
    return z.NEVER;
  }
  const whenSchema = triggerSchema
    .extend(eventFields)
    .transform((given, context) => withStoredEvent(given, context) as BaseTrigger<Name>);
  return { triggerSchema, eventFields, withStoredEvent, whenSchema };
}

/** Why a fault was skipped. `event` is the name to show for `seen`. */
export function triggerNeverFired({ of, nth }: BaseTrigger, event: string): string {
  const whose = of === undefined ? '' : ` of ${of}`;
  const which = nth === 1 ? '' : ` (occurrence ${nth})`;
  return `its trigger never fired: ${event}${whose}${which}`;
}

/** Adds to a story the faults and the exit that hit a process while it handled a record. */

import type { Micros } from '../../base/ids.ts';
import type { ServiceContext } from '../context/context.ts';
import type { EventOrigin } from '../observed/effects.ts';
import type { StoryStep } from '../story/steps.ts';
import type { Story } from '../story/story.ts';

export const endsProcess = /crash|restart|power-loss|sigterm/;

/**
 * Adds to the story the fault that probably made a call fail: the last one up to `toUs` that hit
 * the calling process without killing it, or else the last that hit a server matching `isServer`.
 */
export function tellFault(
  context: ServiceContext,
  story: Story,
  { machine: caller, atUs, site }: EventOrigin,
  toUs: Micros,
  isServer: (machine: string) => boolean,
): StoryStep | undefined {
  const faults = context.disturbances(atUs, toUs);
  // Look for a fault on the caller first. One that was injected at a specific call lasts only an
  // instant and has a source line, so it counts only if that is this call's line.
  const own = faults.findLast(
    (one) =>
      one.machines.includes(caller) &&
      !endsProcess.test(one.kind) &&
      (!one.site || !site || (one.site.line === site.line && one.site.file === site.file)),
  );
  if (own !== undefined) return story.fault(own, caller);
  const other = faults.findLast(({ machines }) => machines.some(isServer));
  return other && story.fault(other, other.machines.find(isServer));
}

/**
 * Adds to the story what interrupted a process between `event` and `toUs`: its exit or crash, or
 * else its eviction from its consumer group, a SIGTERM or another fault.
 */
export function tellInterruption(
  context: ServiceContext,
  story: Story,
  event: EventOrigin,
  toUs: Micros,
): StoryStep | undefined {
  const interrupted = context.processes.of(event);
  if (interrupted === undefined) return undefined;
  const { end, machine, incarnation } = interrupted;
  if (end !== null && end.atUs <= toUs) return story.end(interrupted);
  const evicted = context.messaging.tellEviction(story, event, toUs);
  const since = { machine, incarnation, atUs: event.atUs };
  const fault = tellFault(context, story, since, evicted?.atUs ?? toUs, () => false);
  return evicted ?? story.sigterm(interrupted, toUs) ?? fault;
}

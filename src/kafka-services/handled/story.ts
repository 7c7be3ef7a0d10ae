/** The steps of an input that lacks a write. It states facts, and names no cause. */

import type { ServiceContext } from '../../services/context.ts';
import { handlingsOf } from '../../services/effects/handlings.ts';
import { faultsReaching } from '../../services/faults/reach.ts';
import { Story } from '../../services/story/story.ts';
import type { Difference } from './differences.ts';
import { isError, stepsOf } from './interruption.ts';

const mostAttempts = 6;

export function storyOf(
  context: ServiceContext,
  { input, missing, interruption }: Difference,
): Story {
  const story = new Story(context);
  const { origin, tell } = input.release!;
  input.tell?.(story);
  for (const one of input.attempts.slice(-mostAttempts)) one.tell(story);
  const errors = input.handlings.flatMap((handling) => {
    const { machine } = context.processes.all.find((one) => handlingsOf(one).includes(handling))!;
    const steps = stepsOf({ ...input, handlings: [handling] }).filter(isError);
    return steps.map((step) => ({ ...step, machine }));
  });
  const told = errors
    .slice(-2)
    .map(({ did, text, ...where }) =>
      did === 'catch'
        ? story.add(where, { did, error: text ?? null })
        : story.add(where, { did: 'throw', error: text!, times: 1 }),
    );
  const released = tell(story);
  if (interruption === 'error') {
    const until = (toUs: number): ReturnType<typeof faultsReaching> =>
      faultsReaching(context, [origin.machine], input.receipts[0]!.atUs, toUs);
    // A write can fail, or be undone, after its input was released.
    const fault = until(origin.atUs).at(-1) ?? until(context.now())[0];
    if (fault !== undefined) story.fault(fault);
  }
  story.endAt(interruption === 'error' ? (told.at(-1) ?? released) : story.end(interruption!));
  const end = { machine: origin.machine, atUs: context.now(), site: missing.origin.site };
  story.add(end, { did: 'no-output', record: input.label, to: missing.to! });
  return story;
}

/** The steps of an input that lacks a write. It states facts, and names no cause. */

import type { ServiceContext } from '../../services/context/context.ts';
import { faultsReaching } from '../../services/faults/reach.ts';
import { addRecord } from '../../services/journey/record.ts';
import { Story } from '../../services/story/story.ts';
import type { Difference } from './differences.ts';
import { hasError, isArchived } from './interruption.ts';

const mostAttempts = 6;

export function storyOf(
  context: ServiceContext,
  { input, missing, interruption }: Difference,
): Story {
  const story = new Story(context);
  const { origin, tell } = input.release!;
  const attempts = input.attempts.toSorted((a, b) => a.origin.atUs - b.origin.atUs);
  for (const one of attempts.slice(-mostAttempts)) one.tell(story);
  const error = addRecord(context, story, input.subject);
  const released = tell(story);
  if (interruption === 'error') {
    const until = (toUs: number): ReturnType<typeof faultsReaching> =>
      faultsReaching(context, [origin.machine], input.receipts[0]!.atUs, toUs);
    // An input without any attempt was skipped because of an earlier fault.
    const earlier = faultsReaching(context, [origin.machine], 0, input.receipts[0]!.atUs).at(-1);
    const isSkipped = input.attempts.length === 0 && !hasError(input) && !isArchived(input);
    // A write can fail, or be undone, after its input was released.
    const fault = (isSkipped && earlier) || (until(origin.atUs).at(-1) ?? until(context.now())[0]);
    if (fault !== undefined) story.fault(fault);
  }
  story.endAt(interruption === 'error' ? (error ?? released) : story.end(interruption!));
  const end = { machine: origin.machine, atUs: context.now(), site: missing.origin.site };
  story.add(end, { did: 'no-output', record: input.label, to: missing.to! });
  return story;
}

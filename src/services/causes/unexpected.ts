/** Explains step by step why a flow has an output that matches no input. */

import type { FailedWrite, Item } from '../context/end.ts';
import { type FlowCase, serviceOf, tellItem } from '../journey/effects.ts';
import { addRecord } from '../journey/record.ts';
import { Story } from '../story/story.ts';
import type { UnexpectedCause } from './causes.ts';
import type { FlowStory } from './flow-story.ts';

/**
 * Explains an output whose `id` matches no valid input. `filtered` is the input with that id, if
 * the flow's filter excludes it. `uncommitted` is a write of such an input that never committed.
 */
export function unexpectedStory(
  { context, outputs }: FlowCase,
  id: string,
  filtered: Item | undefined,
  uncommitted: FailedWrite | undefined,
): FlowStory<UnexpectedCause> {
  const output = outputs.get(id)![0]!;
  const service = serviceOf(context, output.origin);
  const story = new Story(context);
  story.blame(tellItem(story, output, id));
  if (filtered) tellItem(story, filtered, id);
  else uncommitted?.tell(story);
  addRecord(context, story, output.origin);
  if (filtered !== undefined) {
    filtered.end.source.deliveryBefore?.(filtered, service, output.origin)?.tell(story);
    return { story, service, cause: 'filtered-input' };
  }
  const wasStored = uncommitted !== undefined && uncommitted.fate !== 'not-stored';
  const reader = wasStored && context.processes.of(output.origin);
  if (reader) story.clients(reader, 'consumer');
  return { story, service, cause: wasStored ? 'aborted-input' : 'no-input' };
}

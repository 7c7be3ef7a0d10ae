/**
 * Explains an output with the wrong value. It shows every service that the record passed through,
 * because any of them may have changed the value.
 */

import type { Item } from '../context/end.ts';
import { StoryBuilder } from '../journey/builder.ts';
import { type FlowCase, serviceOf } from '../journey/effects.ts';
import { Journey } from '../journey/journey.ts';
import { outcomeOf } from '../journey/outcome.ts';
import type { FlowStory } from './flow-story.ts';

export function contentStory(given: FlowCase, id: string, output: Item): FlowStory<'wrong-value'> {
  const builder = new StoryBuilder(new Journey(given, id));
  const hop = builder.journey.hopOf(output);
  builder.path(hop);
  for (const { parent } of builder.journey.pathTo(hop))
    if (parent !== null) builder.attempt(parent, outcomeOf(given, parent));
  const service = serviceOf(given.context, output.origin);
  return { story: builder.story, service, cause: 'wrong-value' };
}

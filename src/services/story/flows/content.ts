/** The story of an output with the wrong value. Any line on its way may have changed it. */

import type { Item } from '../../flow/end.ts';
import { type FlowCase, serviceOf } from '../journey/effects.ts';
import { fateOf } from '../journey/fate.ts';
import { Journey } from '../journey/journey.ts';
import { Teller } from '../journey/tell.ts';
import type { Told } from './told.ts';

export function contentStory(given: FlowCase, id: string, output: Item): Told<'wrong-value'> {
  const teller = new Teller(new Journey(given, id));
  const copy = teller.journey.copyOf(output);
  teller.path(copy);
  for (const { parent } of teller.journey.pathTo(copy))
    if (parent !== null) teller.visit(parent, fateOf(given, parent));
  const service = serviceOf(given.context, output.origin);
  return { story: teller.story, service, cause: 'wrong-value' };
}

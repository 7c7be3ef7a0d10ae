/** The deprecated members of `Messaging`, in terms of journeys. */

import type { ServiceContext } from '../../context.ts';
import type { Item, Matching } from '../../flow/end.ts';
import type { FormerMessaging } from '../../messaging.ts';
import type { FlowCase } from '../journey/effects.ts';
import { Journey } from '../journey/journey.ts';
import { lossStory } from './loss.ts';

export function formerMessaging(context: ServiceContext): FormerMessaging {
  const caseOf = (given: Matching): FlowCase => ({ ...given, context, usesCode: false });
  return {
    relays: (given, input, id) =>
      new Journey(caseOf(given), id).hops.flatMap(({ effect: { message, isFailed } }): Item[] => {
        if (message === undefined || isFailed) return [];
        const { origin, record, sequence } = message;
        const end = { ...input.end, kind: 'topic', name: record.topic, isInput: false } as const;
        return [{ origin, record, sequence, ids: [id], end }];
      }),
    readerOf: (given, message) =>
      lossStory(caseOf(given), given.inputs.get(message.ids[0]!)![0]!, message.ids[0]!).service,
    explainLoss: (given, { story, id }) =>
      lossStory(caseOf(given), given.inputs.get(id)![0]!, id, story).cause,
  };
}

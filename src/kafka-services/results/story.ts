/** The story of a wrong aggregate or join. */

import type { Item } from '../../services/context/end.ts';
import { tellItem } from '../../services/journey/effects.ts';
import { addRecord } from '../../services/journey/record.ts';
import { labelOf, Story } from '../../services/story/story.ts';
import type { WrongResult } from '../checks/properties.ts';
import type { KafkaContext } from '../context.ts';
import { type Mismatch, placeOf } from './model.ts';

const mostRecords = 5;
const mostFollowed = 200;
const short = (text: string): string => (text.length > 200 ? `${text.slice(0, 200)}…` : text);

/** Of the key's inputs, it follows the one to which the most has happened. */
export function resultStory(
  context: KafkaContext,
  mismatch: Mismatch,
  service: string,
  outputs: readonly Item[],
): Story {
  const stories = mismatch.inputs.slice(0, mostFollowed).map(({ lane, record }) => {
    const story = new Story(context);
    addRecord(context, story, { service, sequence: lane, offset: record.offset });
    return story;
  });
  const weight = (one: Story): number => one.count(/^(?!set-up|receive|commit)/);
  const [story = new Story(context)] = stories.sort((a, b) => weight(b) - weight(a));
  const output = outputs.find(({ record }) => record === mismatch.output?.record);
  if (output) story.blame(tellItem(story, output, labelOf(output.record)));
  if (output && stories.length === 0) addRecord(context, story, output.origin);
  return story;
}

export function wrongResultOf(
  { observer: { processes }, history, machines }: KafkaContext,
  mismatch: Mismatch,
  outputs: readonly Item[],
): Omit<WrongResult, 'to' | 'count'> {
  const shown = mismatch.inputs.slice(0, mostRecords);
  const output = outputs.find(({ record }) => record === mismatch.output?.record) ?? outputs[0];
  const actor =
    output?.origin ??
    history.observed
      .of('delivery')
      .find((one) => processes.of(one) && one.partition === shown[0]?.lane);
  const service = (actor && processes.of(actor)?.service) ?? Object.keys(machines)[0]!;
  const { cause, key, window, expected, actual, role } = mismatch;
  const more = mismatch.inputs.length - shown.length;
  const places = shown.map(({ record }) => placeOf(record)).join(', ');
  const records = places && `${role}: ${places}${more > 0 ? ` and ${more} more` : ''}`;
  return {
    service,
    cause,
    key: short(key),
    window,
    expected: short(expected),
    actual: short(actual),
    records,
  };
}

/** The story of a wrong aggregate or join: its inputs, the faults around them, and the output. */

import type { Item } from '../../services/flow/end.ts';
import { tellItem } from '../../services/story/journey/effects.ts';
import { labelOf, Story } from '../../services/story/story.ts';
import type { WrongResult } from '../checks/properties.ts';
import type { KafkaContext } from '../context.ts';
import { type Mismatch, placeOf } from './model.ts';

const mostRecords = 5;
const short = (text: string): string => (text.length > 200 ? `${text.slice(0, 200)}…` : text);

export function resultStory(
  context: KafkaContext,
  mismatch: Mismatch,
  inputs: readonly Item[],
  outputs: readonly Item[],
): Story {
  const { processes } = context.observer;
  const story = new Story(context);
  const tell = (item: Item) => tellItem(story, item, labelOf(item.record));
  const shown = mismatch.inputs.slice(0, mostRecords);
  const deliveries = context.history.observed.of('delivery').filter((one) => processes.of(one));
  for (const { record, lane } of shown) {
    tell(inputs.find((one) => one.record === record)!);
    const own = deliveries.filter(
      ({ partition, from, to }) =>
        partition === lane && from <= record.offset && record.offset < to,
    );
    if (own.length < 2) continue;
    for (const fault of context.disturbances(own[0]!.atUs, own[1]!.atUs))
      if (fault.machines.includes(own[0]!.machine)) story.fault(fault, own[0]!.machine);
  }
  const output = outputs.find(({ record }) => record === mismatch.output?.record);
  if (output) story.blame(tell(output));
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

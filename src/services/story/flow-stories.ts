/** The stories of a duplicate and of an output without an input. */

import { isSameProcess } from '../effects/effects.ts';
import type { FailedWrite, Item } from '../flow/end.ts';
import { tellInterruption } from './interruption.ts';
import type { FlowCase, Told } from './path.ts';
import { deliveryFor, isIndirect, pathOf, serviceOf, tellItem } from './path.ts';
import { Story } from './story.ts';

/** Blames the first hop that wrote the id more than once. */
export function duplicateStory(given: FlowCase, id: string): Told {
  const [inputs, outputs] = [given.inputs.get(id)!, given.outputs.get(id)!];
  const last = outputs.at(-1)!;
  const path = pathOf(given, inputs[0]!, last, id);
  const relays = given.context.messaging.relays(given, inputs[0]!, id);
  const copies = path.map((hop) => {
    if (hop === last || hop === inputs[0]) return hop === last ? outputs : inputs;
    // A record that passes a topic again, as for a retry, is not duplicated there.
    if (path.filter(({ end }) => end === hop.end).length > 1) return [hop];
    return relays.filter(({ end, origin }) => end === hop.end && origin.atUs <= hop.origin.atUs);
  });
  const at = copies.findIndex(({ length }, index) => index > 0 && length > 1);
  const story = new Story(given.context);
  for (const item of path.slice(0, at)) tellItem(story, item, id);
  const told = repeatedAtHop(given, story, id, copies[at - 1]!, copies[at]!);
  for (const item of outputs.slice(-2)) tellItem(story, item, id);
  return told;
}

function repeatedAtHop(
  given: FlowCase,
  story: Story,
  id: string,
  inputs: readonly Item[],
  outputs: readonly Item[],
): Told {
  const [first, second] = outputs.slice(-2) as [Item, Item];
  const service = serviceOf(given, second);
  const [before, again] = [first, second].map((one) => deliveryFor(one, inputs[0]!, service));
  before?.tell(story);
  tellItem(story, first, id);
  story.blame(tellItem(story, second, id));
  const isResent = first.end.source.isUnacknowledged?.(first);
  if (
    [first, second].some((one) => isIndirect(given, inputs[0]!, one)) ||
    serviceOf(given, first) !== service
  )
    return { story, service, cause: 'repeated-on-the-way' };
  if (before?.origin !== again?.origin) {
    const [earlier, later] = [again!.origin, before!.origin].sort((a, b) => a.atUs - b.atUs);
    tellInterruption(given.context, story, earlier!, later!.atUs);
    again?.tell(story);
    return { story, service, cause: 'redelivered' };
  }
  if (inputs.length > 1 && !isResent) {
    tellItem(story, inputs[1]!, id);
    return { story, service, cause: 'repeated-input' };
  }
  const fault = tellInterruption(given.context, story, first.origin, second.origin.atUs);
  const isRestarted = !isSameProcess(first.origin, second.origin);
  const wasCutOff = isResent || (fault !== undefined && !isRestarted);
  return { story, service, cause: wasCutOff ? 'resent' : 'sent-twice' };
}

/**
 * `filtered` is the input that the filter excludes; `uncommitted` is the send of an aborted one.
 */
export function unexpectedStory(
  given: FlowCase,
  id: string,
  filtered: Item | undefined,
  uncommitted: FailedWrite | undefined,
): Told {
  const output = given.outputs.get(id)![0]!;
  const service = serviceOf(given, output);
  const story = new Story(given.context);
  story.blame(tellItem(story, output, id));
  if (filtered !== undefined) {
    tellItem(story, filtered, id);
    deliveryFor(output, filtered, service)?.tell(story);
    return { story, service, cause: 'filtered-input' };
  }
  uncommitted?.tell(story);
  const wasStored = uncommitted !== undefined && uncommitted.fate !== 'not-stored';
  return { story, service, cause: wasStored ? 'aborted-input' : 'no-input' };
}

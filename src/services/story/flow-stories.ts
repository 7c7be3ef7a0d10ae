/** The stories of a duplicate, of outputs in the wrong order, and of an output without an input. */

import type { ServiceContext } from '../context.ts';
import { isSameProcess } from '../effects/effects.ts';
import type { End, FailedWrite, Item, Matching, Tellable } from '../flow/end.ts';
import { nameOfEnds } from '../flow/ends.ts';
import type { Inversion } from '../flow/match.ts';
import { tellInterruption } from './interruption.ts';
import type { StoryStep } from './steps.ts';
import { Story } from './story.ts';

export interface Told {
  readonly story: Story;
  readonly service: string;
  readonly cause: string;
}

export interface FlowCase extends Matching {
  readonly context: ServiceContext;
}

export const tellItem = (story: Story, item: Item, id: string): StoryStep =>
  item.end.source.tell?.(story, item, id) ??
  story.add(item.origin, { did: 'emit', record: id, to: nameOfEnds([item.end]) });

export const serviceOf = ({ context }: FlowCase, { origin }: Item): string =>
  context.processes.of(origin)?.service ?? origin.machine;

/** The services that wrote outputs, the earliest first. */
export const writersOf = (given: FlowCase): Set<string> =>
  new Set([...given.outputs.values()].map(([first]) => serviceOf(given, first!)));

const deliveryFor = (output: Item, input: Item, service: string): Tellable | undefined =>
  input.end.source.deliveryBefore?.(input, service, output.origin);

export const failedWrites = (ends: readonly End[], id: string): FailedWrite[] =>
  ends
    .flatMap(({ source }) => source.failedWrites?.(id) ?? [])
    .sort((a, b) => a.origin.atUs - b.origin.atUs);

export function duplicateStory(given: FlowCase, id: string): Told {
  const inputs = given.inputs.get(id)!;
  const [first, second] = given.outputs.get(id)!.slice(-2) as [Item, Item];
  const service = serviceOf(given, second);
  const story = new Story(given.context);
  tellItem(story, inputs[0]!, id);
  const [before, again] = [first, second].map((one) => deliveryFor(one, inputs[0]!, service));
  before?.tell(story);
  tellItem(story, first, id);
  story.blame(tellItem(story, second, id));
  const isResent = first.end.source.isUnacknowledged?.(first);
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
  if (inputs[0]!.sentUs !== undefined && serviceOf(given, inputs[0]!) !== service)
    return { story, service, cause: 'repeated-on-the-way' };
  const isRestarted = !isSameProcess(first.origin, second.origin);
  const wasCutOff = isResent || (fault !== undefined && !isRestarted);
  return { story, service, cause: wasCutOff ? 'resent' : 'sent-twice' };
}

/** Tells the simplest inversion: one that needs no fault, if there is one. */
export function orderStory(
  given: FlowCase,
  inversions: readonly Inversion[],
): Told & { inversion: Inversion } {
  const { context } = given;
  const faultsOf = ({ earlier }: Inversion) =>
    context.disturbances(earlier.input.origin.atUs - 15_000_000, earlier.output.origin.atUs);
  const inversion = inversions.find((one) => faultsOf(one).length === 0) ?? inversions[0]!;
  const { earlier, later } = inversion;
  const service = serviceOf(given, earlier.output);
  const story = new Story(context);
  tellItem(story, earlier.input, earlier.id);
  tellItem(story, later.input, later.id);
  const delivery = deliveryFor(later.output, earlier.input, service);
  delivery?.tell(story);
  const [failed] = failedWrites(given.destination, earlier.id);
  failed?.tell(story);
  tellItem(story, later.output, later.id);
  story.blame(tellItem(story, earlier.output, earlier.id));
  const sinceUs = delivery?.origin.atUs ?? earlier.input.origin.atUs;
  const isOneProcess = isSameProcess(earlier.output.origin, later.output.origin);
  const isHeldUp = failed !== undefined || earlier.output.origin.atUs - sinceUs > 500_000;
  const isDelayed = isHeldUp && (failed !== undefined || faultsOf(inversion).length > 0);
  if (isDelayed || !isOneProcess) {
    const from = delivery?.origin ?? { ...earlier.output.origin, atUs: sinceUs };
    tellInterruption(given.context, story, from, later.output.origin.atUs);
  }
  const cause = !isOneProcess ? 'two-processes' : isDelayed ? 'delayed' : 'concurrent';
  return { story, service, cause, inversion };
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

/** The story of outputs in the wrong order. It blames the first hop that changed their order. */

import { secondsToMicros } from '../../base/time.ts';
import { isSameProcess } from '../effects/effects.ts';
import { faultsReaching } from '../faults/reach.ts';
import type { Item } from '../flow/end.ts';
import type { Inversion, Matched } from '../flow/match.ts';
import { callOf } from './calls/handovers.ts';
import { tellCalls } from './calls/record-calls.ts';
import { tellInterruption } from './interruption.ts';
import type { FlowCase, Told } from './path.ts';
import { deliveryFor, failedWrites, isIndirect, pathOf, serviceOf, tellItem } from './path.ts';
import { Story } from './story.ts';

/** A fault of this age can still hold up a record. */
const aftermathUs = secondsToMicros(15);
const heldUpAfterUs = secondsToMicros(0.5);

function comesAfter(one: Item, other: Item): boolean {
  // A server may handle requests that overlap in any order.
  if (one.end.kind === 'http') return callOf(one)!.doneUs > other.origin.atUs;
  return one.record.offset > other.record.offset;
}

/** Tells the simplest inversion: one that needs no fault, if there is one. */
export function orderStory(
  given: FlowCase,
  inversions: readonly Inversion[],
): Told & { inversion: Inversion } {
  const isCalm = ({ earlier: { input, output } }: Inversion): boolean =>
    given.context.disturbances(input.origin.atUs - aftermathUs, output.origin.atUs).length === 0;
  const inversion = inversions.find(isCalm) ?? inversions[0]!;
  const { earlier, later } = inversion;
  const story = new Story(given.context);
  const slow = pathOf(given, earlier.input, earlier.output, earlier.id);
  const fast = pathOf(given, later.input, later.output, later.id);
  tellItem(story, earlier.input, earlier.id);
  for (const item of fast) tellItem(story, item, later.id);
  const steps = slow.map((item) => tellItem(story, item, earlier.id));
  // The two were in order, on one path, up to this hop.
  const at = slow.findIndex(
    (item, index) =>
      index > 0 &&
      (item === earlier.output ||
        item.sequence !== fast[index]?.sequence ||
        comesAfter(item, fast[index])),
  );
  const [output, overtaker] = [slow[at]!, fast[at]!];
  story.blame(steps[at]);
  const told = (cause: string) => ({ story, service: serviceOf(given, output), cause, inversion });
  const source = slow[at - 1]!;
  if (isIndirect(given, source, output) || isIndirect(given, fast[at - 1]!, overtaker)) {
    story.blame();
    return told('reordered-on-the-way');
  }
  tellCalls(given.context, story, earlier.id, serviceOf(given, output));
  if (output.end !== overtaker.end) return told('different-paths');
  if (output !== earlier.output && output.sequence !== overtaker.sequence)
    return told('different-partitions');
  if (['sql', 'collection', 'dependency'].includes(source.end.kind)) {
    story.blame(deliveryFor(output, source, serviceOf(given, output))?.tell(story), steps[at]);
    return told('reordered-from-store');
  }
  return told(whyOvertaken(given, story, { id: earlier.id, input: source, output }, overtaker));
}

/** One service was given both records in order. */
function whyOvertaken(given: FlowCase, story: Story, earlier: Matched, overtaker: Item): string {
  const { context } = given;
  const { id, input, output } = earlier;
  const { machine, atUs } = output.origin;
  const delivery = deliveryFor(overtaker, input, serviceOf(given, output));
  delivery?.tell(story);
  const [failed] = failedWrites([output.end], id);
  failed?.tell(story);
  const from = delivery?.origin ?? { ...output.origin, atUs: input.origin.atUs };
  const faults = faultsReaching(context, [machine], input.origin.atUs - aftermathUs, atUs);
  const isDelayed = failed !== undefined || (atUs - from.atUs > heldUpAfterUs && faults.length > 0);
  const isOneProcess = isSameProcess(output.origin, overtaker.origin);
  if (isDelayed || !isOneProcess) tellInterruption(context, story, from, overtaker.origin.atUs);
  return !isOneProcess ? 'two-processes' : isDelayed ? 'delayed' : 'concurrent';
}

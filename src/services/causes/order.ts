/** Explains two outputs in the wrong order, by finding the first write that changed their order. */

import type { Inversion } from '../flow/match.ts';
import { positionOf } from '../journey/arrivals.ts';
import { StoryBuilder } from '../journey/builder.ts';
import { type Effect, type FlowCase, serviceOf, tellItem } from '../journey/effects.ts';
import { tellInterruption } from '../journey/interruption.ts';
import { Journey } from '../journey/journey.ts';
import { isRetry, outcomeOf } from '../journey/outcome.ts';
import { isSameProcess } from '../observed/effects.ts';
import { Story } from '../story/story.ts';
import type { ReorderCause } from './causes.ts';
import type { FlowStory } from './flow-story.ts';
import { rejectionOf } from './process-rules.ts';

/** Whether `one` is known to precede `other` in their common topic, store or service. */
function isBefore(one: Effect, other: Effect): boolean {
  const [a, b] = [positionOf(one), positionOf(other)];
  if (a && b) return a.sequence === b.sequence && a.offset < b.offset;
  // A server may handle overlapping requests in any order, so `one` must have completed before
  // `other` began. Inserts are compared by the times at which they were sent.
  return (one.call?.addsTo ? one.origin.atUs : one.doneUs) <= other.origin.atUs;
}

export function orderStory(
  given: FlowCase,
  { earlier, later }: Inversion,
): FlowStory<ReorderCause> {
  const { context } = given;
  const slow = new StoryBuilder(new Journey(given, earlier.id));
  const { story } = slow;
  const fast = new StoryBuilder(new Journey(given, later.id), story);
  const [late, early] = [slow.journey.hopOf(earlier.output), fast.journey.hopOf(later.output)];
  slow.hop(slow.journey.hopOf(earlier.input));
  fast.hop(fast.journey.hopOf(later.input));
  const [a, b] = [slow.journey.pathTo(late), fast.journey.pathTo(early)];
  for (const hop of a) slow.hop(hop);
  for (const hop of b) fast.hop(hop);
  // Find the first hop at which the two records swap order or take different paths.
  const at = a.findIndex(
    ({ effect }, index) =>
      index > 0 &&
      (a[index] === late ||
        effect.place !== b[index]?.effect.place ||
        !isBefore(effect, b[index].effect)),
  );
  const [output, overtaker] = [a[at], b[at]];
  const isWhole = [a, b].every(([first]) => first!.effect.item?.end.isInput);
  if (!isWhole || !output?.parent || !overtaker?.parent)
    return {
      story,
      service: serviceOf(context, late.effect.origin),
      cause: 'reordered-on-the-way',
    };
  const [attempt, other] = [output.parent, overtaker.parent];
  const outcome = outcomeOf(given, attempt);
  slow.attempt(attempt, outcome);
  // Also show the faults that only delayed the write, without making it fail.
  const sent = output.effect.origin;
  for (const one of context.disturbances(attempt.origin.atUs, sent.atUs)) {
    const hasHeld = /^(late-request|delay)$/.test(one.kind) && one.toUs <= sent.atUs;
    if (hasHeld && one.machines.includes(sent.machine)) story.fault(one, sent.machine);
  }
  fast.arrival(other);
  story.blame(slow.hop(output));
  const told = (cause: ReorderCause): FlowStory<ReorderCause> => ({
    story,
    service: attempt.service,
    cause,
  });
  if (output.effect.place !== overtaker.effect.place) return told('different-paths');
  const [x, y] = [positionOf(output.effect), positionOf(overtaker.effect)];
  if (
    x?.sequence !== y?.sequence &&
    (output !== late || output.effect.origin.atUs <= overtaker.effect.origin.atUs)
  )
    return told('different-partitions');
  const input = positionOf(attempt.hop.effect);
  const isApart =
    other.origin.atUs < attempt.origin.atUs || !isSameProcess(attempt.origin, other.origin);
  if (
    isApart &&
    input &&
    context.messaging.receipts(input).some((one) => one.isShared && one.origin === attempt.origin)
  )
    return told('share-group');
  if (!isSameProcess(attempt.origin, other.origin)) {
    tellInterruption(context, story, attempt.origin, output.effect.origin.atUs);
    return told('two-processes');
  }
  const failed = slow.journey.attempts
    .filter((one) => one.hop === attempt.hop && one.service === attempt.service)
    .filter((one) => isRetry(given, one, output.effect.origin));
  for (const one of failed.slice(0, 1)) slow.attempt(one, outcomeOf(given, one));
  const rejected = context.processes.of(sent)?.log && rejectionOf(slow.journey, attempt);
  const wasOvertaken = rejected && rejected.origin.atUs <= overtaker.effect.origin.atUs;
  if (x && context.processes.of(sent)?.log && (failed.length > 0 || wasOvertaken))
    context.messaging.tellIdempotence(story, sent);
  if (failed.length > 0 || wasOvertaken) return told('delayed');
  const began = ({ handling, origin }: typeof attempt): number =>
    handling?.works[0]?.steps[0]?.order ?? origin.atUs;
  if (
    attempt.by === 'read' &&
    (!attempt.handling || !other.handling || began(other) < began(attempt))
  ) {
    story.blame(slow.arrival(attempt), slow.hop(output));
    return told('reordered-from-store');
  }
  return told('concurrent');
}

/** Explains a violation in which two outputs with the same key went to different partitions. */
export function scatteredStory(
  given: FlowCase,
  { earlier, later }: Inversion,
): FlowStory<ReorderCause> {
  const story = new Story(given.context);
  for (const { id, input, output } of [earlier, later]) {
    tellItem(story, input, id);
    story.blame(tellItem(story, output, id));
  }
  return {
    story,
    service: serviceOf(given.context, later.output.origin),
    cause: 'different-partitions',
  };
}

/** The story of outputs in the wrong order. It names the first hop that changed their order. */

import { isSameProcess } from '../../effects/effects.ts';
import type { Inversion } from '../../flow/match.ts';
import { tellInterruption } from '../interruption.ts';
import { type Effect, type FlowCase, serviceOf } from '../journey/effects.ts';
import { fateOf } from '../journey/fate.ts';
import { Journey } from '../journey/journey.ts';
import { Teller } from '../journey/tell.ts';
import { positionOf } from '../journey/visits.ts';
import type { ReorderCause } from './causes.ts';
import type { Told } from './told.ts';

/** Whether two copies in one place are known to be in this order. */
function isBefore(one: Effect, other: Effect): boolean {
  const [a, b] = [positionOf(one), positionOf(other)];
  if (a && b) return a.sequence === b.sequence && a.offset < b.offset;
  // A server may handle requests that overlap in any order.
  return (one.call?.addsTo ? one.origin.atUs : one.doneUs) <= other.origin.atUs;
}

export function orderStory(given: FlowCase, { earlier, later }: Inversion): Told<ReorderCause> {
  const { context } = given;
  const slow = new Teller(new Journey(given, earlier.id));
  const { story } = slow;
  const fast = new Teller(new Journey(given, later.id), story);
  const [late, early] = [slow.journey.copyOf(earlier.output), fast.journey.copyOf(later.output)];
  slow.copy(slow.journey.copyOf(earlier.input));
  fast.copy(fast.journey.copyOf(later.input));
  const [a, b] = [slow.journey.pathTo(late), fast.journey.pathTo(early)];
  for (const copy of a) slow.copy(copy);
  for (const copy of b) fast.copy(copy);
  // The two were in order, on one path, up to this hop.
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
  const [visit, other] = [output.parent, overtaker.parent];
  const fate = fateOf(given, visit);
  slow.visit(visit, fate);
  fast.arrival(other);
  story.blame(slow.copy(output));
  const told = (cause: ReorderCause): Told<ReorderCause> => ({
    story,
    service: visit.service,
    cause,
  });
  if (output.effect.place !== overtaker.effect.place) return told('different-paths');
  const [x, y] = [positionOf(output.effect), positionOf(overtaker.effect)];
  if (
    x?.sequence !== y?.sequence &&
    (output !== late || output.effect.origin.atUs <= overtaker.effect.origin.atUs)
  )
    return told('different-partitions');
  if (!isSameProcess(visit.origin, other.origin)) {
    tellInterruption(context, story, visit.origin, output.effect.origin.atUs);
    return told('two-processes');
  }
  const began = ({ handling, origin }: typeof visit): number =>
    handling?.works[0]?.steps[0]?.order ?? origin.atUs;
  if (visit.by === 'read' && (!visit.handling || !other.handling || began(other) < began(visit))) {
    story.blame(slow.arrival(visit), slow.copy(output));
    return told('reordered-from-store');
  }
  const failed = slow.journey.visits
    .filter((one) => one.copy === visit.copy && one.service === visit.service)
    .filter(
      (one) =>
        one.effects.some(({ effect }) => effect.isFailed) ||
        fateOf(given, one).facts.some(({ did, batch }) => did === 'catch' && batch === 1),
    );
  for (const one of failed.slice(0, 1)) slow.visit(one, fateOf(given, one));
  return told(failed.length > 0 ? 'delayed' : 'concurrent');
}

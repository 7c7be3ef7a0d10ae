/** The story of an input that has no output. */

import type { Item } from '../../flow/end.ts';
import { nameOfEnds } from '../../flow/ends.ts';
import { callsIn, isReadOf } from '../calls/record-calls.ts';
import { tellFault } from '../interruption.ts';
import {
  destination,
  effectsIn,
  type FlowCase,
  serviceOf,
  tellItem,
  topicPlace,
} from '../journey/effects.ts';
import { type Copy, Journey } from '../journey/journey.ts';
import { routesOf } from '../journey/routes.ts';
import { Teller } from '../journey/tell.ts';
import { positionOf } from '../journey/visits.ts';
import type { Story } from '../story.ts';
import type { LossCause, Release } from './causes.ts';
import { lostIn } from './last-hop.ts';
import type { Told } from './told.ts';

/** A custom end can give a cause of its own. */
export type ToldLoss = Told<LossCause | (string & {})> & { readonly release?: Release };

export function lossStory(given: FlowCase, input: Item, id: string, into?: Story): ToldLoss {
  const { context } = given;
  const teller = new Teller(new Journey(given, id), into);
  const { story, journey } = teller;
  tellItem(story, input, id);
  for (const { source } of given.destination.toReversed()) {
    const removed = source.tellRemoval?.(story, id);
    if (removed)
      return { story, service: serviceOf(context, removed.item.origin), cause: removed.cause };
  }
  const stop = stopOf(journey, input);
  const leading = routesOf(given).get(stop.effect.place!);
  const service = holderOf(given, stop, leading);
  teller.path(stop);
  teller.aside(stop, service);
  const visits = stop.visits.filter((one) => one.service === service);
  const told =
    visits.length === 0
      ? notReceived(teller, stop, service)
      : lostIn(teller, stop, visits, leading !== undefined);
  const { machine = service } = context.processes.all.find((one) => one.service === service) ?? {};
  story.add(
    { machine, atUs: context.now() },
    { did: 'no-output', record: id, to: nameOfEnds(given.destination) },
  );
  return { story, service, ...told };
}

function leadsOn(given: FlowCase, { effect: { place, isFailed } }: Copy): boolean {
  return !isFailed && place !== null && place !== destination && routesOf(given).has(place);
}

/** The last copy on a way to the destination that has not become the output for another id. */
function stopOf(journey: Journey, input: Item): Copy {
  const { given, id, copies, visits } = journey;
  const { outputWorks, idsOf } = effectsIn(given);
  const spent = new Set(
    visits
      .filter(({ works }) =>
        [...works].some(([work, batch]) => batch === 1 && outputWorks.has(work)),
      )
      .flatMap(({ copy }) => copy),
  );
  const isOpen = (copy: Copy): boolean =>
    leadsOn(given, copy) &&
    !copy.effect.item?.isOptional &&
    (!spent.has(copy) || idsOf(copy.effect).includes(id));
  // A row is an input from its commit on, which is later than the other writes of its transaction.
  const last = copies.findLast(
    (copy) => isOpen(copy) && !copy.visits.some(({ effects }) => effects.some(isOpen)),
  );
  return last ?? journey.copyOf(input);
}

function holderOf(
  given: FlowCase,
  { effect, visits }: Copy,
  leading?: ReadonlySet<string>,
): string {
  const { context } = given;
  const services = context.processes.all.map(({ service }) => service);
  const readers = services.filter((one) =>
    context.messaging.topicsReadBy(one).some((topic) => topicPlace(topic) === effect.place),
  );
  const receivers = visits.map(({ service }) => service);
  const writers = effectsIn(given).outputs.map(({ origin }) => serviceOf(context, origin));
  const [found] = leading
    ? [...receivers.filter((one) => leading.has(one)), ...leading]
    : [...receivers, ...readers];
  return found ?? writers[0] ?? services[0] ?? 'no service';
}

function notReceived(
  { story, journey }: Teller,
  { effect }: Copy,
  service: string,
): Pick<ToldLoss, 'cause'> {
  const { given, id } = journey;
  const { context } = given;
  const position = positionOf(effect);
  if (position !== undefined)
    return { cause: context.messaging.tellMissed(story, position, service) };
  const { call: insert, item } = effect;
  if (insert?.addsTo === undefined) return { cause: item?.end.source.causeOfLoss ?? 'unobserved' };
  const overtaking = insert.tellOvertaking?.(story, id);
  story.blame(overtaking);
  if (overtaking !== undefined) return { cause: 'committed-out-of-order' };
  const poll = callsIn(context).all.find(
    (one) => one.service === service && isReadOf(insert, one) && one.origin.atUs > insert.doneUs,
  );
  poll?.tell(story, id);
  const untilUs = Math.min(poll?.doneUs ?? Infinity, context.now());
  const from = { ...(poll ?? insert).origin, atUs: insert.origin.atUs };
  tellFault(context, story, from, untilUs, (machine) => machine === insert.server);
  const reader = poll?.reply === null ? context.processes.of(poll.origin) : undefined;
  if (reader?.wasKilled) story.end(reader);
  return { cause: 'left-in-store' };
}

/**
 * Where a record of a flow has been, by the observed history alone. A verdict needs these facts: a
 * slow host can delay only a record that was not given up, and a missing dependency excuses only
 * the service that had the record.
 */

import type { FlowFailure } from '../checks/findings.ts';
import { isReadOf } from '../story/calls/record-calls.ts';
import {
  destination,
  effectsIn,
  type FlowCase,
  serviceOf,
  topicPlace,
} from '../story/journey/effects.ts';
import { type Copy, Journey, type Visit } from '../story/journey/journey.ts';
import { routesOf } from '../story/journey/routes.ts';
import { positionOf } from '../story/journey/visits.ts';
import type { Item } from './end.ts';

export interface Whereabouts extends Omit<FlowFailure, 'ids'> {
  /** The services that can have caused the violation. */
  readonly services: readonly string[];
  /** A lost record: its service gave it up, and then had the time to finish. */
  readonly isFinal: boolean;
}

/** `item` is an input that has no output, or an output that is wrong. */
export function whereaboutsOf(given: FlowCase, id: string, item: Item): Whereabouts {
  const { context } = given;
  const writer = serviceOf(context, item.origin);
  const unknown = { service: writer, cause: 'unexplained', machines: [], isFinal: false };
  try {
    const journey = new Journey(given, id);
    const machines = [...new Set(journey.visits.map(({ origin }) => origin.machine))];
    if (item.end.isInput) return { machines, ...ofLoss(journey, item) };
    const services = new Set([writer, ...journey.visits.map(({ service }) => service)]);
    return { ...unknown, machines, services: [...services] };
  } catch {
    // The violation stands. The story follows the same journey, and reports the error.
    const services = Object.keys(context.machines);
    return { ...unknown, service: item.end.isInput ? services[0]! : writer, services };
  }
}

function ofLoss(journey: Journey, input: Item): Omit<Whereabouts, 'machines'> {
  const { messaging, processes } = journey.given.context;
  const { stop, service, visits } = lastHopOf(journey, input);
  const { effect } = stop;
  const position = positionOf(effect);
  const effects = visits.flatMap((one) => one.effects.map((copy) => copy.effect));
  const isRemoved = effects.some(
    ({ call }) => call?.isWrite && effect.call && isReadOf(effect.call, call),
  );
  const isReleased = position
    ? messaging.commitOf(position, service) !== undefined
    : visits.some(({ by }) => by !== 'read') || isRemoved;
  const holder = visits[0] && processes.of(visits.at(-1)!.origin);
  const wasCutShort = holder?.wasKilled === true && holder.sigtermUs !== null;
  const isUncommitted = effects.some(({ failure }) => /^(open|aborted)$/.test(failure?.fate ?? ''));
  const waits = position === undefined ? 'left-in-store' : visits[0] ? 'unprocessed' : 'unread';
  return {
    service,
    services: [service],
    cause: isUncommitted ? 'output-open' : isReleased ? 'lost-on-the-way' : waits,
    isFinal: isReleased && !wasCutShort,
  };
}

interface LastHop {
  readonly stop: Copy;
  /** The service that should have passed that copy on, and each time that it received it. */
  readonly service: string;
  readonly visits: readonly Visit[];
  /** Records are known to get from that copy to the destination. */
  readonly isOnRoute: boolean;
}

export function lastHopOf(journey: Journey, input: Item): LastHop {
  const stop = stopOf(journey, input);
  const leading = routesOf(journey.given).get(stop.effect.place!);
  const service = holderOf(journey.given, stop, leading);
  const visits = stop.visits.filter((one) => one.service === service);
  return { stop, service, visits, isOnRoute: leading !== undefined };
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

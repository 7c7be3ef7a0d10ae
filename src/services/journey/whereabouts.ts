/**
 * Finds where a lost or wrong record has been, without code instrumentation, so that the verdict
 * can rely on it. The verdict needs two facts. Was the record acknowledged? If not, a slow host may
 * only have delayed it. Which service had it? A missing dependency excuses only that service.
 */

import type { Item } from '../context/end.ts';
import type { FlowFailure } from '../findings/findings.ts';
import { StoredRecords } from '../recovery/stored.ts';
import { awaitsTimer } from '../recovery/timers.ts';
import { positionOf } from './arrivals.ts';
import { isReadOf } from './calls.ts';
import { destination, effectsIn, type FlowCase, serviceOf, topicPlace } from './effects.ts';
import { type Attempt, type Hop, Journey } from './journey.ts';
import { routesOf } from './routes.ts';

export interface Whereabouts extends Omit<FlowFailure, 'ids'> {
  /** The services that can have caused the violation. */
  readonly services: readonly string[];
  /**
   * True if waiting longer could not have helped: the service acknowledged the lost record, and
   * then had enough time to finish its work.
   */
  readonly isFinal: boolean;
}

/**
 * Finds the services and machines that handled a record, and a rough cause if it was lost. `item`
 * is an input that has no output, or an output that is wrong.
 */
export function whereaboutsOf(given: FlowCase, id: string, item: Item): Whereabouts {
  const { context } = given;
  const writer = serviceOf(context, item.origin);
  const unknown = { service: writer, cause: 'unexplained', machines: [], isFinal: false };
  try {
    const journey = new Journey(given, id);
    const machines = [...new Set(journey.attempts.map(({ origin }) => origin.machine))];
    if (item.end.isInput) return { machines, ...ofLoss(journey, item) };
    const services = new Set([writer, ...journey.attempts.map(({ service }) => service)]);
    return { ...unknown, machines, services: [...services] };
  } catch {
    // Tracing the record failed, but the violation still counts, so suspect every service. The
    // error is reported later, when the explanation traces the record again.
    const services = Object.keys(context.machines);
    return { ...unknown, service: item.end.isInput ? services[0]! : writer, services };
  }
}

/**
 * Whether a missing output may still come, because a process that has the record, or can read it
 * from a store, has a pending timer. If so, it also makes the trial inconclusive.
 */
export function mayBeRetried(
  given: FlowCase,
  id: string,
  { service, isFinal }: Whereabouts,
): boolean {
  const { context } = given;
  const timed = context.processes.all.filter((one) => one.pendingTimerUs !== undefined);
  if (timed.length === 0) return false;
  const isStored = !isFinal || new StoredRecords(context).placeOf(id) !== null;
  const holders = new Journey(given, id).attempts.map(({ origin }) => context.processes.of(origin));
  return awaitsTimer(
    context,
    timed.filter((one) => holders.includes(one) || (isStored && one.service === service)),
  );
}

function ofLoss(journey: Journey, input: Item): Omit<Whereabouts, 'machines'> {
  const { messaging, processes } = journey.given.context;
  const { stop, service, attempts } = lastHopOf(journey, input);
  const { effect } = stop;
  const position = positionOf(effect);
  const effects = attempts.flatMap((one) => one.effects.map((hop) => hop.effect));
  const isRemoved = effects.some(
    ({ call }) => call?.isWrite && effect.call && isReadOf(effect.call, call),
  );
  const isReleased = position
    ? messaging.commitOf(position, service) !== undefined
    : attempts.some(({ by }) => by !== 'read') || isRemoved;
  const holder = attempts[0] && processes.of(attempts.at(-1)!.origin);
  const wasCutShort = holder?.wasKilled === true && holder.sigtermUs !== null;
  const isUncommitted = effects.some(({ failure }) => /^(open|aborted)$/.test(failure?.fate ?? ''));
  const waits = position === undefined ? 'left-in-store' : attempts[0] ? 'unprocessed' : 'unread';
  return {
    service,
    services: [service],
    cause: isUncommitted ? 'output-open' : isReleased ? 'lost-on-the-way' : waits,
    isFinal: isReleased && !wasCutShort,
  };
}

/**
 * Whether an input was lost because the test itself deleted its last copy from a topic, before the
 * service had finished processing it.
 */
export function wasDeleted(given: FlowCase, id: string, input: Item): boolean {
  const { messaging } = given.context;
  if (!messaging.hasDeleted()) return false;
  const { stop, service } = lastHopOf(new Journey(given, id), input);
  const position = positionOf(stop.effect);
  return position !== undefined && messaging.removalOf(position, service) === 'deleted-by-trial';
}

interface LastHop {
  readonly stop: Hop;
  /**
   * The service that should have passed on the record's last copy, `stop`. `attempts` are the
   * deliveries of that copy to this service.
   */
  readonly service: string;
  readonly attempts: readonly Attempt[];
  /** Whether other records did reach the destination from where this record got stuck. */
  readonly isOnRoute: boolean;
}

export function lastHopOf(journey: Journey, input: Item): LastHop {
  const stop = stopOf(journey, input);
  const leading = routesOf(journey.given).get(stop.effect.place!);
  const service = holderOf(journey.given, stop, leading);
  const attempts = stop.attempts.filter((one) => one.service === service);
  return { stop, service, attempts, isOnRoute: leading !== undefined };
}

function leadsOn(given: FlowCase, { effect: { place, isFailed } }: Hop): boolean {
  return !isFailed && place !== null && place !== destination && routesOf(given).has(place);
}

/**
 * Returns where a lost record got stuck: its last copy in a topic, store or service that leads to
 * the destination. A copy is skipped if it lacks this id and did lead to an output, for another id.
 */
function stopOf(journey: Journey, input: Item): Hop {
  const { given, id, hops, attempts } = journey;
  const { outputWorks, idsOf } = effectsIn(given);
  const spent = new Set(
    attempts
      .filter(({ works }) =>
        [...works].some(([work, batch]) => batch === 1 && outputWorks.has(work)),
      )
      .flatMap(({ hop }) => hop),
  );
  const isOpen = (hop: Hop): boolean =>
    leadsOn(given, hop) &&
    !hop.effect.item?.isOptional &&
    (!spent.has(hop) || idsOf(hop.effect).includes(id));
  // Take the last copy that led to no further copy. The latest by time would be wrong for an input
  // row, which dates from its commit, after the other writes of its transaction.
  const last = hops.findLast(
    (hop) => isOpen(hop) && !hop.attempts.some(({ effects }) => effects.some(isOpen)),
  );
  return last ?? journey.hopOf(input);
}

function holderOf(
  given: FlowCase,
  { effect, attempts }: Hop,
  leading?: ReadonlySet<string>,
): string {
  const { context } = given;
  const services = context.processes.all.map(({ service }) => service);
  const readers = services.filter((one) =>
    context.messaging.topicsReadBy(one).some((topic) => topicPlace(topic) === effect.place),
  );
  const receivers = attempts.map(({ service }) => service);
  const writers = effectsIn(given).outputs.map(({ origin }) => serviceOf(context, origin));
  const [found] = leading
    ? [...receivers.filter((one) => leading.has(one)), ...leading]
    : [...receivers, ...readers];
  const [lacking] = context.findings.lacks.keys();
  return found ?? writers[0] ?? lacking ?? services[0] ?? 'no service';
}

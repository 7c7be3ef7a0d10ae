/** The story of an input that has no output. */

import type { Micros } from '../../base/ids.ts';
import type { EventOrigin } from '../effects/effects.ts';
import { isSameProcess } from '../effects/effects.ts';
import type { Item } from '../flow/end.ts';
import { nameOfEnds } from '../flow/ends.ts';
import type { Loss } from '../messaging.ts';
import { callOf, isReadOf } from './calls/handovers.ts';
import { callsFor, callsIn, suspectCalls, tellCalls } from './calls/record-calls.ts';
import { interruptedWithinUs, tellInterruption } from './interruption.ts';
import type { FlowCase, Told } from './path.ts';
import {
  causeOfLostWrite,
  deliveryFor,
  failedWrites,
  pathOf,
  relaysOf,
  serviceOf,
  tellItem,
  tellPath,
  writersOf,
} from './path.ts';
import { handlingsOf, stopOf } from './route.ts';
import { Story } from './story.ts';

/** Each story reads the whole history, so only this many are made. */
const mostSampled = 16;
/** A service that handles records concurrently can finish a later one this much earlier. */
const overtakesByUs = 500_000;

/**
 * The first loss with the most common cause: a single record can look like another bug by
 * coincidence. Undefined if other violations already explain the losses.
 */
export function typicalLoss(
  given: FlowCase,
  ids: readonly string[],
  isBlocked: (service: string, cause: string) => boolean,
): (Told & { id: string }) | undefined {
  const stride = Math.ceil(ids.length / mostSampled);
  const losses = ids
    .filter((_, at) => at % stride === 0)
    .map((id) => ({ ...lostStory(given, id), id }))
    .filter(({ service, cause }) => !isBlocked(service, cause));
  const count = ({ cause }: Told): number => losses.filter((one) => one.cause === cause).length;
  return losses.toSorted((a, b) => count(b) - count(a))[0];
}

function lostStory(given: FlowCase, id: string): Told {
  const { context } = given;
  const input = given.inputs.get(id)!.find((one) => !one.isOptional)!;
  const story = new Story(context);
  tellItem(story, input, id);
  for (const { source } of given.destination.toReversed()) {
    const removed = source.tellRemoval?.(story, id);
    if (removed) return { story, service: serviceOf(given, removed.item), cause: removed.cause };
  }
  const stop = stopOf(given, input, id);
  const { place, usual } = stop;
  tellPath(given, story, pathOf(given, input, place, id), id);
  const service = usual ? serviceOf(given, usual) : holderOf(given, place);
  tellCalls(context, story, id, service);
  // The next hop says more than the destination, unless the record has been sent there before.
  const isNew =
    usual && ![input, ...relaysOf(given, input, id)].some(({ end }) => end === usual.end);
  const ends = isNew && !given.destination.includes(usual.end) ? [usual.end] : given.destination;
  const failed = failedWrites(ends, id).at(-1);
  const { machine = service } = context.processes.all.find((one) => one.service === service) ?? {};
  const end = { machine, atUs: context.now(), site: isNew && !failed ? usual.origin.site : null };
  const missing = story.add(end, { did: 'no-output', record: id, to: nameOfEnds(ends) });
  const handlings = () => handlingsOf(given, service, place.end);
  const loss = { story, id, place, service, missing, failed, handlings };
  const cause = explain(given, loss);
  // Unless a record has arrived through this service, nothing shows that it had to pass one on.
  const isUnproven =
    !usual &&
    !writersOf(given).has(service) &&
    context.processes.all.some((one) => one.service !== service);
  const mayHavePassedOn = !/^(unread|unprocessed|skipped|output-.*)$/.test(cause);
  if (!mayHavePassedOn || !(stop.isHidden || isUnproven)) return { story, service, cause };
  story.blame();
  return { story, service, cause: 'lost-on-the-way' };
}

function holderOf(given: FlowCase, place: Item): string {
  if (place.end.kind === 'topic') return given.context.messaging.readerOf(given, place);
  return place.end.kind === 'http' && callOf(place) ? place.end.name : serviceOf(given, place);
}

/** Adds what the service did with the record, and returns the cause. */
function explain(given: FlowCase, loss: Loss): string {
  const { context } = given;
  const { story, id, place, service, missing, failed } = loss;
  if (place.end.kind === 'topic') return context.messaging.explainLoss(given, loss);
  if (failed === undefined && wasOvertaken(given, loss)) return 'committed-out-of-order';
  const send = failed?.tell(story);
  if (failed?.fate !== 'lost') {
    if (callOf(place)?.addsTo !== undefined) return lostFromStore(given, loss);
    if (callOf(place) || place.sentUs !== undefined) return lostAfterRequest(given, loss);
  }
  const { source } = place.end;
  const write = callsFor(context, id, service).findLast(
    ({ isWrite, origin }) => isWrite && origin.atUs > place.origin.atUs,
  );
  const { origin } = write ?? place;
  if (failed !== undefined) tellInterruption(context, story, failed.origin, failed.untilUs);
  else if (!source.tellLostResponse?.(story, place))
    tellInterruption(context, story, origin, wentOnUs(loss, origin));
  story.blame(
    send,
    write?.tell(story, id),
    missing,
    source.causeOfLoss ? tellItem(story, place, id) : undefined,
  );
  return failed?.fate === 'lost' ? causeOfLostWrite(failed) : (source.causeOfLoss ?? 'unobserved');
}

function wasOvertaken({ context }: FlowCase, { story, id }: Loss): boolean {
  for (const call of callsIn(context).mentioning(id)) {
    const poll = call.addsTo === undefined ? undefined : call.tellOvertaking?.(story, id);
    if (poll === undefined) continue;
    story.blame(poll);
    return true;
  }
  return false;
}

/** When the process passed on a record that came after `event`. Later faults did not matter. */
function wentOnUs({ handlings }: Loss, event: EventOrigin): Micros {
  const later = handlings().find(
    ({ record, next }) => record.origin.atUs > event.atUs && isSameProcess(next.origin, event),
  );
  return Math.min(
    (later?.next.origin.atUs ?? Infinity) + overtakesByUs,
    event.atUs + interruptedWithinUs,
  );
}

function lostAfterRequest({ context }: FlowCase, loss: Loss): string {
  const { story, id, place, service, missing } = loss;
  const response = callOf(place)?.tellResponse?.(story, id) ?? tellItem(story, place, id);
  const received = deliveryFor(place, place, service)?.origin ?? {
    ...place.origin,
    atUs: place.sentUs!,
  };
  tellInterruption(context, story, received, Math.max(response.atUs, wentOnUs(loss, received)));
  const { claim, failed } = suspectCalls(callsFor(context, id, service));
  // The response may have told the caller that the record failed, whatever its status.
  if (/error|fail|reject|"status": ?[45]\d\d/i.test(callOf(place)?.reply ?? '')) {
    story.blame(tellItem(story, place, id));
    return 'error-in-response';
  }
  if (loss.failed?.hasFailed && loss.failed.untilUs < response.atUs) {
    story.blame(loss.failed.tell(story));
    return 'output-not-resent';
  }
  const call = claim ?? failed;
  story.blame(
    call && call.doneUs <= response.atUs ? call.tell(story, id) : undefined,
    response,
    missing,
  );
  return 'accepted-without-output';
}

function lostFromStore({ context }: FlowCase, loss: Loss): string {
  const { story, id, place, service, missing } = loss;
  const insert = callOf(place)!;
  const read = place.end.source.deliveryBefore!(place, service, {
    ...place.origin,
    atUs: context.now(),
  });
  if (read !== undefined) {
    tellInterruption(context, story, read.origin, wentOnUs(loss, read.origin));
    const removal = callsFor(context, id, service).find(
      (one) => one.isWrite && isReadOf(insert, one),
    );
    read.tell(story);
    if (loss.failed?.hasFailed) {
      story.blame(loss.failed.tell(story));
      return 'output-not-resent';
    }
    story.blame(removal?.tell(story, id), missing);
    return 'taken-without-output';
  }
  const poll = callsIn(context).all.find(
    (one) => one.service === service && isReadOf(insert, one) && one.origin.atUs > insert.doneUs,
  );
  const fault = context
    .disturbances(insert.origin.atUs, poll?.origin.atUs ?? context.now())
    .find(({ machines }) =>
      machines.some((one) => one === insert.server || one === poll?.origin.machine),
    );
  if (fault !== undefined) story.fault(fault);
  story.blame(poll?.tell(story, id));
  return 'left-in-store';
}

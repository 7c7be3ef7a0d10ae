/** What the last service that received a lost record did with it. */

import { isSameProcess } from '../../effects/effects.ts';
import type { Item } from '../../flow/end.ts';
import { nameOfEnds } from '../../flow/ends.ts';
import { callsIn, isReadOf } from '../calls/record-calls.ts';
import { tellFault, tellInterruption } from '../interruption.ts';
import {
  destination,
  effectsIn,
  type FlowCase,
  serviceOf,
  tellItem,
  topicPlace,
  workOf,
} from '../journey/effects.ts';
import { fateOf } from '../journey/fate.ts';
import { type Copy, Journey, type Visit } from '../journey/journey.ts';
import { routesOf } from '../journey/routes.ts';
import type { Teller } from '../journey/tell.ts';
import { positionOf, seesMessages } from '../journey/visits.ts';
import type { LossCause, Release } from './causes.ts';
import { type Loss, type Proof, proofOf, tooEarly } from './loss-rules.ts';
import type { Told } from './told.ts';

function releaseOf(teller: Teller, visit: Visit): Loss['release'] {
  const { story, journey } = teller;
  const { given, id } = journey;
  const { effect } = visit.copy;
  if (visit.by === 'message') {
    const commit = given.context.messaging.commitOf(positionOf(effect)!, visit.service);
    if (commit === undefined) return undefined;
    const work = workOf(given, commit.origin);
    const isOwn = work !== undefined && visit.works.has(work);
    const step = story.note(
      commit.tell(story),
      work && !work.isWeak && !isOwn ? { isOfOther: true } : {},
    )!;
    return { kind: 'commit', step, isOwn };
  }
  if (visit.by === 'read') {
    const removal = visit.effects.find(
      ({ effect: { call } }) => call?.isWrite && effect.call && isReadOf(effect.call, call),
    );
    const step = removal ? teller.copy(removal) : teller.arrival(visit);
    return step && { kind: 'read', step, isOwn: true };
  }
  const step = effect.call?.tellResponse?.(story, id) ?? teller.copy(visit.copy);
  return step && { kind: visit.by === 'row' ? 'row' : 'response', step, isOwn: true };
}

/** `isOnRoute`: records are known to get from this copy to the destination. */
export function lostIn(
  teller: Teller,
  stop: Copy,
  visits: readonly Visit[],
  isOnRoute: boolean,
): { cause: LossCause | (string & {}); release?: Release } {
  const { story, journey } = teller;
  const { given } = journey;
  const { context } = given;
  const { messaging, processes } = context;
  const position = positionOf(stop.effect);
  const commit = position && messaging.commitOf(position, visits[0]!.service)?.origin;
  const before = visits.filter(({ origin }) => !commit || origin.atUs <= commit.atUs);
  const own = before.filter(({ origin }) => !commit || isSameProcess(origin, commit));
  const visit =
    own.findLast(({ handling }) => handling) ?? own.at(-1) ?? before.at(-1) ?? visits.at(-1)!;
  const holder = processes.of(visit.origin)!;
  const earlier = journey.visits
    .filter((one) => one.service === visit.service && one.copy.effect.place === stop.effect.place)
    .filter((one) => one !== visit && one.origin.atUs <= visit.origin.atUs)
    .map((one) => ({ visit: one, fate: fateOf(given, one) }));
  for (const one of new Set([earlier[0], earlier.at(-1)].filter((one) => one !== undefined))) {
    teller.path(one.visit.copy);
    teller.visit(one.visit, one.fate);
    tellInterruption(context, story, one.visit.origin, visit.origin.atUs);
  }
  teller.arrival(visit);
  const release = releaseOf(teller, visit);
  const fate = fateOf(given, visit, release?.step.site);
  teller.visit(visit, fate);
  const isOnward = (place: string | null): boolean =>
    routesOf(given).has(place ?? '') ||
    given.destination.some(({ name }) => topicPlace(name) === place);
  const failed = visit.effects.findLast(
    ({ effect }) => effect.isFailed && (isOnward(effect.place) || (!isOnRoute && !!effect.message)),
  );
  const isUnhandled =
    position !== undefined &&
    seesMessages(given, visit.origin, position) &&
    !visits.some(({ handling }) => handling);
  const loss: Loss = { given, teller, visit, fate, holder, earlier, release, failed, isUnhandled };
  const proof = proofOf(loss);
  // In one instant, a response follows the work unless that is the bug.
  if (release !== undefined && proof?.mark !== release.step) story.moveToEnd(release.step);
  const topics = effectsIn(given).all.flatMap(({ message, place }) =>
    message && isOnward(place) ? message.record.topic : [],
  );
  messaging.tellSettings(story, visit.service, [...new Set(topics)]);
  if (!stop.effect.item?.end.source.tellLostResponse?.(story, stop.effect.item))
    tellEnd(teller, loss, proof);
  const isAlone = processes.all.every(({ service }) => service === visit.service);
  const isHidden =
    (!isOnRoute && !isAlone) || visit.unclear.some(({ place }) => routesOf(given).has(place ?? ''));
  if (proof !== undefined && !(isHidden && release && !failed)) {
    const { mark, cause } = proof;
    if (mark === undefined || 'is' in mark) story.blame(mark);
    else
      story.blame('effect' in mark ? teller.copy(mark) : teller.fact(proof.visit ?? visit, mark));
    return { cause, ...(release && { release: release.kind }) };
  }
  const last = teller.end(visit, fate);
  if (release === undefined && visit.by === 'message') {
    story.endAt(last);
    return { cause: 'unprocessed' };
  }
  if (isHidden) return { cause: 'lost-on-the-way' };
  story.endAt(last);
  const custom = visit.by === 'row' ? stop.effect.item?.end.source.causeOfLoss : undefined;
  const cause = custom === undefined || custom === tooEarly.row ? 'dropped' : custom;
  return { cause, ...(release && { release: release.kind }) };
}

/** The end of the process, if it can have cut the work short. */
function tellEnd(
  { story, journey }: Teller,
  { given, visit, fate, holder, release }: Loss,
  proof?: Proof,
): void {
  const { context, inputs } = given;
  const { all, idsOf } = effectsIn(given);
  story.sigterm(holder, release?.step.atUs ?? visit.origin.atUs);
  const isExplained =
    fate.error !== undefined || (proof !== undefined && !proof.cause.startsWith('commit'));
  const isFinal =
    holder.sigtermUs !== null && context.processes.on(holder.machine).at(-1) === holder;
  if (fate.open.length === 0 && (isFinal || isExplained)) return;
  const input = inputs.get(journey.id)![0]!;
  const isLater = (id: string): boolean => {
    const other = inputs.get(id)![0]!;
    return other.sequence === input.sequence && other.record.offset > input.record.offset;
  };
  const sinceUs = Math.max(visit.origin.atUs, fate.last?.atUs ?? 0);
  const hasGoneOn =
    all.some(
      (one) =>
        one.place !== null &&
        !one.isFailed &&
        isSameProcess(one.origin, visit.origin) &&
        one.origin.atUs > sinceUs &&
        (idsOf(one).length === 0 ? visit.handling !== undefined : idsOf(one).some(isLater)),
    ) ||
    effectsIn(given).outputs.some(
      ({ origin, ids }) =>
        isSameProcess(origin, visit.origin) && ids.some((id) => inputs.has(id) && isLater(id)),
    );
  if (fate.open.length > 0 || !hasGoneOn) {
    story.end(holder);
    const position = positionOf(visit.copy.effect);
    if (position !== undefined && release !== undefined)
      context.messaging.tellResumed(story, position, visit.service);
  }
}

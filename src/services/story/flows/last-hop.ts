/** What the last service that received a lost record did with it. */

import { isSameProcess } from '../../effects/effects.ts';
import { isReadOf } from '../calls/record-calls.ts';
import { tellInterruption } from '../interruption.ts';
import { effectsIn, topicPlace, workOf } from '../journey/effects.ts';
import { type Fact, fateOf } from '../journey/fate.ts';
import type { Copy, Visit } from '../journey/journey.ts';
import { routesOf } from '../journey/routes.ts';
import type { Teller } from '../journey/tell.ts';
import { positionOf, seesMessages } from '../journey/visits.ts';
import type { StoryStep } from '../steps.ts';
import type { LossCause, Release } from './causes.ts';
import { type Loss, type Mark, type Proof, proofOf, tooEarly } from './loss-rules.ts';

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
  teller.arrival(visit);
  const release = releaseOf(teller, visit);
  const fate = fateOf(given, visit, release?.step.site);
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
  const isAlone = processes.all.every(({ service }) => service === visit.service);
  const isHidden =
    (!isOnRoute && !isAlone) || visit.unclear.some(({ place }) => routesOf(given).has(place ?? ''));
  const proof = isHidden && release && !failed ? undefined : proofOf(loss);
  const mark = proof ? proof.mark : endOf(loss);
  const fact = mark && 'order' in mark ? mark : undefined;
  const marked = proof?.visit ?? visit;
  for (const one of earlier.filter(
    (one, at) => at === 0 || one === earlier.at(-1) || one.visit === marked,
  )) {
    teller.path(one.visit.copy);
    teller.visit(one.visit, one.fate, one.visit === marked ? fact : undefined);
    tellInterruption(context, story, one.visit.origin, visit.origin.atUs);
  }
  // The caller of a request goes on with its response, and may have to retry.
  const caller = visit.by === 'request' ? stop.parent : null;
  const rest = caller && fateOf(given, caller);
  if (rest) teller.visit(caller, rest, rest.last && { ...rest.last, order: Infinity });
  teller.visit(visit, fate, visit === marked ? fact : undefined);
  // In one instant, a response follows the work unless that is the bug.
  if (release !== undefined && proof?.mark !== release.step) story.moveToEnd(release.step);
  const topics = effectsIn(given).all.flatMap(({ message, place }) =>
    message && isOnward(place) ? message.record.topic : [],
  );
  messaging.tellSettings(story, visit.service, [...new Set(topics)]);
  if (!stop.effect.item?.end.source.tellLostResponse?.(story, stop.effect.item))
    tellEnd(teller, loss, proof);
  const step = fact
    ? teller.fact(marked, fact)
    : mark && 'effect' in mark
      ? teller.copy(mark)
      : (mark as StoryStep | undefined);
  const released = release && { release: release.kind };
  if (proof !== undefined) {
    story.blame(step);
    return { cause: proof.cause, ...released };
  }
  const isUncommitted = release === undefined && visit.by === 'message';
  if (isHidden && !isUncommitted) return { cause: 'lost-on-the-way' };
  story.endAt(step);
  if (isUncommitted) return { cause: 'unprocessed' };
  const custom = visit.by === 'row' ? stop.effect.item?.end.source.causeOfLoss : undefined;
  return {
    cause: custom === undefined || custom === tooEarly.row ? 'dropped' : custom,
    ...released,
  };
}

/** The last line of the handling, or the step that is on that line. */
function endOf({ fate: { facts, last }, release }: Loss): Mark | undefined {
  const isThere = ({ site }: Pick<Fact, 'site'> | StoryStep): boolean =>
    site?.line === last?.site?.line && site?.file === last?.site?.file;
  if (last === undefined) return undefined;
  if (release?.isOwn && isThere(release.step)) return release.step;
  // The `return` under a condition is one step with that condition.
  const branch = facts.findLast(({ did, order }) => did === 'branch' && order === last.order + 1);
  return branch ?? { ...last, order: Infinity };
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

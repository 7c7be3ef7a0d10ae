/** Explains a lost record from what the last service to receive it did with it. */

import type { Ending } from '../context/messaging.ts';
import { positionOf, seesMessages } from '../journey/arrivals.ts';
import type { StoryBuilder } from '../journey/builder.ts';
import { isReadOf } from '../journey/calls.ts';
import { effectsIn, topicPlace, workOf } from '../journey/effects.ts';
import { tellInterruption } from '../journey/interruption.ts';
import type { Attempt, Hop } from '../journey/journey.ts';
import { type Fact, outcomeOf } from '../journey/outcome.ts';
import { routesOf } from '../journey/routes.ts';
import { isSameProcess } from '../observed/effects.ts';
import type { StoryStep } from '../story/steps.ts';
import { followsFailure, type LossCause, type Release } from './causes.ts';
import { type Loss, type Mark, type Proof, proofOf, tooEarly } from './loss-rules.ts';
import {
  hasGoneOn,
  isReleasedByProcess,
  possibleRetryOf,
  proofForProcess,
  tellUnmatched,
} from './process-rules.ts';
import { endsMemory, type LastState } from './state.ts';
import {
  tellKeptFileWrite,
  tellLostFileWrite,
  uncommittedWriteOf,
  writtenState,
} from './written.ts';

function releaseOf(builder: StoryBuilder, attempt: Attempt): Loss['release'] {
  const { story, journey } = builder;
  const { given, id } = journey;
  const { effect } = attempt.hop;
  if (attempt.by === 'message') {
    const commit = given.context.messaging.commitOf(positionOf(effect)!, attempt.service);
    if (commit === undefined) return undefined;
    const work = workOf(given, commit.origin);
    const isOwn = work !== undefined && attempt.works.has(work);
    const step = story.note(
      commit.tell(story),
      work && !work.isWeak && !isOwn ? { isOfOther: true } : {},
    )!;
    // Instrumentation records the source line of each request that the service's code makes. So a
    // commit without a line was made by the client library.
    if (attempt.handling && step.did === 'commit' && !commit.origin.site)
      story.note(step, { isOfLibrary: true, by: 'library' });
    return { kind: 'commit', step, isOwn };
  }
  if (attempt.by === 'read') {
    const removal = attempt.effects.find(
      ({ effect: { call } }) => call?.isWrite && effect.call && isReadOf(effect.call, call),
    );
    // Decide whether the read itself removed the record. Redis's XREADGROUP does not: the entry
    // stays pending until it is acknowledged.
    const { isWrite = true, operation = '' } = attempt.read ?? {};
    const removes = isWrite && !operation.startsWith('XREADGROUP');
    const step = removal ? builder.hop(removal) : builder.arrival(attempt);
    return step && { kind: 'read', step, isOwn: !!removal || removes };
  }
  const step = effect.call?.tellResponse?.(story, id) ?? builder.hop(attempt.hop);
  return step && { kind: attempt.by === 'row' ? 'row' : 'response', step, isOwn: true };
}

/**
 * Finds out why a service lost a record that it had received, and adds the evidence to the story.
 * `stop` is the record's last copy, and `attempts` are its deliveries to the service. `isOnRoute`:
 * other records did reach the destination from the topic, store or service that had this copy.
 */
export function lostIn(
  builder: StoryBuilder,
  stop: Hop,
  attempts: readonly Attempt[],
  isOnRoute: boolean,
): { cause: LossCause | (string & {}); release?: Release | Ending } & LastState {
  const { story, journey } = builder;
  const { given } = journey;
  const { context } = given;
  const { messaging, processes } = context;
  const position = positionOf(stop.effect);
  const { origin: commit, ending } =
    (position && messaging.commitOf(position, attempts[0]!.service)) ?? {};
  const before = attempts.filter(({ origin }) => !commit || origin.atUs <= commit.atUs);
  const own = before.filter(({ origin }) => !commit || isSameProcess(origin, commit));
  const attempt =
    own.findLast(({ handling }) => handling) ?? own.at(-1) ?? before.at(-1) ?? attempts.at(-1)!;
  const holder = processes.of(attempt.origin)!;
  const earlier = journey.attempts
    .filter((one) => one.service === attempt.service && one.hop.effect.place === stop.effect.place)
    .filter((one) => one !== attempt && one.origin.atUs <= attempt.origin.atUs)
    .map((one) => ({ attempt: one, outcome: outcomeOf(given, one) }));
  builder.arrival(attempt);
  const release = releaseOf(builder, attempt);
  const outcome = outcomeOf(given, attempt, release?.step.site);
  const isOnward = (place: string | null): boolean =>
    routesOf(given).has(place ?? '') ||
    given.destination.some(({ name }) => topicPlace(name) === place);
  const failed = attempt.effects.findLast(
    ({ effect }) => effect.isFailed && (isOnward(effect.place) || (!isOnRoute && !!effect.message)),
  );
  const isUnhandled =
    position !== undefined &&
    !attempts.some(({ handling }) => handling) &&
    seesMessages(given, attempt.origin, position);
  const loss: Loss = {
    given,
    builder,
    attempt,
    outcome,
    holder,
    earlier,
    release,
    failed,
    possibleRetry: release && possibleRetryOf(given, attempt, release.step.atUs),
    isUnhandled,
  };
  const isAlone = processes.all.every(({ service }) => service === attempt.service);
  const isHidden =
    (!isOnRoute && !isAlone) ||
    attempt.unclear.some(({ place }) => routesOf(given).has(place ?? ''));
  const isArchived = ending === 'rejected' || ending === 'delivery-limit';
  const written = isArchived ? undefined : writtenState(loss);
  const found: Proof | undefined = isArchived
    ? { cause: ending, endedBy: 'archive', mark: outcome.error ?? release?.step }
    : isHidden && release && !failed
      ? undefined
      : (written ?? proofOf(loss) ?? proofForProcess(loss));
  // Drop the cause "taken from a table or queue too early" if the read left the record there.
  const proof = found?.cause === tooEarly.read && !release!.isOwn ? undefined : found;
  // If the client library committed too early, show the consumer settings that control it.
  const client = release?.kind === 'commit' && !release.isOwn && proof?.cause.startsWith('commit');
  if (client) story.clients(holder, 'consumer');
  if (proof && /acks|client|kafkajs|output-lost/.test(proof.cause))
    story.clients(holder, 'producer');
  const mark = proof ? proof.mark : endOf(loss);
  const fact = mark && 'order' in mark ? mark : undefined;
  const marked = proof?.attempt ?? attempt;
  for (const one of earlier.filter(
    (one, at) => at === 0 || one === earlier.at(-1) || one.attempt === marked,
  )) {
    builder.path(one.attempt.hop);
    builder.attempt(one.attempt, one.outcome, one.attempt === marked ? fact : undefined);
    tellInterruption(context, story, one.attempt.origin, attempt.origin.atUs);
  }
  // If the record came in a request, also show what the calling service did. It continues after the
  // response, and may have to retry.
  const caller = attempt.by === 'request' ? stop.parent : null;
  const rest = caller && outcomeOf(given, caller);
  if (rest) builder.attempt(caller, rest, rest.last && { ...rest.last, order: Infinity });
  builder.attempt(attempt, outcome, attempt === marked ? fact : undefined);
  // At equal timestamps, show the acknowledgement after the work, unless it is the blamed step.
  if (release !== undefined && proof?.mark !== release.step) story.moveToEnd(release.step);
  const topics = effectsIn(given).all.flatMap(({ message, place }) =>
    message && isOnward(place) ? message.record.topic : [],
  );
  messaging.tellSettings(story, attempt.service, [...new Set(topics)]);
  if (!stop.effect.item?.end.source.tellLostResponse?.(story, stop.effect.item))
    tellEnd(builder, loss, proof);
  const step = fact
    ? builder.fact(marked, fact)
    : mark && 'effect' in mark
      ? builder.hop(mark)
      : (mark as StoryStep | undefined);
  const released = release && { release: ending ?? release.kind };
  const isOpen = proof === undefined || proof.isUntested === true;
  const isUnsynced = isOpen && release !== undefined && tellLostFileWrite(loss);
  const known = written?.state ?? (isArchived ? 'stored' : isUnsynced ? 'unsynced' : undefined);
  // If no cause is confirmed, check whether a real process wrote the record to a file that still
  // has it. That file may be a spool, the output or only a log, so no cause is claimed then.
  const isInFile = isOpen && known === undefined && holder.log !== null && tellKeptFileWrite(loss);
  const write = uncommittedWriteOf(loss);
  // If the record's database write was rolled back before the process ended, then the end of the
  // process can only have destroyed a copy in memory, not the uncommitted write.
  const isAfterRollback = (write?.rolledBackUs ?? Infinity) < (holder.end?.atUs ?? Infinity);
  const isCopyLost = isAfterRollback && !isOpen && endsMemory(proof.endedBy);
  const held = write && !isCopyLost ? 'uncommitted' : 'in-memory';
  const state: LastState = isInFile ? {} : { state: known ?? held };
  const needsControl = (isOpen && !isHidden && !isInFile) || followsFailure(proof?.cause);
  if (needsControl && isReleasedByProcess(loss) && release!.step.machine === holder.machine)
    story.note(release!.step, {
      releasedBy: holder.incarnation,
      ...(isAfterRollback && { isAfterRollback }),
    });
  // Report the cause only if the record was not written to a file. With an unsynced file, only a
  // rerun with other faults can tell whether the file or an early acknowledgement lost the record.
  if (proof !== undefined && !isUnsynced && !isInFile) {
    const { cause, endedBy, isUntested } = proof;
    story.blame(step);
    return {
      cause,
      ...released,
      ...state,
      ...(endedBy && { endedBy }),
      ...(isUntested && { isUntested }),
    };
  }
  tellUnmatched(loss);
  const isUncommitted = release === undefined && attempt.by === 'message';
  if (isHidden && !isUncommitted) return { cause: 'lost-on-the-way' };
  story.endAt(proof ? undefined : step);
  if (isUncommitted) return { cause: 'unprocessed', ...state };
  const custom = attempt.by === 'row' ? stop.effect.item?.end.source.causeOfLoss : undefined;
  if (custom !== undefined && custom !== tooEarly.row) return { cause: custom, ...released };
  return { cause: 'dropped', ...released, ...state };
}

/**
 * Returns the step to highlight when the cause of a loss is unknown: the last line that the handler
 * ran, or the acknowledgement or early exit on that line.
 */
function endOf({ outcome: { facts, last }, release }: Loss): Mark | undefined {
  const isThere = ({ site }: Pick<Fact, 'site'> | StoryStep): boolean =>
    site?.line === last?.site?.line && site?.file === last?.site?.file;
  if (last === undefined) return undefined;
  if (release?.isOwn && isThere(release.step)) return release.step;
  // If the last statement was the condition of an early `return`, `continue` or `break`, highlight
  // that early exit, so that the two appear as one step.
  const branch = facts.findLast(({ did, order }) => did === 'branch' && order === last.order + 1);
  return branch ?? { ...last, order: Infinity };
}

/** Adds the process's exit or crash to the story, if it may have interrupted work on the record. */
function tellEnd({ story }: StoryBuilder, loss: Loss, proof?: Proof): void {
  const { attempt, outcome, holder, release } = loss;
  const { context } = loss.given;
  story.sigterm(holder, release?.step.atUs ?? attempt.origin.atUs);
  const isFinal =
    holder.sigtermUs !== null && context.processes.on(holder.machine).at(-1) === holder;
  const isUnknown =
    attempt.handling === undefined &&
    (/^commit/.test(proof?.cause ?? 'commit') ||
      (holder.log !== null && /failed$/.test(proof!.cause)));
  const wasOpen = outcome.open.length > 0 || proof?.cause === 'ended-before-output';
  if (proof?.cause === 'delivery-limit')
    tellInterruption(context, story, attempt.origin, release!.step.atUs);
  // Show the process's exit if work on the record was unfinished, or may have been. If the handler
  // was not instrumented, only the output of a later record shows that the process kept working.
  if (wasOpen || (isUnknown && !isFinal && !hasGoneOn(loss))) {
    story.end(holder);
    const position = positionOf(attempt.hop.effect);
    if (position !== undefined && release !== undefined)
      context.messaging.tellResumed(story, position, attempt.service);
  }
}

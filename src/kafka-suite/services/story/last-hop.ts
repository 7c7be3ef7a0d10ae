/**
 * The story of an input that has no output: who was delivered it, what committed its offset, and
 * why nobody processed it again.
 */

import { isSameProcess } from '../../../services/effects/effects.ts';
import type { Item } from '../../../services/flow/end.ts';
import type { Loss } from '../../../services/messaging.ts';
import {
  callsFor,
  failureBetween,
  mayHaveQueued,
  suspectCalls,
} from '../../../services/story/calls/record-calls.ts';
import {
  faultOnSends,
  interruptedWithinUs,
  tellInterruption,
} from '../../../services/story/interruption.ts';
import { causeOfLostWrite, writersOf } from '../../../services/story/path.ts';
import type { StoryStep } from '../../../services/story/steps.ts';
import type { DeliveryEvent, ProduceEvent } from '../../history/observed.ts';
import type { KafkaProcess } from '../observe/process-state.ts';
import { commitHabit } from './commit-habit.ts';
import { RecordTrail, tellCommit } from './record-trail.ts';
import type { KafkaCase } from './relays.ts';

export function explainLoss(given: KafkaCase, loss: Loss): string {
  const { context } = given;
  const { story, place, service, failed } = loss;
  const send = failed?.tell(story);
  const trail = new RecordTrail(context, service, place.sequence, place.record.offset);
  const { deliveries, commit } = trail;
  const delivery = commit ? trail.deliveryBefore(commit) : deliveries.at(-1);
  const received = trail.tellDelivery(story, delivery);
  const committed = commit && tellCommit(story, commit);
  if (failed !== undefined && failed.fate !== 'not-stored') {
    const [sent, { fate }] = [failed.origin as ProduceEvent, failed];
    const broker = `b${sent.broker}`;
    const faults = context.disturbances(sent.atUs, sent.atUs + interruptedWithinUs);
    const fault = faults.find(({ machines }) => machines.includes(broker));
    if (fate === 'lost' && fault !== undefined) story.fault(fault, broker);
    story.blame(send);
    return fate === 'lost' ? causeOfLostWrite(failed) : `output-${fate}`;
  }
  if (delivery === undefined) {
    const late = context
      .disturbances(0, context.now())
      .find(
        ({ kind, machines }) => kind === 'late-start' && machines[0] === trail.resumed?.machine,
      );
    const isEarlier = (one: KafkaProcess): boolean =>
      one.service === service && one.startedUs < place.origin.atUs;
    if (late && !context.observer.processes.all.some(isEarlier)) story.fault(late);
    story.blame(committed, trail.tellResumed(story));
    return trail.resumed === undefined && commit === undefined ? 'unread' : 'skipped';
  }
  return whyDropped(given, loss, trail, delivery, { received, committed, send });
}

/** The steps that are already in the story. `send` is one that failed. */
type Steps = Record<'received' | 'committed' | 'send', StoryStep | undefined>;

/**
 * Tells why a record that the service was delivered has no output, and returns the cause. The cause
 * is part of the failure's signature, so it must not depend on call sites.
 */
function whyDropped(
  given: KafkaCase,
  loss: Loss,
  trail: RecordTrail,
  delivery: DeliveryEvent,
  { received, committed, send }: Steps,
): string {
  const { context } = given;
  const { deliveries, commit } = trail;
  const holder = trail.processOf(delivery)!;
  const { story, id, missing, place: lost } = loss;
  const handlings = loss.handlings();
  const untilUs = commit?.atUs ?? context.now();
  // One delivery has many records. The handling of this one lies between those of its neighbours.
  const [fromUs = delivery.atUs, toUs = untilUs] = [-1, 1].map(
    (step) =>
      handlings.find(
        ({ record, next: { origin } }) =>
          record.sequence === lost.sequence &&
          record.record.offset === lost.record.offset + step &&
          origin.atUs > delivery.atUs &&
          origin.atUs < untilUs,
      )?.next.origin.atUs,
  );
  const thrown = story.thrown(holder, fromUs, toUs);
  const { claim, failed } = suspectCalls(callsFor(context, id, holder.service));
  const call = (failed ?? failureBetween(given, { ...delivery, atUs: fromUs }, toUs))?.tell(
    story,
    id,
  );
  if (commit === undefined) {
    story.blame(thrown, send, call, received);
    return 'unprocessed';
  }
  story.sigterm(holder, commit.atUs);
  // Without the times of other outputs the cause stays unknown, but this fact is of use.
  const endsAtOnce = holder.end !== null && holder.end.atUs - commit.atUs < 1_000_000;
  if (endsAtOnce && handlings.length === 0 && holder.log !== null) story.end(holder);
  const habit = commitHabit(given, holder.service, handlings);
  if (habit !== null) {
    // What happens after the process has gone on to later records cannot have lost this one.
    const later = handlings.find(
      ({ record, next }) =>
        record.sequence === lost.sequence &&
        record.record.offset > lost.record.offset &&
        isSameProcess(next.origin, commit),
    );
    const wentOnUs = Math.max(
      later?.next.origin.atUs ?? Infinity,
      commit.atUs + 2 * habit.exposedUs,
    );
    const exposedUs = Math.min(wentOnUs, commit.atUs + interruptedWithinUs);
    if (tellInterruption(context, story, commit, exposedUs) ?? send) {
      trail.tellResumed(story);
      if (
        habit.cause === 'commit-before-output' &&
        mayHaveQueued(context, id, delivery, commit.atUs)
      )
        return 'lost-on-the-way';
      if (habit.cause === 'commit-before-output') story.blame(committed);
      else story.blame(send, missing, committed);
      return habit.cause;
    }
  }
  const [first] = deliveries;
  // A send that never reached a broker leaves no event, but the fault that blocked it does.
  const fault = faultOnSends(context, { ...delivery, atUs: fromUs }, toUs);
  const isSkipped = first !== delivery && claim !== undefined;
  if (!isSkipped && (send ?? failed ?? fault)) {
    if (fault !== undefined) story.fault(fault);
    story.blame(thrown, send, call, missing, committed);
    return failed && !send ? 'call-failed' : 'send-failed';
  }
  if (first !== delivery) {
    trail.tellDelivery(story, first);
    const interrupted = trail.processOf(first!)!;
    story.thrown(interrupted, claim?.origin.atUs ?? first!.atUs, delivery.atUs);
    const hasEnded = !isSameProcess(first!, delivery) && interrupted.end !== null;
    const waited = hasEnded ? story.unfinished(interrupted, first!.atUs) : undefined;
    tellInterruption(context, story, first!, delivery.atUs);
    story.blame(claim?.tell(story, id), thrown, missing, waited, committed);
    return 'skipped-on-redelivery';
  }
  const last = claim ?? callsFor(context, id, holder.service).at(-1);
  story.blame(thrown, call, last?.tell(story, id), missing, committed);
  return 'dropped';
}

/** Of the services that read the partition: one that writes to the destination, or at all. */
export function readerOf(given: KafkaCase, place: Item): string {
  const { all } = given.context.observer.processes;
  const writers = writersOf(given);
  const readers = all.filter(({ positions }) => positions.has(place.sequence));
  const found =
    readers.find(({ service }) => writers.has(service)) ??
    readers.find(({ workedUs }) => workedUs >= 0) ??
    readers[0];
  return found?.service ?? [...writers][0] ?? all[0]?.service ?? 'no service';
}

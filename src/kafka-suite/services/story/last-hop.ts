/**
 * The story of an input that has no output: who was delivered it, what committed its offset, and
 * why nobody processed it again. In a chain of services it starts at the last topic that the record
 * reached.
 */

import { isSameProcess } from '../../../services/effects/effects.ts';
import type { Item } from '../../../services/flow/end.ts';
import type { Hop } from '../../../services/messaging.ts';
import {
  faultOnSends,
  interruptedWithinUs,
  tellInterruption,
} from '../../../services/story/interruption.ts';
import { pathOf, tellItem, writersOf } from '../../../services/story/path.ts';
import type { StoryStep } from '../../../services/story/steps.ts';
import type { Story } from '../../../services/story/story.ts';
import type { DeliveryEvent, ProduceEvent } from '../../history/observed.ts';
import type { Handling } from './commit-habit.ts';
import { commitHabit, handlingsOf } from './commit-habit.ts';
import { RecordTrail, tellCommit } from './record-trail.ts';
import type { KafkaCase } from './relays.ts';
import { relaysOf } from './relays.ts';

export function lastHop(given: KafkaCase, story: Story, input: Item, id: string): Hop | undefined {
  const { context } = given;
  const place = relaysOf(given, input, id).at(-1) ?? input;
  if (place.end.kind !== 'topic') return undefined;
  for (const hop of pathOf(given, input, place, id)) tellItem(story, hop, id);
  const service = suspect(given, place);
  const explain: Hop['explain'] = (missing, failed, send) => {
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
      return `output-${fate}`;
    }
    if (delivery === undefined) {
      story.blame(committed, trail.tellResumed(story));
      return trail.resumed === undefined && commit === undefined ? 'unread' : 'skipped';
    }
    const steps = { received, committed, send, missing };
    const handlings = handlingsOf(given, service, input.end, place.end);
    return whyDropped(given, story, trail, delivery, steps, place, handlings);
  };
  return { service, explain };
}

/** The steps that are already in the story. `send` is one that failed. */
type Steps = Record<'received' | 'committed' | 'send' | 'missing', StoryStep | undefined>;

/**
 * Tells why a record that the service was delivered has no output, and returns the cause. The cause
 * is part of the failure's signature, so it must not depend on call sites.
 */
function whyDropped(
  given: KafkaCase,
  story: Story,
  trail: RecordTrail,
  delivery: DeliveryEvent,
  { received, committed, send, missing }: Steps,
  lost: Item,
  handlings: readonly Handling[],
): string {
  const { context } = given;
  const { deliveries, commit } = trail;
  const holder = trail.processOf(delivery)!;
  const thrown = story.thrown(holder, delivery.atUs, commit?.atUs ?? context.now());
  if (commit === undefined) {
    story.blame(thrown, send, received);
    return 'unprocessed';
  }
  story.sigterm(holder, commit.atUs);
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
    const untilUs = Math.min(wentOnUs, commit.atUs + interruptedWithinUs);
    if (tellInterruption(context, story, commit, untilUs) ?? send) {
      trail.tellResumed(story);
      if (habit.cause === 'commit-before-output') story.blame(committed);
      else story.blame(send, missing, committed);
      return habit.cause;
    }
  }
  const [first] = deliveries;
  // A send that never reached a broker leaves no event, but the fault that blocked it does.
  const fault = faultOnSends(context, delivery, commit.atUs);
  if (send !== undefined || fault !== undefined) {
    if (fault !== undefined) story.fault(fault);
    story.blame(thrown, send, missing, committed);
    return 'send-failed';
  }
  if (first !== delivery) {
    trail.tellDelivery(story, first);
    const interrupted = trail.processOf(first!)!;
    const hasEnded = !isSameProcess(first!, delivery) && interrupted.end !== null;
    const waited = hasEnded ? story.unfinished(interrupted, first!.atUs) : undefined;
    tellInterruption(context, story, first!, delivery.atUs);
    story.blame(thrown, missing, waited, committed);
    return 'skipped-on-redelivery';
  }
  story.blame(thrown, missing, committed);
  return 'dropped';
}

/** Of the services that read the partition: one that writes to the destination, or at all. */
function suspect(given: KafkaCase, place: Item): string {
  const { all } = given.context.observer.processes;
  const writers = writersOf(given);
  const readers = all.filter(({ positions }) => positions.has(place.sequence));
  const found =
    readers.find(({ service }) => writers.has(service)) ??
    readers.find(({ workedUs }) => workedUs >= 0) ??
    readers[0];
  return found?.service ?? [...writers][0] ?? all[0]?.service ?? 'no service';
}

/**
 * The story of an input that has no output: who was delivered it, what committed its offset, and
 * why nobody processed it again. In a chain of services it starts at the last topic that the record
 * reached.
 */

import { prefixLength } from '../../../base/collections.ts';
import type { Offset } from '../../../base/ids.ts';
import { isSameProcess } from '../../../services/effects/effects.ts';
import type { Item, Matching } from '../../../services/flow/end.ts';
import type { Hop } from '../../../services/messaging.ts';
import { writersOf } from '../../../services/story/flow-stories.ts';
import {
  faultOnSends,
  interruptedWithinUs,
  tellInterruption,
} from '../../../services/story/interruption.ts';
import type { StoryStep } from '../../../services/story/steps.ts';
import type { Story } from '../../../services/story/story.ts';
import type { CommitEvent, DeliveryEvent, ProduceEvent } from '../../history/observed.ts';
import type { KafkaContext } from '../context.ts';
import { indexOfId, writeOf } from '../topic-end.ts';
import { isStored, RecordTrail, tellCommit, tellProduce } from './record-trail.ts';

interface Place {
  readonly write: ProduceEvent;
  readonly offset: Offset;
}

type KafkaCase = Matching & { readonly context: KafkaContext };

export function lastHop(given: KafkaCase, story: Story, input: Item, id: string): Hop | undefined {
  const { context } = given;
  const relayed = relaysOf(given, input, id).at(-1);
  if (relayed !== undefined) tellProduce(story, relayed.write, id, relayed.offset, 'committed');
  const write = writeOf(input);
  const place = relayed ?? (write && { write, offset: input.record.offset });
  if (place === undefined) return undefined;
  const service = suspect(given, place);
  const explain: Hop['explain'] = (missing, failed, send) => {
    const trail = new RecordTrail(context, service, place.write.partition, place.offset);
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
    return whyDropped(given, story, trail, delivery, steps);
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
): string {
  const { context } = given;
  const { deliveries, commit } = trail;
  const holder = trail.processOf(delivery)!;
  const thrown = story.thrown(holder, delivery.atUs, commit?.atUs ?? context.now());
  if (commit === undefined) {
    story.blame(thrown, send, received);
    return 'unprocessed';
  }
  const habit = commitHabit(given, holder.service);
  if (habit !== null) {
    tellInterruption(context, story, commit, commit.atUs + interruptedWithinUs);
    trail.tellResumed(story);
    if (habit === 'commit-before-output') story.blame(committed);
    else story.blame(send, missing, committed);
    return habit;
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

/** The committed copies of the record that services wrote to topics between the flow's ends. */
export function relaysOf({ context, ends }: KafkaCase, input: Item, id: string): Place[] {
  const { history, observer } = context;
  const own = new Set(
    [...ends.from, ...ends.to.flat(), ...ends.deadLetter].map(({ name }) => name),
  );
  const read = new Set(observer.processes.all.flatMap(({ positions }) => [...positions.keys()]));
  // The `id` of a request may not fit a record. A short number could be any other field.
  const token = input.sentUs !== undefined && !/^\d{1,4}$/.test(id) ? JSON.stringify(id) : null;
  return history.observed.of('produce').flatMap((write) => {
    if (own.has(write.topic) || !read.has(write.partition) || !observer.processes.of(write))
      return [];
    let index = indexOfId(write, input.end.id, id);
    if (index < 0 && token !== null)
      index = write.records.findIndex(({ value }) => value === id || value?.includes(token));
    const isCommitted = index >= 0 && context.logs()(write.partition).fateOf(write) === 'committed';
    return isCommitted ? [{ write, offset: write.offset + index }] : [];
  });
}

/** Of the services that read the partition: one that writes to the destination, or at all. */
function suspect(given: KafkaCase, place: Place): string {
  const { all } = given.context.observer.processes;
  const writers = writersOf(given);
  const readers = all.filter(({ positions }) => positions.has(place.write.partition));
  const found =
    readers.find(({ service }) => writers.has(service)) ??
    readers.find(({ workedUs }) => workedUs >= 0) ??
    readers[0];
  return found?.service ?? [...writers][0] ?? all[0]?.service ?? 'no service';
}

/** A correct consumer does it for next to no record, and one with this bug for most. */
const leastShare = 0.2;

/** Whether the service usually commits before its output is safe, judged by the other records. */
function commitHabit(given: KafkaCase, service: string): string | null {
  const { history, observer } = given.context;
  const commits = new Map<string, CommitEvent[]>();
  for (const commit of history.observed.of('commit')) {
    if (!isStored(commit) || observer.processes.of(commit)?.service !== service) continue;
    const rising = commits.get(commit.partition) ?? [];
    if (commit.offset > (rising.at(-1)?.offset ?? -1)) rising.push(commit);
    commits.set(commit.partition, rising);
  }
  let [all, before, during] = [0, 0, 0];
  for (const [id, [input]] of given.inputs) {
    const output = given.outputs.get(id)?.[0];
    const commit = firstAbove(commits.get(input!.sequence) ?? [], input!.record.offset);
    if (output === undefined || commit === undefined || commit.transactionalId !== null) continue;
    all++;
    if (commit.respondedUs <= output.origin.atUs) before++;
    else if (commit.atUs < (writeOf(output)?.respondedUs ?? output.origin.atUs)) during++;
  }
  if (all === 0 || before + during < leastShare * all) return null;
  return before > during ? 'commit-before-output' : 'commit-before-ack';
}

function firstAbove(rising: readonly CommitEvent[], offset: Offset): CommitEvent | undefined {
  return rising[prefixLength(rising, (commit) => commit.offset <= offset)];
}

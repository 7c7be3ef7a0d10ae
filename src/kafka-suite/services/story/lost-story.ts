/**
 * The story of an input that has no output: who was delivered it, what committed its offset, and
 * why nobody processed it again. In a chain of services it starts at the last topic that the record
 * reached.
 */

import type { Offset } from '../../../base/ids.ts';
import type {
  CommitEvent,
  DeliveryEvent,
  ProduceEvent,
  RequestEvent,
} from '../../history/observed.ts';
import type { ServiceStep } from '../../history/steps.ts';
import type { FlowCase } from '../flow/check.ts';
import { nameOfEnds } from '../flow/ends.ts';
import { type Item, indexOfId } from '../flow/items.ts';
import { isOptional, isRequest } from '../flow/requests.ts';
import { failedSends, serviceOf, type Told, tellItem, tellSend } from './flow-stories.ts';
import { isSameProcess, isStored, RecordTrail } from './record-trail.ts';
import { isSql, tellLostResponse, tellTransaction, tellWriteOf } from './sql-steps.ts';
import { Story } from './story.ts';

interface Place {
  readonly write: ProduceEvent;
  readonly offset: Offset;
}

/** Each story reads the whole history, so only this many are made. */
const mostSampled = 16;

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
  const input = given.inputs.get(id)!.find((one) => !isOptional(one))!;
  const story = new Story(context);
  const first = tellItem(story, input, id);
  const removed = removedRowStory(given, story, id);
  if (removed !== undefined) return removed;
  const relayed = relaysOf(given, input, id).at(-1);
  if (relayed !== undefined) tellSend(given, story, relayed.write, id);
  const place = relayed ?? input.logged;
  const service = suspect(given, place, input);
  const written = [...given.outputs.values()].map(([first]) => first!);
  const usual = written.findLast((one) => serviceOf(given, one) === service)?.origin;
  const machine = usual?.machine ?? context.observer.processes.all[0]?.machine ?? service;
  const to = nameOfEnds(given.destination);
  const sent = failedSends(given, id).at(-1);
  const end = { machine, atUs: context.now(), site: sent === undefined ? usual?.site : null };
  const missing = story.add(end, { did: 'no-output', record: id, to });
  const send = sent && tellSend(given, story, sent, id);
  const fate = sent && given.logs(sent.partition).fateOf(sent);
  const told = (cause: string): Told => ({ story, service, cause });
  if (place === null && isRequest(input.origin) && fate !== 'lost')
    return requestStory(given, story, input, [first, missing]);
  if (place === null) {
    const trail = new RecordTrail(context, service, '', -1);
    if (sent !== undefined)
      trail.tellInterruption(story, sent, Math.max(sent.atUs, sent.respondedUs));
    else if (!tellLostResponse(context, story, input.origin))
      trail.tellInterruption(story, input.origin, input.origin.atUs + interruptedWithinUs);
    const isRow = input.end.kind === 'sql';
    story.blame(send, missing, isRow ? first : undefined);
    return told(fate === 'lost' ? 'output-lost' : isRow ? 'row-without-output' : 'unobserved');
  }
  tellWriteOf(context, story, service, id);
  const trail = new RecordTrail(context, service, place.write.partition, place.offset);
  const { deliveries, commit } = trail;
  const delivery = commit ? trail.deliveryBefore(commit) : deliveries.at(-1);
  const received = trail.tellDelivery(story, delivery);
  const committed = commit && story.commit(commit);
  if (sent !== undefined && fate !== 'not-stored') {
    const broker = `b${sent.broker}`;
    const faults = context.disturbances(sent.atUs, sent.atUs + interruptedWithinUs);
    const fault = faults.find(({ machines }) => machines.includes(broker));
    if (fate === 'lost' && fault !== undefined) story.fault(fault, broker);
    story.blame(send);
    return told(`output-${fate}`);
  }
  if (delivery === undefined) {
    story.blame(committed, trail.tellResumed(story));
    return told(trail.resumed === undefined && commit === undefined ? 'unread' : 'skipped');
  }
  const steps = { received, committed, send, missing };
  return told(whyDropped(given, story, trail, delivery, steps));
}

/** An accepted request whose id is in no topic that a service reads. */
function requestStory(given: FlowCase, story: Story, input: Item, suspects: ServiceStep[]): Told {
  const { context } = given;
  const service = serviceOf(given, input);
  // Its absence says where it was lost only if an id that arrived can be followed all the way.
  const [id, [output] = []] = [...given.outputs].find(([one]) => given.inputs.has(one)) ?? [];
  const isDirect = output !== undefined && serviceOf(given, output) === service;
  const relays = id === undefined ? [] : relaysOf(given, input, id);
  const isRelayed = relays.some(
    ({ write }) => context.observer.processes.of(write)!.service === service,
  );
  if (!isDirect && !isRelayed) return { story, service, cause: 'lost-on-the-way' };
  const { sentUs, atUs } = input.origin as RequestEvent;
  const sent = { ...input.origin, atUs: sentUs };
  const trail = new RecordTrail(context, service, '', -1);
  const fault = trail.faultOnSends(sent, atUs);
  if (fault !== undefined) story.fault(fault);
  const holder = trail.processOf(sent)!;
  if ((holder.end?.atUs ?? Infinity) <= atUs + interruptedWithinUs) story.end(holder);
  story.blame(...suspects);
  return { story, service, cause: 'accepted-without-output' };
}

/** The output was a row, and the database no longer has it. */
function removedRowStory(given: FlowCase, story: Story, id: string): Told | undefined {
  const { context, removedRows, destination } = given;
  const found = removedRows.findLast(
    ({ item }) => destination.includes(item.end) && item.ids.includes(id),
  );
  if (found === undefined) return undefined;
  const { item, change } = found;
  const service = serviceOf(given, item);
  const committed = tellItem(story, item, id);
  if (!change.isRecovery) {
    story.blame(tellTransaction(story, change.origin, null));
    return { story, service, cause: 'row-deleted' };
  }
  const machine = isSql(change.origin) ? change.origin.database : change.origin.machine;
  const faults = context.disturbances(item.origin.atUs, change.origin.atUs + 1_000);
  const fault = faults.findLast(({ machines }) => machines.includes(machine));
  if (fault !== undefined) story.fault(fault, machine);
  const atUs = Math.max(change.origin.atUs, fault?.toUs ?? 0);
  story.add({ machine, atUs }, { did: 'row-lost', record: id });
  story.blame(committed);
  return { story, service, cause: 'row-lost' };
}

/** The steps that are already in the story. `send` is one that failed. */
type Steps = Record<'received' | 'committed' | 'send' | 'missing', ServiceStep | undefined>;

/**
 * Tells why a record that the service was delivered has no output, and returns the cause. The cause
 * is part of the failure's signature, so it must not depend on call sites.
 */
function whyDropped(
  given: FlowCase,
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
    trail.tellInterruption(story, commit, commit.atUs + interruptedWithinUs);
    trail.tellResumed(story);
    if (habit === 'commit-before-output') story.blame(committed);
    else story.blame(send, missing, committed);
    return habit;
  }
  const [first] = deliveries;
  // A send that never reached a broker leaves no event, but the fault that blocked it does.
  const fault = trail.faultOnSends(delivery, commit.atUs);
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
    trail.tellInterruption(story, first!, delivery.atUs);
    story.blame(thrown, missing, waited, committed);
    return 'skipped-on-redelivery';
  }
  story.blame(thrown, missing, committed);
  return 'dropped';
}

/** Work that a process had begun is over, one way or the other, within this time. */
const interruptedWithinUs = 30_000_000;

/** The committed copies of the record that services wrote to topics between the flow's ends. */
function relaysOf({ context, ends, logs }: FlowCase, input: Item, id: string): Place[] {
  const { history, observer } = context;
  const own = new Set(
    [...ends.from, ...ends.to.flat(), ...ends.deadLetter].map(({ name }) => name),
  );
  const read = new Set(observer.processes.all.flatMap(({ positions }) => [...positions.keys()]));
  // The `id` of a request may not fit a record. A short number could be any other field.
  const token = isRequest(input.origin) && !/^\d{1,4}$/.test(id) ? JSON.stringify(id) : null;
  return history.observed.of('produce').flatMap((write) => {
    if (own.has(write.topic) || !read.has(write.partition) || !observer.processes.of(write))
      return [];
    let index = indexOfId(write, input.end.id, id);
    if (index < 0 && token !== null)
      index = write.records.findIndex(({ value }) => value === id || value?.includes(token));
    const isCommitted = index >= 0 && logs(write.partition).fateOf(write) === 'committed';
    return isCommitted ? [{ write, offset: write.offset + index }] : [];
  });
}

/** Of the services that read the partition: one that writes to the destination, or at all. */
function suspect(given: FlowCase, place: Place | null, input: Item): string {
  const { all } = given.context.observer.processes;
  const writers = new Set([...given.outputs.values()].map(([first]) => serviceOf(given, first!)));
  if (place === null) return [...writers][0] ?? serviceOf(given, input);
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
function commitHabit(given: FlowCase, service: string): string | null {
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
    else if (commit.atUs < (output.logged?.write.respondedUs ?? output.origin.atUs)) during++;
  }
  if (all === 0 || before + during < leastShare * all) return null;
  return before > during ? 'commit-before-output' : 'commit-before-ack';
}

function firstAbove(rising: readonly CommitEvent[], offset: Offset): CommitEvent | undefined {
  let [low, high] = [0, rising.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (rising[middle]!.offset > offset) high = middle;
    else low = middle + 1;
  }
  return rising[low];
}

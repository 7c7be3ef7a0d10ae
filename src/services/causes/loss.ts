/** Explains step by step how a record was lost: why an input of a flow has no output. */

import type { Item } from '../context/end.ts';
import type { Ending, Missed } from '../context/messaging.ts';
import { nameOfEnds } from '../declared/ends.ts';
import { positionOf } from '../journey/arrivals.ts';
import { StoryBuilder } from '../journey/builder.ts';
import { callsIn, isReadOf } from '../journey/calls.ts';
import { type FlowCase, serviceOf, tellItem } from '../journey/effects.ts';
import { tellFault } from '../journey/interruption.ts';
import { type Hop, Journey } from '../journey/journey.ts';
import { lastHopOf } from '../journey/whereabouts.ts';
import type { Story } from '../story/story.ts';
import { isProvenLoss, type LossCause, type Release } from './causes.ts';
import type { FlowStory } from './flow-story.ts';
import { lostIn } from './last-hop.ts';
import type { LastState } from './state.ts';
import { isLostInStore } from './written.ts';

const destroysStore = /^(?!warm-).*(crash|power|restart|wipe)/;

const removals: Readonly<Record<string, LastState>> = {
  'row-deleted': { state: 'stored', endedBy: 'removal' },
  'row-lost': { state: 'unsynced', endedBy: 'store-failed' },
};

const dropped: LastState = { state: 'stored', endedBy: 'truncation' };

/**
 * For each reason why a message was never delivered to a service: the state that the message was
 * last in, and the event that ended that state.
 */
const misses: Readonly<Record<Missed, LastState>> = {
  unread: {},
  retention: dropped,
  compaction: dropped,
  'deleted-by-service': dropped,
  'deleted-by-trial': dropped,
  skipped: { endedBy: 'later-read' },
  'reset-to-latest': { endedBy: 'later-read' },
  'started-at-end': { endedBy: 'later-read' },
  'share-reset': { endedBy: 'later-read' },
  'shared-group': { endedBy: 'commit' },
  'delivery-limit': { state: 'stored', endedBy: 'archive' },
};

/**
 * The explanation of a lost record. `cause` can be any string, because a user-defined source or
 * destination of a flow can name its own cause.
 */
export type LossStory = FlowStory<LossCause | (string & {})> & {
  readonly release?: Release | Ending;
} & LastState;

export function lossStory(given: FlowCase, input: Item, id: string, into?: Story): LossStory {
  const { context } = given;
  const builder = new StoryBuilder(new Journey(given, id), into);
  const { story, journey } = builder;
  tellItem(story, input, id);
  for (const { source } of given.destination.toReversed()) {
    const removed = source.tellRemoval?.(story, id);
    if (removed === undefined) continue;
    const { item, cause } = removed;
    return { story, service: serviceOf(context, item.origin), cause, ...removals[cause] };
  }
  const { stop, isOnRoute, ...last } = lastHopOf(journey, input);
  // Another service in the same consumer group may have committed the offset.
  const position = last.attempts[0] && positionOf(stop.effect);
  const commit = position && context.messaging.commitOf(position, last.service);
  const service = commit ? serviceOf(context, commit.origin) : last.service;
  const attempts = stop.attempts.filter((one) => one.service === service);
  builder.path(stop);
  builder.aside(stop, service);
  const isRemoved = position && context.messaging.removalOf(position, service);
  const told =
    attempts.length === 0 || isRemoved
      ? notReceived(builder, stop, service)
      : lostIn(builder, stop, attempts, isOnRoute);
  const { machine = service } = context.processes.all.find((one) => one.service === service) ?? {};
  story.add(
    { machine, atUs: context.now() },
    { did: 'no-output', record: id, to: nameOfEnds(given.destination) },
  );
  return { story, service, ...told };
}

function notReceived(
  { story, journey }: StoryBuilder,
  { effect }: Hop,
  service: string,
): Pick<LossStory, 'cause'> & LastState {
  const { given, id } = journey;
  const { context } = given;
  const position = positionOf(effect);
  if (position !== undefined) {
    const cause = context.messaging.tellMissed(story, position, service);
    const isRead = context.messaging.wasReadFor(position, service) ?? true;
    return { cause, state: isRead ? 'not-delivered' : 'not-assigned', ...misses[cause] };
  }
  const { call: insert, item } = effect;
  if (insert?.addsTo === undefined) return { cause: item?.end.source.causeOfLoss ?? 'unobserved' };
  const poll = callsIn(context).all.find(
    (one) => one.service === service && isReadOf(insert, one) && one.origin.atUs > insert.doneUs,
  );
  if (isLostInStore(given, effect, id)) {
    story.blame(insert.tell(story, id));
    const fault = context
      .disturbances(insert.origin.atUs, context.now())
      .find(({ kind, machines }) => machines.includes(insert.server) && destroysStore.test(kind));
    // If the service polled the table or queue before the fault destroyed the record, that poll may
    // have missed the record anyway. Only a rerun without the fault can tell which one lost it.
    const hasPolled = poll !== undefined && poll.origin.atUs < (fault?.fromUs ?? Infinity);
    if (hasPolled) poll.tell(story, id);
    if (fault !== undefined) story.fault(fault, insert.server);
    return { cause: 'copy-lost', ...removals['row-lost'], ...(hasPolled && { isUntested: true }) };
  }
  const overtaking = insert.tellOvertaking?.(story, id);
  story.blame(overtaking);
  if (overtaking !== undefined)
    return { cause: 'committed-out-of-order', state: 'stored', endedBy: 'later-read' };
  poll?.tell(story, id);
  const untilUs = Math.min(poll?.doneUs ?? Infinity, context.now());
  const from = { ...(poll ?? insert).origin, atUs: insert.origin.atUs };
  tellFault(context, story, from, untilUs, (machine) => machine === insert.server);
  const reader = poll?.reply === null ? context.processes.of(poll.origin) : undefined;
  if (reader?.wasKilled) story.end(reader);
  return { cause: 'left-in-store', state: 'stored' };
}

/**
 * Explains each lost record, and returns the one to report. It prefers the fewest faults, then the
 * most common proven cause. One exception: a loss that needs no fault shows up in every seed, so a
 * loss whose proven cause occurs only with a fault is reported in its place.
 */
export function bestLossStory(
  given: FlowCase,
  losses: readonly { readonly id: string; readonly item: Item }[],
): LossStory & { readonly id: string; readonly otherLoss?: string } {
  const all = losses.map(({ id, item }) => ({ id, ...lossStory(given, item, id) }));
  // Counts the faults in a story. A story without steps of the handler's code counts one more,
  // because only those steps can show that no fault hit the record.
  const faults = ({ story }: LossStory): number =>
    story.count(/^(fault|killed|sigterm)$/) +
    Number(story.count(/^(branch|last-line|catch|defer|await)$/) === 0);
  const weight = ({ cause }: LossStory): number =>
    all.filter((one) => one.cause === cause).length + (isProvenLoss(cause) ? all.length : 0);
  const [best, ...others] = all.toSorted((a, b) => faults(a) - faults(b) || weight(b) - weight(a));
  const hasFault = ({ story }: LossStory): boolean => story.count(/^(fault|killed|sigterm)$/) > 0;
  const common = all.filter((one) => !hasFault(one)).map(({ cause }) => cause);
  const rare = others.find((one) => isProvenLoss(one.cause) && !common.includes(one.cause));
  return rare && !hasFault(best!) ? { ...rare, otherLoss: best!.id } : best!;
}

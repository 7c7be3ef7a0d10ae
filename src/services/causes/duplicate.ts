/** Explains why one input has two outputs, by tracing both back to where their paths diverge. */

import { mentions } from '../effects/table/words.ts';
import { positionOf } from '../journey/arrivals.ts';
import { StoryBuilder } from '../journey/builder.ts';
import { type FlowCase, serviceOf } from '../journey/effects.ts';
import { tellInterruption } from '../journey/interruption.ts';
import { type Attempt, type Hop, Journey } from '../journey/journey.ts';
import { isRetry, outcomeOf } from '../journey/outcome.ts';
import type { RepeatCause } from './causes.ts';
import type { FlowStory } from './flow-story.ts';

/**
 * The point where a record was duplicated: the first write on the path to each of its two outputs
 * that the other path lacks. Both writes stem from one copy of the record, or from two inputs.
 */
type Fork = readonly [Hop & { parent: Attempt }, Hop & { parent: Attempt }];

/** The possible causes of a duplicate, each with its test. The first that matches is reported. */
const repeatRules: readonly [RepeatCause, (fork: Fork, given: FlowCase) => boolean][] = [
  ['repeated-input', ([a, b]) => a.parent.hop !== b.parent.hop],
  ['two-services', ([a, b]) => a.parent.service !== b.parent.service],
  [
    'two-groups',
    ([{ parent: a }, { parent: b }]) =>
      !!a.groups?.length && !!b.groups?.length && !a.groups.some((one) => b.groups!.includes(one)),
  ],
  ['redelivered', ([a, b]) => a.parent !== b.parent && a.parent.by === 'message'],
  ['read-again', ([a, b]) => a.parent !== b.parent],
  [
    'two-paths',
    ([a, b]) => a.effect.place !== b.effect.place || a.effect.item?.end !== b.effect.item?.end,
  ],
  ['resent', ([a, b], given) => isUnconfirmed(a) || isRetry(given, a.parent, b.effect.origin)],
  ['sent-twice', () => true],
];

function isUnconfirmed({ effect, parent }: Fork[0]): boolean {
  const { item, message, isFailed, origin } = effect;
  const call = parent.effects.findLast(
    (one) => one.effect.call && one.effect.origin.atUs <= origin.atUs,
  );
  if (item === undefined) return isFailed || message?.isAcknowledged === false;
  return item.end.source.isUnacknowledged?.(item) ?? call?.effect.isFailed === true;
}

function forkOf(journey: Journey, first: Hop, second: Hop): Fork | undefined {
  const [a, b] = [journey.pathTo(first), journey.pathTo(second)];
  if (!a[0]!.effect.item?.end.isInput || !b[0]!.effect.item?.end.isInput) return undefined;
  const at = Math.max(
    1,
    a.findIndex((hop, index) => hop !== b[index]),
  );
  if (!a[at] || !b[at]) return undefined;
  const fork = [a[at], b[at]].sort(
    (x, y) => x.effect.origin.atUs - y.effect.origin.atUs,
  ) as unknown as Fork;
  // If a table has two rows with this id, a read does not show which one it returned. In that case,
  // look for the duplication earlier, where the two rows were written.
  const { hop, by } = fork[0].parent;
  const twin = journey.hops.find(
    (one) => one !== hop && one.effect.place === hop.effect.place && !one.effect.isFailed,
  );
  return by === 'read' && twin?.parent && hop.parent ? forkOf(journey, hop, twin) : fork;
}

/**
 * Corrects a pair of duplicate writes that were attributed to one delivery of the record. If a
 * write was matched only by the record's id, that does not prove which delivery caused it. So if
 * the service got the record more than once, that write is attributed to another delivery.
 */
function apart(fork: Fork | undefined): Fork | undefined {
  if (fork === undefined) return undefined;
  const [a, b] = fork;
  const { hop, service } = a.parent;
  if (a.parent !== b.parent || !(a.isMatch || b.isMatch) || isUnconfirmed(a)) return fork;
  const own = hop.attempts.filter(
    (one) => one.service === service && one.origin.atUs <= b.effect.origin.atUs,
  );
  const parent = own.findLast((one) => one !== a.parent);
  if (parent === undefined) return fork;
  return a.isMatch ? [{ ...a, parent }, b] : [a, { ...b, parent }];
}

export function duplicateStory(given: FlowCase, id: string): FlowStory<RepeatCause> {
  const { context } = given;
  const builder = new StoryBuilder(new Journey(given, id));
  const { story, journey } = builder;
  const [first, second] = given.outputs
    .get(id)!
    .slice(-2)
    .map((item) => journey.hopOf(item)) as [Hop, Hop];
  builder.hop(journey.hopOf(given.inputs.get(id)![0]!));
  builder.path(first);
  const fork = apart(forkOf(journey, first, second));
  if (fork === undefined) {
    builder.path(second);
    // Show an aborted transaction's copy of the record, if the service reads its topic. A
    // `read_uncommitted` consumer gets both that copy and the one that replaces it.
    const read = context.messaging.topicsReadBy(serviceOf(context, second.effect.origin));
    context.messaging
      .sent()
      .find(
        ({ fate, record }) =>
          fate === 'aborted' && read.includes(record.topic) && mentions(record.value, id),
      )
      ?.tell(story, id);
    return {
      story,
      service: serviceOf(context, second.effect.origin),
      cause: 'repeated-on-the-way',
    };
  }
  const [{ parent: before }, { parent: again }] = fork;
  builder.attempt(before, outcomeOf(given, before));
  if (before !== again && before.service === again.service && before.hop === again.hop) {
    const [earlier, later] = [before, again].sort((a, b) => a.origin.atUs - b.origin.atUs);
    tellInterruption(context, story, earlier!.origin, later!.origin.atUs);
  }
  builder.path(second);
  builder.attempt(again, outcomeOf(given, again));
  story.blame(builder.hop(fork[1]));
  const [cause] = repeatRules.find(([, applies]) => applies(fork, given))!;
  const holder = context.processes.of(again.origin)!;
  if (cause === 'two-groups' || cause === 'redelivered') story.clients(holder, 'consumer');
  if (cause === 'resent' && positionOf(fork[1].effect)) {
    story.clients(holder, 'producer');
    if (holder.log) context.messaging.tellIdempotence(story, fork[1].effect.origin);
  }
  return { story, service: again.service, cause };
}

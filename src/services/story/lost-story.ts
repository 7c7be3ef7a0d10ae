/** The story of an input that has no output. */

import { kindsOf } from '../dependency.ts';
import type { Item } from '../flow/end.ts';
import { nameOfEnds } from '../flow/ends.ts';
import { faultOnSends, interruptedWithinUs, tellInterruption } from './interruption.ts';
import type { FlowCase, Told } from './path.ts';
import { failedWrites, serviceOf, tellItem, writersOf } from './path.ts';
import type { StoryStep } from './steps.ts';
import { Story } from './story.ts';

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
  const input = given.inputs.get(id)!.find((one) => !one.isOptional)!;
  const story = new Story(context);
  const first = tellItem(story, input, id);
  for (const { source } of given.destination.toReversed()) {
    const removed = source.tellRemoval?.(story, id);
    if (removed) return { story, service: serviceOf(given, removed.item), cause: removed.cause };
  }
  const hop = context.messaging.lastHop(given, story, input, id);
  const service = hop?.service ?? [...writersOf(given)][0] ?? serviceOf(given, input);
  const written = [...given.outputs.values()].map(([first]) => first!);
  const usual = written.findLast((one) => serviceOf(given, one) === service)?.origin;
  const machine = usual?.machine ?? context.processes.all[0]?.machine ?? service;
  const to = nameOfEnds(given.destination);
  const sent = failedWrites(given.destination, id).at(-1);
  const end = { machine, atUs: context.now(), site: sent === undefined ? usual?.site : null };
  const missing = story.add(end, { did: 'no-output', record: id, to });
  const send = sent?.tell(story);
  const told = (cause: string): Told => ({ story, service, cause });
  if (hop === undefined && input.sentUs !== undefined && sent?.fate !== 'lost')
    return requestStory(given, story, input, [first, missing]);
  if (hop === undefined) {
    const { source } = input.end;
    if (sent !== undefined) tellInterruption(context, story, sent.origin, sent.untilUs);
    else if (!source.tellLostResponse?.(story, input))
      tellInterruption(context, story, input.origin, input.origin.atUs + interruptedWithinUs);
    story.blame(send, missing, source.causeOfLoss ? first : undefined);
    return told(sent?.fate === 'lost' ? 'output-lost' : (source.causeOfLoss ?? 'unobserved'));
  }
  for (const one of kindsOf(context)) one.tellWriteOf?.(context, story, service, id);
  return told(hop.explain(missing, sent, send));
}

/** An accepted request whose id is in no message that a service reads. */
function requestStory(given: FlowCase, story: Story, input: Item, suspects: StoryStep[]): Told {
  const { context } = given;
  const service = serviceOf(given, input);
  // Its absence says where it was lost only if an id that arrived can be followed all the way.
  const [id, [output] = []] = [...given.outputs].find(([one]) => given.inputs.has(one)) ?? [];
  const isDirect = output !== undefined && serviceOf(given, output) === service;
  const relays = id === undefined ? [] : context.messaging.relays(given, input, id);
  const isRelayed = relays.some((one) => serviceOf(given, one) === service);
  if (!isDirect && !isRelayed) return { story, service, cause: 'lost-on-the-way' };
  const { atUs } = input.origin;
  const sent = { ...input.origin, atUs: input.sentUs! };
  const fault = faultOnSends(context, sent, atUs);
  if (fault !== undefined) story.fault(fault);
  const holder = context.processes.of(sent)!;
  if ((holder.end?.atUs ?? Infinity) <= atUs + interruptedWithinUs) story.end(holder);
  story.blame(...suspects);
  return { story, service, cause: 'accepted-without-output' };
}

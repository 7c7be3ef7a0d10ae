/** The stories of a duplicate, of outputs in the wrong order, and of an output without an input. */

import type { ProduceEvent } from '../../history/observed.ts';
import type { ServiceStep } from '../../history/steps.ts';
import type { FlowCase } from '../flow/check.ts';
import { nameOfEnds } from '../flow/ends.ts';
import { type Item, indexOfId } from '../flow/items.ts';
import type { Inversion } from '../flow/match.ts';
import { isRequest } from '../flow/requests.ts';
import { isSameProcess, RecordTrail } from './record-trail.ts';
import { tellTransaction } from './sql-steps.ts';
import { Story } from './story.ts';

export interface Told {
  readonly story: Story;
  readonly service: string;
  readonly cause: string;
}

export function tellItem(story: Story, { logged, origin, end }: Item, id: string): ServiceStep {
  if (logged !== null) return story.produce(logged.write, id, logged.offset, 'committed');
  if (end.kind === 'sql') return tellTransaction(story, origin, id);
  if (isRequest(origin)) {
    const { machine, site, method, url, response, respondedUs, sentUs } = origin;
    // An injected error is no response of the service.
    const status = respondedUs < 0 ? null : (response?.status ?? null);
    const where =
      status === null ? { machine, atUs: sentUs } : { machine, atUs: respondedUs, site };
    const request = `${method} ${new URL(url).pathname}`;
    return story.add(where, { did: 'respond', record: id, request, status });
  }
  return story.add(origin, { did: 'emit', record: id, to: nameOfEnds([end]) });
}

export const serviceOf = ({ context }: FlowCase, { origin }: Item): string =>
  context.observer.processes.of(origin)?.service ?? origin.machine;

/** An input that is no record has no deliveries. */
const trailOf = ({ context }: FlowCase, service: string, input: Item): RecordTrail =>
  new RecordTrail(context, service, input.sequence, input.record.offset);

/** Sends of an id to the destination that did not become committed records. */
export function failedSends({ context, destination, logs }: FlowCase, id: string): ProduceEvent[] {
  return context.history.observed.of('produce').filter((write) => {
    const end = destination.find(({ kind, name }) => kind === 'topic' && name === write.topic);
    if (end === undefined || logs(write.partition).fateOf(write) === 'committed') return false;
    return indexOfId(write, end.id, id) >= 0;
  });
}

export function tellSend(given: FlowCase, story: Story, write: ProduceEvent, id: string) {
  const ends = [...given.destination, ...given.ends.from];
  const { id: idOf } = ends.find(({ name }) => name === write.topic) ?? ends[0]!;
  const offset = write.offset < 0 ? -1 : write.offset + indexOfId(write, idOf, id);
  return story.produce(write, id, offset, given.logs(write.partition).fateOf(write));
}

export function duplicateStory(given: FlowCase, id: string): Told {
  const inputs = given.inputs.get(id)!;
  const [first, second] = given.outputs.get(id)!.slice(-2) as [Item, Item];
  const service = serviceOf(given, second);
  const story = new Story(given.context);
  const trail = trailOf(given, service, inputs[0]!);
  tellItem(story, inputs[0]!, id);
  const [before, again] = [trail.deliveryBefore(first.origin), trail.deliveryBefore(second.origin)];
  trail.tellDelivery(story, before);
  tellItem(story, first, id);
  story.blame(tellItem(story, second, id));
  const isResent = first.logged !== null && first.logged.write.outcome !== 'acknowledged';
  if (before !== again) {
    const [earlier, later] = before!.atUs < again!.atUs ? [before!, again!] : [again!, before!];
    trail.tellInterruption(story, earlier, later.atUs);
    trail.tellDelivery(story, again);
    return { story, service, cause: 'redelivered' };
  }
  if (inputs.length > 1 && !isResent) {
    tellItem(story, inputs[1]!, id);
    return { story, service, cause: 'repeated-input' };
  }
  const fault = trail.tellInterruption(story, first.origin, second.origin.atUs);
  if (isRequest(inputs[0]!.origin) && serviceOf(given, inputs[0]!) !== service)
    return { story, service, cause: 'repeated-on-the-way' };
  const isRestarted = !isSameProcess(first.origin, second.origin);
  const wasCutOff = isResent || (fault !== undefined && !isRestarted);
  return { story, service, cause: wasCutOff ? 'resent' : 'sent-twice' };
}

/** Tells the simplest inversion: one that needs no fault, if there is one. */
export function orderStory(
  given: FlowCase,
  inversions: readonly Inversion[],
): Told & { inversion: Inversion } {
  const { context } = given;
  const faultsOf = ({ earlier }: Inversion) =>
    context.disturbances(earlier.input.origin.atUs - 15_000_000, earlier.output.origin.atUs);
  const inversion = inversions.find((one) => faultsOf(one).length === 0) ?? inversions[0]!;
  const { earlier, later } = inversion;
  const service = serviceOf(given, earlier.output);
  const story = new Story(context);
  const trail = trailOf(given, service, earlier.input);
  tellItem(story, earlier.input, earlier.id);
  tellItem(story, later.input, later.id);
  const delivery = trail.deliveryBefore(later.output.origin);
  trail.tellDelivery(story, delivery);
  const [failed] = failedSends(given, earlier.id);
  if (failed !== undefined) tellSend(given, story, failed, earlier.id);
  tellItem(story, later.output, later.id);
  story.blame(tellItem(story, earlier.output, earlier.id));
  const sinceUs = delivery?.atUs ?? earlier.input.origin.atUs;
  const isOneProcess = isSameProcess(earlier.output.origin, later.output.origin);
  const isHeldUp = failed !== undefined || earlier.output.origin.atUs - sinceUs > 500_000;
  const isDelayed = isHeldUp && (failed !== undefined || faultsOf(inversion).length > 0);
  if (isDelayed || !isOneProcess) {
    const from = delivery ?? { ...earlier.output.origin, atUs: sinceUs };
    trail.tellInterruption(story, from, later.output.origin.atUs);
  }
  const cause = !isOneProcess ? 'two-processes' : isDelayed ? 'delayed' : 'concurrent';
  return { story, service, cause, inversion };
}

/**
 * `filtered` is the input that the filter excludes; `uncommitted` is the send of an aborted one.
 */
export function unexpectedStory(
  given: FlowCase,
  id: string,
  filtered: Item | undefined,
  uncommitted: ProduceEvent | undefined,
): Told {
  const output = given.outputs.get(id)![0]!;
  const service = serviceOf(given, output);
  const story = new Story(given.context);
  story.blame(tellItem(story, output, id));
  if (filtered !== undefined) {
    tellItem(story, filtered, id);
    const trail = trailOf(given, service, filtered);
    trail.tellDelivery(story, trail.deliveryBefore(output.origin));
    return { story, service, cause: 'filtered-input' };
  }
  if (uncommitted !== undefined) tellSend(given, story, uncommitted, id);
  return { story, service, cause: (uncommitted?.offset ?? -1) < 0 ? 'no-input' : 'aborted-input' };
}

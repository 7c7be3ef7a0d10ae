/**
 * Verifies that services which share a group do the same work. Each gets only a part of the inputs,
 * with or without faults, so no control shows that it misses the others.
 */

import { reported } from '../../harness/check/exit.ts';
import type { Position } from '../../services/context/messaging.ts';
import { Story } from '../../services/story/story.ts';
import { inputHandled } from '../checks/properties.ts';
import type { KafkaContext } from '../context.ts';
import { destinationsOf } from './differences.ts';
import type { Input } from './inputs.ts';

/** `inputs` has the inputs from the topic `from` that each service has released. */
export function checkSharedGroups(
  context: KafkaContext,
  from: string,
  inputs: ReadonlyMap<string, readonly Input[]>,
  isBlocked: (service: string, cause: string) => boolean,
): void {
  const groupsOf = (service: string): string[] =>
    context.observer.processes.all
      .flatMap((one) => (one.service === service ? [...one.groups] : []))
      .flatMap(([group, { everTopics }]) => (everTopics.has(from) ? group : []));
  for (const [service, own] of inputs)
    for (const [peer, others] of inputs) {
      if (peer === service || isBlocked(service, 'unhandled')) continue; // no case
      if (!groupsOf(service).some((group) => groupsOf(peer).includes(group))) continue; // no case
      const [needed, written] = [destinationsOf(own), destinationsOf(others)];
      const [to] = needed;
      if (to === undefined || needed.some((one) => written.includes(one))) continue; // holds
      const received = new Set(own.map(({ number, text }) => number ?? text));
      const missed = others.filter(({ number, text }) => !received.has(number ?? text));
      if (missed[0] === undefined) continue; // holds
      const { label, subject } = missed[0];
      const about = { service, cause: 'shared-group', peer, from, input: label, to };
      context.findings.violation(inputHandled, { ...about, count: missed.length }, () => {
        const story = new Story(context);
        context.messaging.tellMissed(story, subject as Position, service);
        const end = { machine: own[0]!.release!.origin.machine, atUs: context.now() };
        story.add(end, { did: 'no-output', record: label, to });
        return { story };
      });
      return reported;
    }
}

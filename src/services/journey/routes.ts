/**
 * Finds the topics, stores and HTTP services from which records go on to a flow's destination, and
 * the services that move them. This tells where a lost record got stuck: a copy in an audit log,
 * for example, leads nowhere and is ignored.
 */

import { appendTo } from '../../base/collections.ts';
import { textsIn } from '../../node-runtime/probe/values.ts';
import type { Handling } from '../../node-runtime/probe/work.ts';
import { oncePer } from '../context/end.ts';
import { mentions } from '../effects/table/words.ts';
import type { EventOrigin } from '../observed/effects.ts';
import { callsIn, isReadOf } from './calls.ts';
import {
  destination,
  type Effect,
  effectOfItem,
  effectsIn,
  type FlowCase,
  serviceOf,
  servicePlace,
  storePlace,
  topicPlace,
  workOf,
} from './effects.ts';

/** For each service, the tables and queues that it polls for records, not just looks up by id. */
function polledBy(given: FlowCase, inputs: readonly Effect[]): Map<string, string[]> {
  const { idsIn } = effectsIn(given);
  const { all } = callsIn(given.context);
  const polled = new Map<string, string[]>();
  const isLookup = (origin: EventOrigin, request: string): boolean => {
    const input = workOf(given, origin)?.handlings[0]?.input;
    if (input?.kind !== 'row') return input !== undefined;
    return textsIn(input.value).some(
      (text) => /\d/.test(text) && text.length > 3 && mentions(request, text),
    );
  };
  for (const [place, [insert]] of Map.groupBy(
    [...all, ...inputs.flatMap(({ call }) => call ?? [])].filter(({ addsTo }) => addsTo),
    storePlace,
  )) {
    const reads = all.filter((call) => isReadOf(insert!, call));
    for (const [service, own] of Map.groupBy(reads, (call) => call.service)) {
      const isPolled = own.some(({ origin, request, reply }) => {
        if (given.usesCode && origin.site && reply?.includes('\n') && !isLookup(origin, request))
          return true;
        return idsIn(request).length === 0 && idsIn(reply ?? '').length > 0;
      });
      if (isPolled) appendTo(polled, service, place);
    }
  }
  return polled;
}

/**
 * Maps each topic, store or HTTP service on the way to the flow's destination to the services that
 * move records onward from it.
 */
export const routesOf = oncePer((given: FlowCase): ReadonlyMap<string, ReadonlySet<string>> => {
  const { context } = given;
  const { all, outputs } = effectsIn(given);
  const inputs = [...new Set([...given.inputs.values()].flat())].map((one) =>
    effectOfItem(context, one),
  );
  const polled = polledBy(given, inputs);
  const sources = new Map<string, Set<string>>();
  const places = new Set([...all, ...inputs].map(({ place }) => place ?? ''));
  for (const { service } of context.processes.all) {
    const served = [...places].filter(
      (place) => place === servicePlace(place.split(' ')[0]!, service) && /^[A-Z]/.test(place),
    );
    const topics = context.messaging.topicsReadBy(service).map(topicPlace);
    sources.set(service, new Set([...topics, ...served, ...(polled.get(service) ?? [])]));
  }
  const sourceOf = ({ input }: Handling, service: string): string[] => {
    if (input.kind === 'row') return polled.get(service) ?? [];
    return [
      input.kind === 'message' ? topicPlace(input.topic) : servicePlace(input.method, service),
    ];
  };
  const writers = new Set(
    inputs.flatMap(({ place, origin }) => (place === 'input' ? serviceOf(context, origin) : [])),
  );
  /** For each topic, store or service written to: which service writes it, from which source. */
  const links = new Map<string, Map<string, [from: string, service: string]>>();
  const link = (origin: EventOrigin, to: string): void => {
    const service = serviceOf(context, origin);
    const { handlings } = workOf(given, origin) ?? {};
    const own =
      handlings && [handlings[0]!, handlings.at(-1)!].flatMap((one) => sourceOf(one, service));
    const from = own?.length ? own : [...(sources.get(service) ?? [])];
    const known = links.get(to) ?? new Map();
    for (const one of writers.has(service) ? [...from, 'input'] : from)
      known.set(`${one} ${service}`, [one, service]);
    links.set(to, known);
  };
  for (const { origin } of outputs) link(origin, destination);
  for (const { origin, place, isFailed } of all)
    if (place !== null && !isFailed) link(origin, place);
  const routes = new Map([[destination, new Set<string>()]]);
  for (const to of routes.keys())
    for (const [from, service] of links.get(to)?.values() ?? [])
      routes.set(from, (routes.get(from) ?? new Set<string>()).add(service));
  return routes;
});

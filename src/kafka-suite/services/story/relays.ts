/** The committed records that services wrote to topics between the ends of a flow. */

import { getOrCreate } from '../../../base/collections.ts';
import type { End, Item, Matching } from '../../../services/flow/end.ts';
import { oncePer } from '../../../services/flow/end.ts';
import type { DeclaredEnd } from '../../../services/flow/ends.ts';
import { Items, idsIfReadable } from '../../../services/flow/items.ts';
import type { Targets } from '../../checks/services/progress.ts';
import { topicOf } from '../../model/incarnations.ts';
import type { KafkaContext } from '../context.ts';
import { topicEnd } from '../topic-end.ts';

export type KafkaCase = Matching & { readonly context: KafkaContext };

const known = oncePer((_: Targets) => new Map<End, Item[]>());

/** In order of time. Their ids are read as those of `input` are. */
export function allRelays({ context, ends }: KafkaCase, input: End): Item[] {
  return getOrCreate(known(context.logs()), input, () => {
    const { processes } = context.observer;
    const own = [...ends.from, ...ends.to.flat(), ...ends.deadLetter].map(({ name }) => name);
    const read = new Set(processes.all.flatMap(({ positions }) => [...positions.keys()]));
    const topics = new Set([...read].map(topicOf).filter((name) => !own.includes(name)));
    const between = [...topics].map((name): End => {
      const end: DeclaredEnd = {
        kind: 'topic',
        name,
        id: (record) => idsIfReadable(input.id, record),
      };
      return { ...end, source: topicEnd(context, end) };
    });
    return new Items(context)
      .at(between)
      .filter(({ origin, sequence }) => read.has(sequence) && processes.of(origin))
      .sort((a, b) => a.origin.atUs - b.origin.atUs);
  });
}

export function relaysOf(given: KafkaCase, input: Item, id: string): Item[] {
  // The `id` of a request may not fit a record. A short number could be any other field.
  const isToken = input.sentUs !== undefined && !/^\d{1,4}$/.test(id);
  return allRelays(given, input.end).filter(
    ({ ids, record: { value } }) =>
      ids.includes(id) || (isToken && (value === id || value?.includes(JSON.stringify(id)))),
  );
}

/** Kafka as the messaging system of services. */

import type { Messaging } from '../services/messaging.ts';
import { formerMessaging } from '../services/story/flows/former.ts';
import type { KafkaContext } from './context.ts';
import { SpoiledRecords } from './load/spoiled.ts';
import { messagesOf } from './messages.ts';
import { tellEviction, tellUnfinished } from './record-trail.ts';

export function kafkaMessaging(context: KafkaContext, brokers: readonly string[]): Messaging {
  const { processes, transactions, unknownTopics } = context.observer;
  const spoiled = new SpoiledRecords(context);
  return {
    isServer: (machine) => brokers.includes(machine),
    sharedIds: (of) => [
      ...processes.of(of)!.groups.keys(),
      ...transactions.all.flatMap(({ begin }) =>
        begin.machine === of.machine ? [`transaction ${begin.transactionalId}`] : [],
      ),
    ],
    hint(service) {
      const topics = unknownTopics.get(service);
      return topics && `it asked for ${[...topics].join(', ')}: add that to topics`;
    },
    spoiled(record, atUs) {
      const found = spoiled.find(record, atUs);
      return found && { content: found.content, original: spoiled.contentOf(found.original) };
    },
    tellUnfinished: (story, of) => tellUnfinished(context, story, processes.of(of)!),
    tellEviction: (...rest) => tellEviction(context, ...rest),
    ...messagesOf(context),
    ...formerMessaging(context),
  };
}

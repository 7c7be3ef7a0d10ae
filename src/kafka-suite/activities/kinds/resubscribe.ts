import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { rebalancePhases } from '../../config/group.ts';
import { activityKind, topicName } from '../activity.ts';
import { onMember } from '../on-client.ts';

export const resubscribe = activityKind({
  name: 'resubscribe',
  does: 'a member changes its subscription to `topics`, or to all topics that match `pattern`. With `during`, it first waits for that phase of a rebalance',
  by: 'member',
  ofGroups: true,
  fields: {
    topics: z.array(topicName).max(20).default([]),
    pattern: z.string().min(1).max(200).nullable().default(null),
    during: z.enum([...rebalancePhases.classic, ...rebalancePhases.consumer]).optional(),
  },
  generate(random, { groups, topics }) {
    const member = onMember(groups, random);
    if (member === null) return null;
    const names = topics.map(({ name }) => name);
    const some = names.filter(() => random.int(2) === 0);
    const first = pickOne(names, random);
    const pattern = pickOne(['[a-z].*', `${first.slice(0, 1)}.*`], random);
    const isList = random.int(2) === 0;
    const list = some.length === 0 ? [first] : some;
    return { by: member.by, ...(isList ? { topics: list } : { pattern }) };
  },
  async run({ topics, pattern, during }, actor) {
    const about = { group: actor.group, topics, pattern, ...(during && { during }) };
    const subscribe = () =>
      actor.perform({ kind: 'resubscribe', about }, async () => {
        actor.subscribe({ topics, pattern });
      });
    if (during === undefined) await subscribe();
    // A phase is reported from within the consumer, which an application cannot interrupt.
    else actor.onPhase(during, () => void actor.timers.after(0, subscribe));
  },
});

import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { activityKind, duration, groupName, topicName } from '../activity.ts';
import { generateWithinMs, insist } from '../insist.ts';
import { partitionsKnown } from '../partitions-known.ts';

export const resetOffsets = activityKind({
  name: 'reset-offsets',
  does: 'the admin client resets the offsets of `group` for `topic` to `earliest` or `latest`. While the group has members the request is rejected, and retried every second for `withinMs`',
  by: 'administrator',
  ofGroups: true,
  fields: {
    group: groupName,
    topic: topicName,
    to: z.enum(['earliest', 'latest']),
    withinMs: duration.default(0),
  },
  generate(random, { groups, topics }) {
    if (groups.length === 0) return null;
    return {
      group: pickOne(groups, random).name,
      topic: pickOne(topics, random).name,
      to: pickOne(['earliest', 'latest'] as const, random),
      withinMs: generateWithinMs(random),
    };
  },
  consequences: ({ group, topic }) => ({ movesOffsetsOf: group, needs: topic }),
  async run({ group, topic, to, withinMs }, { admin, directory, groupAdmin, now, perform, wait }) {
    const asked = partitionsKnown(directory, topic).map((each) => ({ ...each, at: to }));
    const reset = () =>
      perform({ kind: 'reset-offsets', about: { group, topic, to } }, async (options) => {
        const found = await admin.listOffsets(asked, options);
        const offsets = found.map(({ partition, offset }) => ({ topic, partition, offset }));
        await groupAdmin.alterConsumerGroupOffsets(group, offsets, options);
        return { offsets: offsets.map(({ offset }) => offset) };
      });
    await insist(withinMs, { now, wait }, reset);
  },
});

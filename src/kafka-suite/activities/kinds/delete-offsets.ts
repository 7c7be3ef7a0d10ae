import { pickOne } from '../../../base/pick.ts';
import { activityKind, duration, groupName, topicName } from '../activity.ts';
import { generateWithinMs, insist } from '../insist.ts';
import { partitionsKnown } from '../partitions-known.ts';

export const deleteOffsets = activityKind({
  name: 'delete-offsets',
  does: 'the admin client deletes the committed offsets of `group` for `topic`. While a member subscribes to it the request is rejected, and retried every second for `withinMs`',
  by: 'administrator',
  ofGroups: true,
  fields: { group: groupName, topic: topicName, withinMs: duration.default(0) },
  generate(random, { groups, topics }) {
    if (groups.length === 0) return null;
    return {
      group: pickOne(groups, random).name,
      topic: pickOne(topics, random).name,
      withinMs: generateWithinMs(random),
    };
  },
  consequences: ({ group, topic }) => ({ movesOffsetsOf: group, needs: topic }),
  async run({ group, topic, withinMs }, { directory, groupAdmin, now, perform, wait }) {
    const partitions = partitionsKnown(directory, topic);
    const remove = () =>
      perform({ kind: 'delete-offsets', about: { group, topic } }, (options) =>
        groupAdmin.deleteConsumerGroupOffsets(group, partitions, options),
      );
    await insist(withinMs, { now, wait }, remove);
  },
});

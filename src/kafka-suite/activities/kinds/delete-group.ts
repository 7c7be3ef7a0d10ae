import { pickOne } from '../../../base/pick.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import { activityKind, duration, groupName } from '../activity.ts';
import { generateWithinMs, insist } from '../insist.ts';

export const deleteGroup = activityKind({
  name: 'delete-group',
  does: 'the admin client deletes `group` and its committed offsets. While the group has members the request is rejected, and retried every second for `withinMs`',
  by: 'administrator',
  ofGroups: true,
  fields: { group: groupName, withinMs: duration.default(0) },
  generate: (random, { groups }) =>
    groups.length === 0
      ? null
      : { group: pickOne(groups, random).name, withinMs: generateWithinMs(random) },
  consequences: ({ group }) => ({ movesOffsetsOf: group }),
  async run({ group, withinMs }, { groupAdmin, now, perform, wait }) {
    const what = {
      kind: 'delete-group',
      about: { group },
      doneBefore: [errorCode.groupIdNotFound],
    };
    const remove = () => perform(what, (options) => groupAdmin.deleteGroups([group], options));
    await insist(withinMs, { now, wait }, remove);
  },
});

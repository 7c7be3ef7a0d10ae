import { activityKind } from '../activity.ts';
import { onMember } from '../on-client.ts';

export const disappear = activityKind({
  name: 'disappear',
  does: 'a member stops without leaving its group, and never returns',
  by: 'member',
  ofGroups: true,
  fields: {},
  generate(random, { groups }) {
    const member = onMember(groups, random);
    // The first member of each group stays, so that the group is still checked.
    return member === null || member.index === 1 ? null : { by: member.by };
  },
  async run(_, actor) {
    const about = { group: actor.group };
    await actor.perform({ kind: 'disappear', about }, async () => actor.disappear());
  },
});

import { activityKind, duration } from '../activity.ts';
import { onMember } from '../on-client.ts';

export const stallProcessing = activityKind({
  name: 'stall-processing',
  does: 'a member takes `durationMs` to process its next records, which may exceed `max.poll.interval.ms`',
  by: 'member',
  ofGroups: true,
  fields: { durationMs: duration },
  generate(random, { groups }) {
    const member = onMember(groups, random);
    if (member === null) return null;
    const { maxPollIntervalMs } = member.group;
    return {
      by: member.by,
      durationMs: Math.floor(maxPollIntervalMs / 2) + random.int(maxPollIntervalMs),
    };
  },
  async run({ durationMs }, actor) {
    const about = { group: actor.group, durationMs };
    await actor.perform({ kind: 'stall-processing', about }, async () => actor.stall(durationMs));
  },
});

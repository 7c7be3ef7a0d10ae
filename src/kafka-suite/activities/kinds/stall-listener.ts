import { activityKind, duration } from '../activity.ts';
import { onMember } from '../on-client.ts';

export const stallListener = activityKind({
  name: 'stall-listener',
  does: 'the rebalance listeners of a member do not return for `durationMs`, or until healing begins. Its heartbeats go on, so it can miss the rebalance timeout',
  by: 'member',
  ofGroups: true,
  fields: { durationMs: duration },
  generate(random, { groups }) {
    const member = onMember(groups, random);
    if (member === null) return null;
    const { maxPollIntervalMs, sessionTimeoutMs } = member.group;
    const durationMs = maxPollIntervalMs + sessionTimeoutMs + random.int(4_000);
    return { by: member.by, durationMs };
  },
  async run({ durationMs }, actor) {
    const about = { group: actor.group, durationMs };
    await actor.perform({ kind: 'stall-listener', about }, async () =>
      actor.stallListener(durationMs),
    );
  },
});

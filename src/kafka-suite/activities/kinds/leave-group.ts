import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { msToMicros } from '../../../base/time.ts';
import { protocols, rebalancePhases } from '../../config/group.ts';
import { activityKind, duration } from '../activity.ts';
import { onMember } from '../on-client.ts';

export const leaveGroup = activityKind({
  name: 'leave-group',
  does: 'a member closes its consumer and rejoins with a new one after `durationMs`, using `protocol` if it is set. With `during`, it first waits for that phase of a rebalance, and stays if healing begins first',
  by: 'member',
  ofGroups: true,
  weight: 3,
  fields: {
    durationMs: duration,
    protocol: z.enum(protocols).optional(),
    during: z.enum([...rebalancePhases.classic, ...rebalancePhases.consumer]).optional(),
  },
  generate(random, { groups }) {
    const member = onMember(groups, random);
    if (member === null) return null;
    const durationMs = pickOne([0, 500, 3_000, 10_000], random);
    const switches = random.int(4) === 0;
    const protocol = pickOne(protocols, random);
    return { by: member.by, durationMs, ...(switches ? { protocol } : {}) };
  },
  async run({ durationMs, during, protocol }, actor) {
    const about = {
      group: actor.group,
      durationMs,
      protocol: protocol ?? null,
      ...(during && { during }),
    };
    const leave = () =>
      actor.perform({ kind: 'leave-group', about }, async () => {
        await actor.leave();
        await new Promise<void>((resolve) => actor.timers.after(msToMicros(durationMs), resolve));
        actor.join(protocol);
      });
    if (during === undefined) await leave();
    else actor.onPhase(during, leave);
  },
});

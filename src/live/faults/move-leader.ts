import { liveKind } from './kind.ts';

const leaderOf = /^leader of (.+)$/;
const coordinatorOf = /^coordinator of (.+)$/;
const transactionsOf = /^transaction coordinator of (.+)$/;

/** For good: nothing is put back at the end. */
export const moveLeader = liveKind({
  name: 'move-leader',
  description:
    'moves leadership to another in-sync replica without stopping a broker. The target is `leader of <partition>`, `coordinator of <group>` or `transaction coordinator of <transactional id>`',
  fields: {},
  async inject({ target }, _, faultContext) {
    const named = (form: RegExp): string | undefined => form.exec(target)?.[1];
    const [group, transactionalId] = [named(coordinatorOf), named(transactionsOf)];
    let partition = named(leaderOf);
    if (group !== undefined) partition = faultContext.partitionOfGroup(group);
    if (transactionalId !== undefined)
      partition = faultContext.partitionOfTransactions(transactionalId);
    if (partition === undefined) {
      throw new RangeError(
        `move-leader needs a partition leader or a coordinator as its target, not "${target}"`,
      );
    }
    await faultContext.moveLeader(partition);
    return { end: () => {}, effect: () => ({ moved: 1 }) };
  },
});

import { liveKind } from './kind.ts';

const leaderOf = /^leader of (.+)$/;
const coordinatorOf = /^coordinator of (.+)$/;
const transactionsOf = /^transaction coordinator of (.+)$/;

/** For good: nothing is put back at the end. */
export const moveLeader = liveKind({
  name: 'move-leader',
  does: 'moves leadership to another in-sync replica without stopping a broker. The target is `leader of <partition>`, `coordinator of <group>` or `transaction coordinator of <transactional id>`',
  fields: {},
  async strike({ target }, _, arena) {
    const named = (form: RegExp): string | undefined => form.exec(target)?.[1];
    const [group, transactionalId] = [named(coordinatorOf), named(transactionsOf)];
    let partition = named(leaderOf);
    if (group !== undefined) partition = arena.partitionOfGroup(group);
    if (transactionalId !== undefined) partition = arena.partitionOfTransactions(transactionalId);
    if (partition === undefined) {
      throw new RangeError(
        `move-leader needs a partition leader or a coordinator as its target, not "${target}"`,
      );
    }
    await arena.moveLeader(partition);
    return { end: () => {}, effect: () => ({ moved: 1 }) };
  },
});

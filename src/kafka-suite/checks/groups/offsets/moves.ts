/** How the position of each member moved in each partition that it read. */
import type { Micros, Offset } from '../../../../base/ids.ts';
import { noCase } from '../../../../harness/check/exit.ts';
import type { Commit, Start, Stay } from '../../../history/groups.ts';
import type { History } from '../../../history/history.ts';
import { plainNameOf } from '../../../model/incarnations.ts';

/** A poll or a commit whose offset is compared with the member's position before it. */
export interface Move {
  readonly stay: Stay;
  readonly partition: string;
  readonly atUs: Micros;
  /** The position before; -1 if the member starts by its reset policy and has no records yet. */
  readonly from: Offset;
  /** The first offset of the poll, or the committed offset. */
  readonly to: Offset;
  /** Where the member started, if it has received no record since. */
  readonly start: Start | null;
  /** Null for a poll. */
  readonly commit: Commit | null;
}

interface Cursor {
  next: Offset;
  start: Start | null;
}

/** In the order of time. */
export function movesOf({ groups, polls }: History): Move[] {
  const { commits, starts, stays } = groups;
  const cursors = new Map<string, Cursor>();
  /** By plain name. Other clients report no starts, so their positions are not known. */
  const started = new Set<string>();
  const moves: Move[] = [];
  const add = (
    id: number,
    partition: string,
    { atUs, to, commit }: Pick<Move, 'atUs' | 'to' | 'commit'>,
  ) => {
    const cursor = cursors.get(`${id}/${partition}`);
    if (cursor !== undefined)
      moves.push({
        stay: stays[id]!,
        partition,
        from: cursor.next,
        start: cursor.start,
        atUs,
        to,
        commit,
      });
    return cursor;
  };
  let [nextStart, nextPoll] = [0, 0];
  const advanceTo = (untilUs: Micros): void => {
    while (nextStart < starts.length || nextPoll < polls.length) {
      const startUs = starts[nextStart]?.atUs ?? Infinity;
      const pollUs = polls[nextPoll]?.atUs ?? Infinity;
      if (Math.min(startUs, pollUs) > untilUs) return noCase;
      if (startUs <= pollUs) {
        const start = starts[nextStart++]!;
        cursors.set(`${start.stay}/${start.partition}`, { next: start.position, start });
        started.add(`${start.stay}/${plainNameOf(start.partition)}`);
        continue; // no case
      }
      const { atUs, offsets, partition, stay } = polls[nextPoll++]!;
      if (stay === null || offsets.length === 0) continue; // no case
      if (!started.has(`${stay}/${plainNameOf(partition)}`)) continue; // no case
      add(stay, partition, { atUs, to: offsets[0]!, commit: null });
      // A member reads on in a recreated topic without a new start.
      cursors.set(`${stay}/${partition}`, { next: offsets.at(-1)! + 1, start: null });
    }
  };
  for (const commit of commits) {
    advanceTo(commit.invokedUs);
    for (const { offset, partition } of commit.offsets) {
      const cursor = add(commit.stay, partition, { atUs: commit.invokedUs, to: offset, commit });
      // The commit shows where the reset policy has placed the member.
      if (cursor?.next === -1) Object.assign(cursor, { next: offset, start: null });
    }
  }
  advanceTo(Infinity);
  return moves;
}

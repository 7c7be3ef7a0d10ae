/** Explains why a group skipped or repeated a record, from what had happened by that moment. */

import type { Micros, Offset } from '../../../base/ids.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import { noCase } from '../../../harness/check/exit.ts';
import type { Commit } from '../../history/groups.ts';
import type { ToldOffset } from '../../model/groups/group-log.ts';
import { hasPredecessor, plainNameOf, topicOf } from '../../model/incarnations.ts';
import type { Case } from '../contract.ts';
import {
  abandonedCommitArrived,
  offsetsExpired,
  offsetsMoved,
  removedBeforeRead,
  resetByPolicy,
  topicReplaced,
} from './excuses.ts';
import { unansweredCommits } from './offsets/abandoned.ts';
import { type Move, movesOf } from './offsets/moves.ts';
import { Recreated } from './offsets/recreated.ts';

/** The records from `low` up to, but not including, `high` may be skipped or repeated. */
interface Jump {
  readonly atUs: Micros;
  readonly direction: 'skips' | 'repeats';
  readonly low: Offset;
  readonly high: Offset;
  readonly excuse: Excuse;
}

export interface GroupRecord {
  readonly group: string;
  readonly partition: string;
  readonly offset: Offset;
}

const movingKinds: readonly string[] = ['reset-offsets', 'delete-offsets', 'delete-group'];

/** Whether an administrator had asked by then to change this offset of the group. */
export function wasAskedToMove(
  { history }: Pick<Case, 'history'>,
  { group, partition }: Omit<GroupRecord, 'offset'>,
  atUs: Micros,
): boolean {
  return history.operations.all.some(
    ({ about, completedUs, doubtful, invokedUs, kind, outcome }) =>
      movingKinds.includes(kind) &&
      about.group === group &&
      (about.topic ?? topicOf(partition)) === topicOf(partition) &&
      invokedUs <= atUs &&
      // A request can fail for one partition and succeed for another.
      (doubtful || outcome === 'pending' || outcome === 'info' || completedUs >= atUs),
  );
}

export class MovedOffsets {
  readonly #given: Case;
  readonly #jumps = new Map<string, Jump[]>();
  readonly #recreated = new Map<string, Recreated>();
  readonly moves: readonly Move[];

  constructor(given: Case) {
    this.#given = given;
    this.moves = movesOf(given.history);
    for (const move of this.moves) if (move.from !== move.to) this.#addReset(move);
    for (const log of given.groups.all)
      for (const partition of log.partitions)
        for (const [told, before] of log.changes(partition))
          if (told.isReset || told.isLoaded) this.#addChange(log.group, partition, told, before);
          else if (told.offset < before) this.#addRewind(log.group, partition, told, before);
  }

  /**
   * The excuse if the record's topic was deleted, or the group may confuse it with a previous one.
   */
  whyReplaced({ group, partition, offset }: GroupRecord, atUs: Micros): Excuse | null {
    if (this.#given.isDeleted(partition, atUs)) return topicReplaced;
    if (!hasPredecessor(partition)) return null;
    const key = `${group}/${partition}`;
    const known = this.#recreated.get(key) ?? new Recreated(this.#given.history, group, partition);
    this.#recreated.set(key, known);
    return offset >= (known.resumption(atUs)?.offset ?? Infinity) ? null : topicReplaced;
  }

  /** `atUs`: when the group moved past the record without it. */
  whySkipped(record: GroupRecord, atUs: Micros): Excuse | null {
    const { partition, offset } = record;
    const { deletedBelow, isCompacted } = this.#given;
    if (offset < deletedBelow(partition, atUs) || isCompacted(partition, offset, atUs))
      return removedBeforeRead;
    return this.#over(record, 'skips', atUs)[0]?.excuse ?? null;
  }

  /** `atUs`: when the group handled the record again. `repeat`: 1 for the first repetition. */
  whyRepeated(record: GroupRecord, atUs: Micros, repeat = 1): Excuse | null {
    return this.#over(record, 'repeats', atUs)[repeat - 1]?.excuse ?? null;
  }

  #over(record: GroupRecord, direction: Jump['direction'], atUs: Micros): Jump[] {
    const { group, partition, offset } = record;
    const own = this.#jumps.get(`${group}/${partition}`) ?? [];
    // A coordinator knows the partition of a recreated topic by its plain name.
    const plain = hasPredecessor(partition)
      ? this.#jumps.get(`${group}/${plainNameOf(partition)}`)
      : undefined;
    const changes = plain?.filter(({ excuse }) => excuse !== resetByPolicy) ?? [];
    return [...own, ...changes].filter(
      (one) =>
        one.direction === direction && one.atUs <= atUs && one.low <= offset && offset < one.high,
    );
  }

  #add(group: string, partition: string, jump: Jump): void {
    const key = `${group}/${partition}`;
    const jumps = this.#jumps.get(key);
    if (jumps === undefined) this.#jumps.set(key, [jump]);
    else jumps.push(jump);
  }

  /** The log start can also move back, if a new leader has deleted less. */
  #addReset({ stay: { group }, partition, atUs, from, to, commit, start }: Move): void {
    const { deletedBelow, groups, guarantees } = this.#given;
    if (from >= deletedBelow(partition, atUs)) return noCase;
    // The first start of a group skips nothing: its guarantee begins there.
    if (from < 0 && !groups.find(group)?.between(plainNameOf(partition), 0, start!.atUs).length)
      return noCase;
    const jump = { atUs, excuse: resetByPolicy };
    if (to > from && guarantees.groups.get(group)?.reset === 'latest')
      this.#add(group, partition, { ...jump, direction: 'skips', low: from, high: to });
    if (to < from && commit === null)
      this.#add(group, partition, { ...jump, direction: 'repeats', low: to, high: from });
  }

  #addChange(group: string, partition: string, told: ToldOffset, before: Offset): void {
    const { atUs, offset, removal } = told;
    const wasAsked = wasAskedToMove(this.#given, { group, partition }, atUs);
    // A coordinator that loads a removal does not know its cause.
    const mayHaveExpired =
      removal === 'expired' ||
      (offset < 0 && removal === null && this.#given.guarantees.groups.get(group)?.offsetsExpire);
    if (!wasAsked && !mayHaveExpired) return noCase;
    const jump = {
      atUs,
      excuse: wasAsked && removal !== 'expired' ? offsetsMoved : offsetsExpired,
    };
    if (offset > before)
      this.#add(group, partition, { ...jump, direction: 'skips', low: before, high: offset });
    const high = Math.max(before, this.#highestStaged(group, partition, atUs));
    if (offset < high)
      this.#add(group, partition, { ...jump, direction: 'repeats', low: offset, high });
  }

  /** Kafka accepts a delayed copy of a commit for as long as its member keeps the same epoch. */
  #addRewind(group: string, partition: string, { atUs, offset }: ToldOffset, high: Offset): void {
    const { commits, members, stays } = this.#given.history.groups;
    const same = commits.filter(
      ({ invokedUs, offsets, stay }) =>
        invokedUs <= atUs &&
        stays[stay]!.group === group &&
        offsets.some((one) => one.offset === offset && plainNameOf(one.partition) === partition),
    );
    const isOver = ({ completedUs, isTransactional, outcome }: Commit): boolean =>
      !isTransactional && outcome !== 'pending' && completedUs < atUs;
    if (same.length === 0 || !same.every(isOver)) return noCase;
    const excuse = abandonedCommitArrived;
    // Only the built-in client records its requests.
    const senders = members.filter(({ stay }) => stay.group === group);
    const copies =
      senders.length === 0
        ? this.#given.served.overtaken.count(group, partition, offset, atUs)
        : senders.reduce((sum, one) => sum + unansweredCommits(one, partition, offset, atUs), 0);
    const earlier = this.#jumps.get(`${group}/${partition}`) ?? [];
    const arrived = earlier.filter((one) => one.excuse === excuse && one.low === offset).length;
    if (arrived >= copies) return noCase;
    this.#add(group, partition, { atUs, excuse, direction: 'repeats', low: offset, high });
  }

  /** A reset also overrides an offset whose transaction is still open. */
  #highestStaged(group: string, partition: string, atUs: Micros): Offset {
    const isStaged = (one: Move): boolean =>
      one.commit?.isTransactional === true &&
      one.atUs <= atUs &&
      plainNameOf(one.partition) === partition &&
      one.stay.group === group;
    return this.moves.reduce((high, one) => (isStaged(one) ? Math.max(high, one.to) : high), -1);
  }
}

const known = new WeakMap<Case, MovedOffsets>();

/** Several checks of one trial share it. */
export function movedOffsetsOf(given: Case): MovedOffsets {
  const moved = known.get(given) ?? new MovedOffsets(given);
  known.set(given, moved);
  return moved;
}

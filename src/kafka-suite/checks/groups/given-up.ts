/**
 * Verifies that a member with auto-commit has committed all it was delivered when it gives up a
 * partition. It does not verify partitions that a member loses.
 */
import { getOrCreate } from '../../../base/collections.ts';
import type { Offset } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { noCase } from '../../../harness/check/exit.ts';
import type { Commit, OwnershipChange, Stay } from '../../history/groups.ts';
import type { Case, Checker } from '../contract.ts';
import { memberEvidence } from '../evidence.ts';
import { commitFailed, resetByPolicy } from './excuses.ts';
import { commitsBeforeRevoking } from './properties.ts';
import { whyAmbiguous } from './unclear.ts';

/** What one member did with one partition since it was told that it owns it. */
interface Work {
  /** Behind what it was handed; −1: nothing. */
  behind: Offset;
  commit: { readonly by: Commit; readonly offset: Offset } | null;
}

export const checkGivenUp: Checker = (given, report) => {
  const { ownership, stays } = given.history.groups;
  if (!stays.some(({ commitsItself }) => commitsItself)) return noCase;
  const works = new Works(given);
  for (const change of ownership) {
    const stay = stays[change.stay]!;
    if (!stay.commitsItself) continue; // no case
    for (const partition of change.partitions) {
      const { behind, commit } = works.take(change, partition);
      if (change.does !== 'revoked' || behind < 0) continue; // no case
      const { by, group } = stay;
      const { atUs } = change;
      atRisk(commitsBeforeRevoking, { group, partition });
      const hasTried = commit !== null && commit.offset >= behind;
      if (hasTried && commit.by.outcome === 'ok' && commit.by.completedUs <= atUs) {
        continue; // holds
      }
      // A member that is out of range has no position to commit.
      const isOutOfRange = behind < given.deletedBelow(partition, atUs);
      const excusedBy = hasTried
        ? commitFailed
        : isOutOfRange
          ? resetByPolicy
          : whyAmbiguous(given, partition, atUs);
      report(commitsBeforeRevoking, {
        about: { group, partition, by, committed: hasTried ? -1 : (commit?.offset ?? -1), behind },
        ...{ atUs, partition, group, excusedBy },
        evidence: [memberEvidence(stay, 'read', { atUs, partition, offset: behind - 1 })],
      });
    }
  }
};

/** Goes through polls and commits once, in time. */
class Works {
  readonly #given: Case;
  readonly #works = new Map<string, Work>();
  #polls = 0;
  #commits = 0;

  constructor(given: Case) {
    this.#given = given;
  }

  /** All until that change; what comes after it counts anew. */
  take({ atUs, stay }: OwnershipChange, partition: string): Work {
    const { groups, polls } = this.#given.history;
    for (; (polls[this.#polls]?.atUs ?? Infinity) <= atUs; this.#polls++) {
      const poll = polls[this.#polls]!;
      if (poll.stay !== null && poll.offsets.length > 0)
        this.#of(poll.stay, poll.partition).behind = poll.offsets.at(-1)! + 1;
    }
    for (; (groups.commits[this.#commits]?.invokedUs ?? Infinity) <= atUs; this.#commits++) {
      const by = groups.commits[this.#commits]!;
      for (const each of by.offsets)
        this.#of(by.stay, each.partition).commit = { by, offset: each.offset };
    }
    const work = this.#of(stay, partition);
    this.#works.delete(keyOf(stay, partition));
    return work;
  }

  #of(stay: Stay['id'], partition: string): Work {
    const key = keyOf(stay, partition);
    return getOrCreate(this.#works, key, () => ({ behind: -1, commit: null }));
  }
}

const keyOf = (stay: Stay['id'], partition: string): string => `${stay}/${partition}`;

/**
 * Verifies committed offsets as coordinators store, load and expire them. It does not verify what
 * clients are told, which `commits.ts` does.
 *
 * `committed-offset-durable`: a coordinator that loads finds, for each partition of a group, the
 * record that was committed last, or a later one. `offset-expires-due`: what expires was due, by
 * the coordinator's own clock. `no-stale-commit`: an accepted commit is not signed as of an earlier
 * generation than one that stands before it in the log; of a group whose broker assigns, not as of
 * an epoch since which its member has not had the partition all along (KIP-1251).
 */
import { atRisk } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { OffsetAge } from '../../../kafka/observation.ts';
import type { GroupLog } from '../../model/groups/group-log.ts';
import type { GroupLogs, GroupWatch } from '../../model/groups/group-logs.ts';
import { isOf, type SeenOf } from '../../model/seen.ts';
import type { Report } from '../contract.ts';
import { eventEvidence } from '../evidence.ts';
import { deposedCoordinator } from './excuses.ts';
import { committedOffsetDurable, noStaleCommit, offsetExpiresDue } from './properties.ts';

type Committed = SeenOf<'offset-committed'>;

export function offsetsWatch(report: Report): GroupWatch {
  /** What the coordinators that load at present have found, by partition of theirs. */
  const found = new Map<string, Set<string>>();
  const holdings = new Holdings();
  return {
    record(log, seen, logs) {
      if (isOf(seen, 'member-assigned')) holdings.take(seen, logs);
      if (!isOf(seen, 'offset-committed')) return noCase;
      const { coordinator, leaderEpoch, group, partition } = seen.observation;
      if (!seen.observation.found) {
        checkExpiry(log, seen, report);
        checkOvertaken(log, seen, report);
        checkSignature(log, seen, holdings, report);
        return holds;
      }
      const load = `${coordinator}/${leaderEpoch}`;
      const keys = found.get(load) ?? new Set();
      found.set(load, keys.add(`${group}/${partition}`));
      const known = log.offsets.get(partition);
      if (known === undefined) return noCase;
      atRisk(committedOffsetDurable, { group, partition: coordinator });
      if (known.observation.at > seen.observation.at) reportLost(known, seen, report);
    },
    loaded(logs, seen) {
      const { coordinator, leaderEpoch } = seen.observation;
      const load = `${coordinator}/${leaderEpoch}`;
      const keys = found.get(load);
      found.delete(load);
      for (const log of logs.all) {
        if (log.coordinator !== coordinator) continue; // no case
        for (const [partition, known] of log.offsets) {
          if (keys?.has(`${log.group}/${partition}`) === true) continue; // holds
          if (known.observation.offset >= 0) reportLost(known, seen, report);
        }
      }
    },
  };
}

function reportLost(
  known: Committed,
  seen: Committed | SeenOf<'groups-loaded'>,
  report: Report,
  how = `node ${seen.observation.node} loads`,
): void {
  const { group, partition, offset: owed, coordinator, leaderEpoch } = known.observation;
  // A node that learns late of its election lacks what a later coordinator has committed.
  const excusedBy = seen.observation.leaderEpoch < leaderEpoch ? deposedCoordinator : null;
  const told = isOf(seen, 'offset-committed') ? seen.observation.offset : -1;
  report(committedOffsetDurable, {
    about: { group, partition, owed, told, how },
    atUs: seen.atUs,
    ...{ partition: coordinator, group, excusedBy },
    evidence: [eventEvidence(known), eventEvidence(seen)],
  });
}

/** Offsets count in the order of the log: a transaction that ends late undoes no later commit. */
function checkOvertaken(log: GroupLog, seen: Committed, report: Report): void {
  const { at, partition, stagedAt } = seen.observation;
  const known = log.offsets.get(partition);
  if (stagedAt === undefined || known === undefined || known.observation.found) return noCase;
  if (known.observation.at < at && checkedAt(known.observation) > stagedAt)
    reportLost(known, seen, report, 'an earlier transaction sets');
}

function checkExpiry(log: GroupLog, seen: Committed, report: Report): void {
  const { group, partition, removal, coordinator } = seen.observation;
  if (removal?.why !== 'expired') return noCase;
  atRisk(offsetExpiresDue);
  const { age } = removal;
  // The log shows whether the group ever had members, whatever its coordinator says.
  const hadMembers = age.group === 'simple' && (log.generation?.observation.generation ?? 0) > 0;
  const why = whyNotDue(hadMembers ? { ...age, group: 'empty' } : age);
  if (why === null) return holds;
  const ageMs = age.nowMs - age.commitTimestamp;
  report(offsetExpiresDue, {
    about: { group, partition, why, ageMs, retentionMs: age.retentionMs },
    atUs: seen.atUs,
    partition: coordinator,
    evidence: [eventEvidence(seen)],
  });
}

/** KIP-211: nothing of a group that rebalances, nor of topics that members read. */
function whyNotDue(age: OffsetAge): string | null {
  const { nowMs, retentionMs, group, emptySince, expireTimestamp, isSubscribed } = age;
  if (group === 'rebalancing') return 'the group was rebalancing';
  if (group === 'stable' && isSubscribed !== false) return 'a member was consuming its topic';
  if (expireTimestamp >= 0)
    return nowMs >= expireTimestamp ? null : 'its client requested a longer retention';
  const since = group === 'empty' && emptySince >= 0 ? emptySince : age.commitTimestamp;
  return nowMs - since >= retentionMs ? null : 'it was not old enough';
}

function checkSignature(log: GroupLog, seen: Committed, holdings: Holdings, report: Report): void {
  const { coordinator, generation: signed, group, memberId, partition } = seen.observation;
  if (memberId === '' || signed < 0) return noCase;
  const stale = hasEpochs(log) ? staleEpoch(log, seen, holdings) : staleGeneration(log, seen);
  if (stale === null) return holds;
  const { by, current, why } = stale;
  report(noStaleCommit, {
    about: { group, partition, memberId, signed, current, why },
    atUs: seen.atUs,
    partition: coordinator,
    evidence: [eventEvidence(seen), ...(by === null ? [] : [eventEvidence(by)])],
  });
}

/** Its broker assigns, also while it has no members. */
const hasEpochs = ({ epoch, subscribed }: GroupLog): boolean =>
  subscribed.size > 0 || (epoch?.observation.epoch ?? -1) >= 0;

interface Stale {
  readonly why: string;
  readonly current: number;
  readonly by: SeenOf<'group-generation'> | SeenOf<'member-assigned'> | null;
}

/** A transaction's commit is checked when it comes, though it counts only when that has ended. */
const checkedAt = ({ at, stagedAt = at }: Committed['observation']): number => stagedAt;

function staleGeneration(log: GroupLog, { observation }: Committed): Stale | null {
  const at = checkedAt(observation);
  const by = log.generation;
  if (by === null || by.observation.at > at) return null;
  const { generation: current } = by.observation;
  if (current > 1) atRisk(noStaleCommit, { partition: log.coordinator });
  if (observation.generation >= current - (log.isHandedDown ? 1 : 0)) return null;
  return { why: 'a later generation had begun', current, by };
}

function staleEpoch(log: GroupLog, seen: Committed, holdings: Holdings): Stale | null {
  const { generation: signed, group, memberId, partition } = seen.observation;
  const by = log.assigned.get(memberId) ?? null;
  if (by !== null && by.observation.at > checkedAt(seen.observation)) return null;
  const current = by?.observation.epoch ?? -1;
  if (current > 1) atRisk(noStaleCommit, { partition: log.coordinator });
  if (by !== null && current === -1) return { why: 'it had been evicted', current, by };
  if (by === null || signed >= current || current < 0) return null;
  const since = holdings.since(group, memberId, partition);
  if (since !== null && since <= signed) return null;
  return { why: 'it owns the partition in a later epoch, or no longer owns it', current, by };
}

/** Since which epoch each member has what it has. */
class Holdings {
  readonly #of = new Map<string, ReadonlyMap<string, number>>();
  /** The leader epoch of the newest coordinator that has reported each member. */
  readonly #reporters = new Map<string, number>();

  /** Of what was not seen as it came about, it is not held against anybody since when. */
  take({ observation }: SeenOf<'member-assigned'>, logs: GroupLogs): void {
    const { assigned, epoch, found, group, leaderEpoch, memberId, revoking } = observation;
    const key = `${memberId} ${group}`;
    // A deposed coordinator can report an old record after its successor has moved on.
    if (leaderEpoch < (this.#reporters.get(key) ?? -1)) return noCase;
    this.#reporters.set(key, leaderEpoch);
    const before = this.#of.get(key);
    const now = new Map<string, number>();
    for (const partition of [...assigned, ...revoking].map((each) => logs.named(each))) {
      now.set(partition, before?.get(partition) ?? (found ? 0 : epoch));
    }
    this.#of.set(key, now);
  }

  since(group: string, memberId: string, partition: string): number | null {
    return this.#of.get(`${memberId} ${group}`)?.get(partition) ?? null;
  }
}

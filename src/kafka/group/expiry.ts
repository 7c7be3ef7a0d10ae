/**
 * Takes away what nobody will come back for: offsets whose time is up, offsets of topics that are
 * deleted, and groups in which nothing is left. What goes is said by tombstones in the log, a
 * bounded number in one batch.
 */

import type { WallMs } from '../../base/ids.ts';
import { mark } from '../../base/mark.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { OffsetAge, OffsetRemoval } from '../observation.ts';
import type { Group } from './group.ts';
import type { CommittedOffset, GroupRecord } from './records.ts';
import type { GroupRules } from './rules.ts';
import type { Shard } from './shard.ts';

interface Place {
  readonly topic: string;
  readonly partition: number;
}

/** Tombstones in one batch. */
const mostPerBatch = 1000;

export interface Expiry {
  readonly rules: GroupRules;
  readonly nowMs: WallMs;
  readonly retentionMs: number;
}

/** Tombstones for what has expired in this group, its own last where it is empty then. */
export function expiredRecords(group: Group, expiry: Expiry): GroupRecord[] {
  // As in Kafka, a share group stays until it is deleted.
  if (group.members?.type === 'share') return [];
  const standing = standingOf(group);
  const records: GroupRecord[] = [];
  let left = 0;
  const { offsets } = group;
  for (const entry of offsets.entries()) {
    const { latest, partition, topic } = entry;
    if (latest === null) continue;
    const { commitTimestamp, expireTimestamp } = latest;
    const age: OffsetAge = {
      nowMs: expiry.nowMs,
      retentionMs: expiry.retentionMs,
      commitTimestamp,
      expireTimestamp,
      group: standing,
      emptySince: group.members?.emptySinceMs ?? -1,
      isSubscribed: group.members?.isSubscribed(topic) ?? null,
    };
    const isStaged = offsets.isUnstable(topic, partition) && expiry.rules.sparesStaged();
    if (!isStaged && expiry.rules.offsetExpires(age)) {
      mark('offset-expired');
      records.push(tombstone(group.id, entry, { why: 'expired', age }));
    } else left += 1;
  }
  // Also of a group that somebody asked to join, and nobody did.
  const hasMore = group.stored !== null || group.members !== null || offsets.hasStaged;
  if (offsets.hasStaged && expiry.rules.sparesStaged()) left += 1;
  if (left === 0 && hasMore && (standing === 'empty' || standing === 'simple')) {
    // A group that goes takes all with it.
    for (const { partition, topic } of offsets.stagedOffsets())
      records.push({ kind: 'offset', group: group.id, topic, partition, value: null });
    records.push(...tombstonesOf(group));
  }
  return records;
}

/** For what is kept of members, where the group's record alone speaks of them too. */
const tombstonesOf = ({ id, members }: Group): readonly GroupRecord[] =>
  members?.tombstones() ?? [{ kind: 'group', group: id, value: null }];

function standingOf({ members, stored }: Group): OffsetAge['group'] {
  if (members === null) return stored === null ? 'simple' : 'empty';
  if (members.isEmpty) return members.protocolType === '' ? 'simple' : 'empty';
  return members.state === 'Stable' ? 'stable' : 'rebalancing';
}

/**
 * Tombstones for all offsets of topics that had these names. What was committed for the topic that
 * has the name now stays: the news of a deletion may come late.
 */
export function recordsOfDeletedTopics(
  shard: Shard,
  topics: ReadonlySet<string>,
  image: MetadataImage,
): GroupRecord[] {
  const isOfPresent = (topic: string, offset: CommittedOffset | null): boolean =>
    offset !== null && offset.topicId === image.topicsByName.get(topic)?.id;
  const records: GroupRecord[] = [];
  for (const group of shard.groups.values()) {
    const { offsets } = group;
    // A tombstone would take these away as well.
    const staged = [...offsets.stagedOffsets()].filter((one) => isOfPresent(one.topic, one.value));
    const spared = new Set(staged.map(({ partition, topic }) => `${topic}-${partition}`));
    for (const entry of kept(group)) {
      const { partition, topic } = entry;
      if (!topics.has(topic) || spared.has(`${topic}-${partition}`)) continue;
      if (isOfPresent(topic, offsets.latest(topic, partition))) continue;
      records.push(tombstone(group.id, entry, { why: 'topic-deleted' }));
    }
  }
  return records;
}

/** Tombstones for all that a group keeps. */
export function recordsOfDeletedGroup(group: Group): GroupRecord[] {
  const records: GroupRecord[] = [];
  for (const entry of kept(group)) records.push(tombstone(group.id, entry, { why: 'asked' }));
  // Also where no record speaks of it, so that it goes from memory in the same way.
  records.push(...tombstonesOf(group));
  return records;
}

/** Partitions for which a group has an offset, or an open transaction may leave it one. */
function* kept({ offsets }: Group): Generator<Place> {
  for (const entry of offsets.entries()) if (entry.latest !== null) yield entry;
  for (const staged of offsets.stagedOffsets()) {
    if (offsets.latest(staged.topic, staged.partition) === null) yield staged;
  }
}

/** In batches of bounded size; each stands for itself, and what fails is due again. */
export function writeTombstones(shard: Shard, records: readonly GroupRecord[]): void {
  for (let at = 0; at < records.length; at += mostPerBatch) {
    shard.write(records.slice(at, at + mostPerBatch), () => {});
  }
}

const tombstone = (
  group: string,
  { topic, partition }: Place,
  removal: OffsetRemoval,
): GroupRecord => ({ kind: 'offset', group, topic, partition, value: null, removal });

/**
 * The records and the response for a heartbeat of a share group, as pure functions. Partitions are
 * not exclusive, so a member takes its target assignment at once and revokes nothing.
 */

import type { shareGroupHeartbeatApi } from '../../protocol/apis/76-share-group-heartbeat.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { RequestOf } from '../../protocol/schema.ts';
import { partitionKey } from '../../share/keys.ts';
import type { ShareAssignment, ShareTopic } from './assignor.ts';
import { assignShares, placesOf } from './assignor.ts';
import type { ShareGroupRecord, ShareValue } from './records.ts';
import { memberRecordKinds } from './records.ts';
import type { StoredShareGroup } from './stored.ts';
import { shareEpochRecord } from './stored.ts';

export interface ShareHeartbeat extends RequestOf<typeof shareGroupHeartbeatApi> {
  readonly clientId: string;
  readonly clientHost: string;
}

export interface ShareHeartbeatResult {
  readonly records: readonly ShareGroupRecord[];
  readonly memberEpoch: number;
  /** Null if the member already has it. */
  readonly assignment: ShareAssignment | null;
}

type Subscriptions = ReadonlyMap<string, ShareValue<'member'>>;

const isEqual = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

const targetEpochRecord = (assignmentEpoch: number): ShareGroupRecord => ({
  kind: 'targetEpoch',
  memberId: '',
  value: { assignmentEpoch },
});

export const subscribedNames = (members: Subscriptions): ReadonlySet<string> =>
  new Set([...members.values()].flatMap((member) => member.subscribedTopicNames));

/** `assignable` has the partitions that exist and have state. Returns an error code to refuse. */
export function shareHeartbeat(
  group: StoredShareGroup,
  request: ShareHeartbeat,
  assignable: readonly ShareTopic[],
  maxSize: number,
): ShareHeartbeatResult | number {
  const { memberId, memberEpoch, clientId, clientHost, subscribedTopicNames: names } = request;
  const known = group.tables.member.get(memberId);
  const current = group.tables.current.get(memberId);
  if (known === undefined && memberEpoch >= 0 && group.tables.member.size >= maxSize)
    return errorCode.groupMaxSizeReached;
  if (known === undefined && memberEpoch !== 0) return errorCode.unknownMemberId;
  if (memberEpoch < 0)
    return { records: shareMemberRemoval(group, memberId), memberEpoch, assignment: null };
  // The previous epoch means that a response was lost.
  if (![0, current?.memberEpoch, current?.previousMemberEpoch].includes(memberEpoch))
    return errorCode.fencedMemberEpoch;

  const records: ShareGroupRecord[] = [];
  const subscribedTopicNames = [...new Set(names ?? known?.subscribedTopicNames)].sort();
  const rackId = request.rackId ?? known?.rackId ?? null;
  const member = { rackId, clientId, clientHost, subscribedTopicNames };
  if (!isEqual(member, known)) records.push({ kind: 'member', memberId, value: member });
  const members = new Map(group.tables.member).set(memberId, member);
  const wanted = subscribedNames(members);
  const topics = assignable.filter(({ topicName }) => wanted.has(topicName));

  let { epoch } = group;
  const resubscribes = !isEqual(subscribedTopicNames, known?.subscribedTopicNames);
  if (resubscribes || (epoch === group.targetEpoch && !isTargeted(group, topics)))
    records.push(shareEpochRecord(++epoch));
  const targets = epoch > group.targetEpoch ? newTargets(group, members, topics) : null;
  for (const [id, value] of targets ?? []) {
    if (!isEqual(value, group.tables.target.get(id)))
      records.push({ kind: 'target', memberId: id, value });
  }
  if (targets !== null) records.push(targetEpochRecord(epoch));

  const assignedPartitions = (targets ?? group.tables.target).get(memberId)?.topicPartitions ?? [];
  if (current?.memberEpoch !== epoch) {
    const previousMemberEpoch = current?.memberEpoch ?? 0;
    const value = { memberEpoch: epoch, previousMemberEpoch, state: 0, assignedPartitions };
    records.push({ kind: 'current', memberId, value });
  }
  const isNews = names !== null || !isEqual(assignedPartitions, current?.assignedPartitions);
  return { records, memberEpoch: epoch, assignment: isNews ? assignedPartitions : null };
}

export function shareMemberRemoval(group: StoredShareGroup, memberId: string): ShareGroupRecord[] {
  const epoch = group.epoch + 1;
  return [
    ...memberRecordKinds.map((kind) => ({ kind, memberId, value: null })),
    shareEpochRecord(epoch),
    ...(group.tables.member.size === 1 ? [targetEpochRecord(epoch)] : []),
  ];
}

/** Whether the target assignment has exactly these partitions. */
function isTargeted(group: StoredShareGroup, topics: readonly ShareTopic[]): boolean {
  const targets = [...group.tables.target.values()].flatMap((target) => target.topicPartitions);
  const targeted = new Set(placesOf(targets).map(partitionKey));
  const wanted = placesOf(topics).map(partitionKey);
  return wanted.length === targeted.size && wanted.every((key) => targeted.has(key));
}

function newTargets(
  group: StoredShareGroup,
  members: Subscriptions,
  topics: readonly ShareTopic[],
): Map<string, ShareValue<'target'>> {
  const subscribers = [...members].map(([id, member]) => ({
    topics: member.subscribedTopicNames,
    previous: group.tables.target.get(id)?.topicPartitions ?? [],
  }));
  const assigned = assignShares(subscribers, topics);
  return new Map([...members.keys()].map((id, at) => [id, { topicPartitions: assigned[at]! }]));
}

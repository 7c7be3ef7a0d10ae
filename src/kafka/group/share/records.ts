/** The records of share groups in `__consumer_offsets`, in Kafka's formats. */

import { readVersioned, versionOf } from '../../coordinator/versioned.ts';
import { encodeVersioned } from '../../protocol/message.ts';
import type { Decoded, Message } from '../../protocol/schema.ts';
import {
  arrayOf,
  arrayOfStructs,
  defineMessage,
  int8,
  int32,
  int64,
  noVersion,
  string,
  uuid,
} from '../../protocol/schema.ts';
import type { KeyAndValue } from '../consumer/records.ts';

const assignment = arrayOfStructs({ topicId: uuid(), partitions: arrayOf(int32()) });
const topics = arrayOfStructs({
  topicId: uuid(),
  topicName: string(),
  partitions: arrayOf(int32()),
});

/** In the order of their key versions, which start at 10. */
const values = {
  member: {
    rackId: string({ nullable: true }),
    clientId: string(),
    clientHost: string(),
    subscribedTopicNames: arrayOf(string()),
  },
  epoch: { epoch: int32(), metadataHash: int64() },
  targetEpoch: { assignmentEpoch: int32() },
  target: { topicPartitions: assignment },
  current: {
    memberEpoch: int32(),
    previousMemberEpoch: int32(),
    state: int8(),
    assignedPartitions: assignment,
  },
  topics: {
    initializingTopics: topics,
    initializedTopics: topics,
    deletingTopics: arrayOfStructs({ topicId: uuid(), topicName: string() }),
  },
};
const firstVersion = 10;

export type ShareRecordKind = keyof typeof values;
export type ShareValue<Kind extends ShareRecordKind> = Decoded<(typeof values)[Kind]>;

/** `memberId` is empty in the records of the group itself. A null value deletes. */
export type ShareGroupRecord = {
  [Kind in ShareRecordKind]: {
    readonly kind: Kind;
    readonly memberId: string;
    readonly value: ShareValue<Kind> | null;
  };
}[ShareRecordKind];

export const memberRecordKinds: readonly ShareRecordKind[] = ['current', 'target', 'member'];

const formats = (Object.keys(values) as ShareRecordKind[]).map((kind, at) => {
  const version = firstVersion + at;
  const memberId = string({ since: memberRecordKinds.includes(kind) ? 0 : noVersion });
  const key = defineMessage({
    name: `ShareGroupKey${version}`,
    versions: [version, version],
    flexibleFrom: noVersion,
    fields: { groupId: string(), memberId },
  });
  const value: Message = defineMessage({
    name: `ShareGroupValue${version}`,
    versions: [0, 0],
    flexibleFrom: 0,
    fields: values[kind],
  });
  return { kind, version, key, value };
});

export function encodeShareRecord(
  groupId: string,
  { kind, memberId, value }: ShareGroupRecord,
): KeyAndValue {
  const format = formats.find((one) => one.kind === kind)!;
  return {
    key: encodeVersioned(format.key, format.version, { groupId, memberId }),
    value: value && encodeVersioned(format.value, 0, value),
  };
}

/** Null if the key is not a share group's. Throws a MalformedError if the record is damaged. */
export function decodeShareRecord(
  key: Uint8Array,
  value: Uint8Array | null,
): { readonly group: string; readonly record: ShareGroupRecord } | null {
  const format = formats[versionOf(key) - firstVersion];
  if (format === undefined) return null;
  const { groupId, memberId } = readVersioned(format.key, key);
  const record = {
    kind: format.kind,
    memberId,
    value: value && readVersioned(format.value, value),
  };
  return { group: groupId, record: record as ShareGroupRecord };
}

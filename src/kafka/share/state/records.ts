/** The records of `__share_group_state`, in Kafka's formats: snapshots, and updates to them. */

import type { LeaderEpoch, Offset, WallMs } from '../../../base/ids.ts';
import { readVersioned, versionOf } from '../../coordinator/versioned.ts';
import type { KeyAndValue } from '../../group/consumer/records.ts';
import { encodeVersioned } from '../../protocol/message.ts';
import {
  arrayOfStructs,
  defineMessage,
  int8,
  int16,
  int32,
  int64,
  noVersion,
  string,
  uuid,
} from '../../protocol/schema.ts';
import type { ShareKey } from '../keys.ts';
import type { StateBatch } from './batches.ts';
import { mergeBatches } from './batches.ts';

/** Version 0 is the key of a snapshot, and version 1 that of an update. */
const stateKey = defineMessage({
  name: 'ShareStateKey',
  versions: [0, 1],
  flexibleFrom: noVersion,
  fields: { groupId: string(), topicId: uuid(), partition: int32() },
});

const progress = {
  leaderEpoch: int32(),
  startOffset: int64(),
  deliveryCompleteCount: int32({ default: -1, tag: 0 }),
};
const stateBatches = arrayOfStructs({
  firstOffset: int64(),
  lastOffset: int64(),
  deliveryState: int8(),
  deliveryCount: int16(),
});

const snapshotValue = defineMessage({
  name: 'ShareSnapshotValue',
  versions: [0, 0],
  flexibleFrom: 0,
  fields: {
    snapshotEpoch: int32(),
    stateEpoch: int32(),
    ...progress,
    createTimestamp: int64(),
    writeTimestamp: int64(),
    stateBatches,
  },
});

const updateValue = defineMessage({
  name: 'ShareUpdateValue',
  versions: [0, 0],
  flexibleFrom: 0,
  fields: { snapshotEpoch: int32(), ...progress, stateBatches },
});

export interface ShareProgress {
  readonly leaderEpoch: LeaderEpoch;
  /** −1 until the first leader has chosen it. */
  readonly startOffset: Offset;
  /** How many records from the start offset on are acknowledged or archived; −1 if unknown. */
  readonly deliveryCompleteCount: number;
  readonly stateBatches: readonly StateBatch[];
}

export interface ShareState extends ShareProgress {
  readonly snapshotEpoch: number;
  /** Rises when the state is reset, and fences leaders that loaded it before. */
  readonly stateEpoch: number;
}

/** A snapshot of null deletes the state. */
export type StateChange =
  { readonly snapshot: ShareState | null } | { readonly update: Omit<ShareState, 'stateEpoch'> };

export type ShareStateRecord = StateChange & { readonly key: ShareKey };

export function encodeStateRecord(record: ShareStateRecord, nowMs: WallMs): KeyAndValue {
  const key = encodeVersioned(stateKey, 'update' in record ? 1 : 0, record.key);
  if ('update' in record) return { key, value: encodeVersioned(updateValue, 0, record.update) };
  const { snapshot } = record;
  const times = { createTimestamp: nowMs, writeTimestamp: nowMs };
  return { key, value: snapshot && encodeVersioned(snapshotValue, 0, { ...snapshot, ...times }) };
}

/** Null for an unknown kind of record. Throws a MalformedError if the record is damaged. */
export function decodeStateRecord(
  keyBytes: Uint8Array,
  value: Uint8Array | null,
): ShareStateRecord | null {
  const kind = versionOf(keyBytes);
  if (kind > 1) return null;
  const key = readVersioned(stateKey, keyBytes);
  if (kind === 0) return { key, snapshot: value && readVersioned(snapshotValue, value) };
  return value && { key, update: readVersioned(updateValue, value) };
}

export const afterUpdate = (state: ShareState, update: ShareProgress): ShareState => ({
  ...state,
  ...update,
  stateBatches: mergeBatches(state.stateBatches, update.stateBatches, update.startOffset),
});

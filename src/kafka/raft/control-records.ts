/**
 * The quorum's own records in the metadata log and its snapshots. They stand in control batches;
 * the key is a version and a type, 16 bits each. LeaderChange opens each leader's epoch.
 * KRaftVersion and Voters record the voter set (KIP-853). A header and a footer enclose a snapshot.
 */
import {
  type LeaderEpoch,
  type NodeId,
  type Offset,
  type WallMs,
  zeroUuid,
} from '../../base/ids.ts';
import { decodeMessage, encodeMessage } from '../protocol/message.ts';
import {
  arrayOfStructs,
  defineMessage,
  int16,
  int32,
  int64,
  string,
  struct,
  uint16,
  uuid,
} from '../protocol/schema.ts';
import { buildBatch } from '../records/builder.ts';
import { type VoterSet, voterSet } from './voters/voter-set.ts';

export interface ControlRecord {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
}

export interface LeaderChange {
  readonly leaderId: NodeId;
  readonly voters: readonly NodeId[];
  readonly grantingVoters: readonly NodeId[];
}

const types = { leaderChange: 2, header: 3, footer: 4, kraftVersion: 5, voters: 6 } as const;

const version0 = { versions: [0, 0], flexibleFrom: 0 } as const;

const headerMessage = defineMessage({
  name: 'SnapshotHeaderRecord',
  ...version0,
  fields: { version: int16(), lastContainedLogTimestamp: int64() },
});

const footerMessage = defineMessage({
  name: 'SnapshotFooterRecord',
  ...version0,
  fields: { version: int16() },
});

const kraftVersionMessage = defineMessage({
  name: 'KRaftVersionRecord',
  ...version0,
  fields: { version: int16(), kRaftVersion: int16() },
});

const leaderChangeMessage = defineMessage({
  name: 'LeaderChangeMessage',
  ...version0,
  fields: {
    version: int16(),
    leaderId: int32(),
    voters: arrayOfStructs({ voterId: int32() }),
    grantingVoters: arrayOfStructs({ voterId: int32() }),
  },
});

const votersMessage = defineMessage({
  name: 'VotersRecord',
  ...version0,
  fields: {
    version: int16(),
    voters: arrayOfStructs({
      voterId: int32(),
      voterDirectoryId: uuid(),
      endpoints: arrayOfStructs({ name: string(), host: string(), port: uint16() }),
      kRaftVersionFeature: struct({ minSupportedVersion: int16(), maxSupportedVersion: int16() }),
    }),
  },
});

const recordOf = (type: number, value: Uint8Array): ControlRecord => ({
  key: Uint8Array.of(0, 0, 0, type),
  value,
});

/** Null for a record of another type. */
function valueIf(type: number, { key, value }: ControlRecord): Uint8Array | null {
  return key !== null && key[2] === 0 && key[3] === type ? value : null;
}

export function leaderChangeRecord(change: LeaderChange): ControlRecord {
  const value = encodeMessage(leaderChangeMessage, 0, {
    version: 0,
    leaderId: change.leaderId,
    voters: change.voters.map((voterId) => ({ voterId })),
    grantingVoters: change.grantingVoters.map((voterId) => ({ voterId })),
  });
  return recordOf(types.leaderChange, value);
}

/** The VotersRecord of `set`, after a KRaftVersionRecord if `withVersion`. */
export function votersRecords(
  { voters, directories, isDynamic }: VoterSet,
  withVersion: boolean,
  listenerName: string,
): ControlRecord[] {
  const listed = voters.filter(({ nodeId }) => isDynamic || directories.has(nodeId));
  const value = encodeMessage(votersMessage, 0, {
    version: 0,
    voters: listed.map(({ nodeId, host, port }) => ({
      voterId: nodeId,
      voterDirectoryId: directories.get(nodeId) ?? zeroUuid,
      endpoints: [{ name: listenerName, host, port }],
      kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
    })),
  });
  const record = recordOf(types.voters, value);
  if (!withVersion) return [record];
  const version = encodeMessage(kraftVersionMessage, 0, { version: 0, kRaftVersion: 1 });
  return [recordOf(types.kraftVersion, version), record];
}

/** The set that follows `before` by the records of one batch; null if they name no voters. */
export function readVoters(
  records: readonly ControlRecord[],
  before: VoterSet,
  offset: Offset,
): VoterSet | null {
  const value = records.map((one) => valueIf(types.voters, one)).find((one) => one !== null);
  if (value === undefined) return null;
  const listed = decodeMessage(votersMessage, 0, value, 0).voters;
  const bound = listed.filter(({ voterDirectoryId }) => voterDirectoryId !== zeroUuid);
  const directories = new Map(bound.map((voter) => [voter.voterId, voter.voterDirectoryId]));
  const isDynamic =
    before.isDynamic || records.some((one) => valueIf(types.kraftVersion, one) !== null);
  const voters = listed.map(({ voterId, endpoints: [first] }) => ({
    nodeId: voterId,
    host: first?.host ?? '',
    port: first?.port ?? 0,
  }));
  return voterSet(offset, isDynamic ? voters : before.voters, directories, isDynamic);
}

export function snapshotHeaderRecord(lastContainedLogTimestamp: WallMs): ControlRecord {
  const value = encodeMessage(headerMessage, 0, { version: 0, lastContainedLogTimestamp });
  return recordOf(types.header, value);
}

/** The header's timestamp; null for another record. */
export function readSnapshotHeader(record: ControlRecord): WallMs | null {
  const value = valueIf(types.header, record);
  return value === null ? null : decodeMessage(headerMessage, 0, value).lastContainedLogTimestamp;
}

export const snapshotFooterRecord = (): ControlRecord =>
  recordOf(types.footer, encodeMessage(footerMessage, 0, { version: 0 }));

export const isSnapshotFooter = (record: ControlRecord): boolean =>
  valueIf(types.footer, record) !== null;

export function controlBatch(
  entries: readonly ControlRecord[],
  leaderEpoch: LeaderEpoch,
  timestamp: WallMs,
): Uint8Array {
  const records = entries.map(({ key, value }) => ({ timestamp, key, value, headers: [] }));
  return buildBatch({ records, leaderEpoch, control: true });
}

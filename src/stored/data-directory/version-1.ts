/**
 * Upgrades a node's directory from format 1 to format 2. Four kinds of file differ:
 *
 * - `quorum-state` has no checksum and no `durableOffset`.
 * - `partition.metadata` does not name the partition.
 * - A producer snapshot does not begin with the leader epoch of the record before it.
 * - `.kafka_cleanshutdown` has no checksum and lists no files.
 *
 * Segments, indexes, checkpoints, `meta.properties` and the metadata log are valid as they are.
 * Each step replaces one file atomically and skips a file that has the new shape, so an interrupted
 * upgrade is completed by running it again.
 */
import type { BrokerEpoch, Offset } from '../../base/ids.ts';
import type { Disk } from '../../host/disk.ts';
import { writeCleanShutdownMark } from '../../kafka/broker/lifecycle/clean-shutdown.ts';
import { encodeCheckpoint, readCheckpoint } from '../../kafka/log/checkpoint.ts';
import { pathIn, readText, writeText } from '../../kafka/log/durable-file.ts';
import { EpochCache } from '../../kafka/log/epoch-cache.ts';
import { epochCheckpointName, parseOffsetFileName } from '../../kafka/log/names.ts';
import { type ElectionState, noElection } from '../../kafka/raft/election-state.ts';
import { quorumDirectoryName, quorumStateName } from '../../kafka/raft/quorum-settings.ts';
import { QuorumStateFile } from '../../kafka/raft/quorum-state-file.ts';
import {
  formatMetadata,
  kindOfDirectory,
  namesIn,
  partitionMetadataName,
} from '../../kafka/replication/directories/replica-directory.ts';
import {
  OffsetCheckpoint,
  recoveryPointCheckpoint,
} from '../../kafka/replication/maintenance/checkpoints.ts';

/** Whether a directory without `format.json` has format 1. Changes nothing. */
export function isVersion1(disk: Disk, directory: string): boolean {
  if (oldElection(disk, directory) !== null || oldShutdown(disk, directory) !== null) return true;
  if (disk.list(directory).some((name) => isReplica(disk, directory, name))) return false;
  return oldReplicas(disk, directory).length > 0 || isBeforeFirstElection(disk, directory);
}

/** Upgrades a node's directory in place from format 1 to 2. On failure, rejects with DiskError. */
export async function upgradeVersion1(disk: Disk, directory: string): Promise<void> {
  // Upgrade `quorum-state` first, because an older release of Ordeal halts on the new file. If that
  // release went on to load the replicas, it would delete those with an upgraded
  // `partition.metadata`, which it cannot read.
  await upgradeElection(disk, directory);
  for (const { name, id, index } of oldReplicas(disk, directory)) {
    const text = formatMetadata({ id, index, moves: 0 });
    await writeText(disk, pathIn(directory, name), partitionMetadataName, text);
  }
  const brokerEpoch = oldShutdown(disk, directory);
  const recoveryPoints = new OffsetCheckpoint(disk, directory, recoveryPointCheckpoint).read();
  for (const name of disk.list(directory)) {
    if (!isReplica(disk, directory, name)) continue;
    const durableEnd = brokerEpoch === null ? (recoveryPoints?.get(name) ?? 0) : Infinity;
    await upgradeSnapshots(disk, pathIn(directory, name), durableEnd);
  }
  // Write the clean-shutdown file last, because it holds checksums of all other files.
  if (brokerEpoch !== null) await writeCleanShutdownMark(disk, directory, brokerEpoch);
}

async function upgradeElection(disk: Disk, directory: string): Promise<void> {
  const election = isBeforeFirstElection(disk, directory)
    ? noElection
    : oldElection(disk, directory);
  if (election === null) return;
  const path = pathIn(directory, quorumDirectoryName);
  disk.makeDirectory(path);
  await new QuorumStateFile(disk, path).write(election, 0);
  await disk.syncDirectory(directory);
}

/**
 * Prepends the leader epoch to each producer snapshot of a replica. Snapshots must be kept, because
 * one may be the only record of a producer whose batches retention has deleted. Those above the
 * offset `durableEnd` were not trusted in format 1: they stay unchanged, and the broker discards
 * them.
 */
async function upgradeSnapshots(disk: Disk, path: string, durableEnd: Offset): Promise<void> {
  const epochs = new EpochCache();
  epochs.load(readCheckpoint(disk, pathIn(path, epochCheckpointName)) ?? []);
  for (const name of disk.list(path)) {
    const file = parseOffsetFileName(name);
    if (file?.kind !== 'snapshot' || file.offset > durableEnd) continue;
    const rows = readCheckpoint(disk, pathIn(path, name));
    if (rows === null || rows[0]?.length === 1) continue;
    const bytes = encodeCheckpoint([[epochs.epochAt(file.offset - 1)], ...rows]);
    await writeText(disk, path, name, new TextDecoder().decode(bytes));
  }
}

const isReplica = (disk: Disk, directory: string, name: string): boolean =>
  kindOfDirectory(disk, directory, name).kind === 'replica';

/**
 * Whether the node has a Raft directory, but neither a `quorum-state` file nor log records in it.
 * In format 1, that file did not exist until the node first voted or found a leader.
 */
function isBeforeFirstElection(disk: Disk, directory: string): boolean {
  const path = pathIn(directory, quorumDirectoryName);
  if (!disk.exists(path) || disk.exists(pathIn(path, quorumStateName))) return false;
  return disk.list(path).every((name) => !name.endsWith('.log') || isEmpty(disk, path, name));
}

function isEmpty(disk: Disk, directory: string, name: string): boolean {
  const file = disk.open(pathIn(directory, name));
  try {
    return file.size() === 0;
  } finally {
    file.close();
  }
}

const electionShape = new RegExp(
  String.raw`^\{"leaderId":(-?\d+),"leaderEpoch":(-?\d+),"votedId":(-?\d+),` +
    String.raw`"votedDirectoryId":"([\w-]{22})","data_version":1\}\n$`,
);

function oldElection(disk: Disk, directory: string): ElectionState | null {
  const path = pathIn(directory, `${quorumDirectoryName}/${quorumStateName}`);
  const parts = electionShape.exec(readText(disk, path) ?? '');
  if (parts === null) return null;
  const id = Number(parts[3]);
  const votedKey = id < 0 ? null : { id, directoryId: parts[4] as string };
  return { leaderId: Number(parts[1]), epoch: Number(parts[2]), votedKey };
}

function oldShutdown(disk: Disk, directory: string): BrokerEpoch | null {
  const text = readText(disk, pathIn(directory, '.kafka_cleanshutdown')) ?? '';
  const parts = /^\{"version":0,"brokerEpoch":(-?\d+)\}$/.exec(text);
  return parts === null ? null : Number(parts[1]);
}

interface OldReplica {
  readonly name: string;
  readonly id: string;
  readonly index: number;
}

function oldReplicas(disk: Disk, directory: string): OldReplica[] {
  return disk.list(directory).flatMap((name) => {
    if (kindOfDirectory(disk, directory, name).kind !== 'nameless') return [];
    const path = pathIn(directory, name);
    if (!namesIn(disk, path)?.includes(partitionMetadataName)) return [];
    const text = readText(disk, pathIn(path, partitionMetadataName)) ?? '';
    const id = /^version: 0\ntopic_id: ([\w-]{22})\n?$/.exec(text)?.[1];
    const index = Number(name.slice(name.lastIndexOf('-') + 1));
    return id === undefined ? [] : [{ name, id, index }];
  });
}

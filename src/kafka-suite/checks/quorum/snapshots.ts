/**
 * Verifies that a loaded snapshot equals the log that it replaces, that a node deletes only what a
 * durable snapshot contains, and that the log stays within its size settings. It does not verify a
 * snapshot that no node loads, or the settings that go by time.
 */
import { type NodeId, zeroUuid } from '../../../base/ids.ts';
import { atRisk, skipped } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import { type ClusterLogs, metadataPartition } from '../../model/partition-logs.ts';
import type { Invariant, Report } from '../contract.ts';
import type { AtRest, LiveNode } from '../controller/at-rest.ts';
import { metadataHistoryUnknown } from '../controller/excuses.ts';
import { imageDifference, replay } from '../controller/replay.ts';
import { eventEvidence } from '../evidence.ts';
import { snapshotMayBePending } from './excuses.ts';
import { metadataLogBounded, snapshotAsLogged, trimsBelowSnapshot } from './properties.ts';

export function snapshotsInvariant({ metadata }: ClusterLogs, report: Report): Invariant {
  const images = new Map<NodeId, () => readonly string[]>();
  return {
    on: {
      'metadata-image': ({ observation: { node, describe } }) => void images.set(node, describe),
      'snapshot-loaded': (seen) => {
        const { node, offset } = seen.observation;
        const logged = replay(metadata, offset);
        const describe = images.get(node);
        if (describe === undefined) return noCase;
        if (logged === null) return skipped(snapshotAsLogged, metadataHistoryUnknown);
        atRisk(snapshotAsLogged);
        const difference = imageDifference(describe(), logged.lines);
        if (difference === null) return holds;
        report(snapshotAsLogged, {
          about: { node, offset, ...difference },
          atUs: seen.atUs,
          partition: null,
          evidence: [eventEvidence(metadata.newestSnapshots.get(node) ?? seen)],
        });
      },
      'log-start-moved': (seen) => {
        const { node, partition, start } = seen.observation;
        if (partition !== metadataPartition || start === 0) return noCase;
        atRisk(trimsBelowSnapshot);
        const covered = metadata.newestSnapshots.get(node)?.observation.endOffset ?? 0;
        if (start <= covered) return holds;
        const found = {
          atUs: seen.atUs,
          partition: null,
          evidence: [eventEvidence(seen)],
        } as const;
        report(trimsBelowSnapshot, { about: { node, start, covered }, ...found });
      },
    },
  };
}

/** Time for a node to write a snapshot after its last record, on a healthy disk. */
const snapshotWithinUs = 3_000_000;

export function checkBounded(given: AtRest, report: Report): void {
  if (given.isSettled) for (const node of given.live) checkNode(given, node, report);
}

function checkNode({ logs, copies, endUs }: AtRest, { config }: LiveNode, report: Report): void {
  const { nodeId: node, settings } = config;
  const copy = copies.of(node);
  if (copy === undefined) return noCase;
  if (copy.shown.atUs > endUs - snapshotWithinUs)
    return skipped(metadataLogBounded, snapshotMayBePending);
  const snapshot = logs.metadata.newestSnapshots.get(node)?.observation;
  const covered = snapshot?.endOffset ?? 0;
  const { start } = logs.partition(metadataPartition, zeroUuid).replica(node);
  const batches = logs.storage.logOf(node, metadataPartition)?.batches ?? [];
  const bytesFrom = (from: number): number =>
    batches
      .filter(({ baseOffset, lastOffset }) => baseOffset >= from && lastOffset <= copy.applied)
      .reduce((sum, { size }) => sum + size, 0);
  const exceeds = (setting: string, bytes: number, limit: number): void =>
    report(metadataLogBounded, {
      about: { node, setting, bytes, limit },
      atUs: endUs,
      partition: null,
      evidence: [eventEvidence(copy.shown)],
    });
  if (snapshot !== undefined) atRisk(metadataLogBounded);
  const between = settings.metadataLogMaxRecordBytesBetweenSnapshots;
  if (bytesFrom(covered) >= between)
    exceeds('metadata.log.max.record.bytes.between.snapshots', bytesFrom(covered), between);
  const retained = bytesFrom(start) + (snapshot?.size ?? 0);
  const retention = settings.metadataMaxRetentionBytes;
  if (start < covered && retention >= 0 && retained > retention)
    exceeds('metadata.max.retention.bytes', retained, retention);
}

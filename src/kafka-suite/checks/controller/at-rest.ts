/**
 * Verifies at the end that each running node's files, metadata and settings match what was
 * committed. It does not verify nodes that are down.
 */

import { getOrCreate } from '../../../base/collections.ts';
import type { NodeId, Offset } from '../../../base/ids.ts';
import { atRisk, skipped } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { NodeConfig } from '../../../kafka/config.ts';
import { readRecords } from '../../../kafka/records/reader.ts';
import { topicOf } from '../../model/incarnations.ts';
import type { MetadataCopies, MetadataCopy } from '../../model/metadata-copies.ts';
import {
  type ClusterLogs,
  metadataPartition,
  type PartitionLogs,
} from '../../model/partition-logs.ts';
import type { Report } from '../contract.ts';
import { batchEvidence, eventEvidence } from '../evidence.ts';
import { checkCheckpoint } from '../storage/checkpoints.ts';
import { filesUnreadable, ifDamaged } from '../storage/excuses.ts';
import { compactionSafe, recoveredAsWritten } from '../storage/properties.ts';
import { wrongBytes } from '../storage/wrong-bytes.ts';
import { metadataHistoryUnknown } from './excuses.ts';
import { metadataAsLogged, settingsAsCommitted } from './properties.ts';
import { imageDifference, type Replay, replay as replayHistory } from './replay.ts';
import { type CommittedValues, wrongSetting } from './wrong-setting.ts';

/** A node that runs at the end. */
export interface LiveNode {
  readonly config: NodeConfig;
  /** Which process of its machine runs. */
  readonly boot: number;
}

export interface AtRest {
  readonly logs: ClusterLogs;
  readonly copies: MetadataCopies;
  readonly live: readonly LiveNode[];
  /** The cluster has converged: what is committed is in force everywhere. */
  readonly isSettled: boolean;
  readonly endUs: number;
}

/**
 * When all is over: each replica's files hold what was appended to it (`recovered-as-written`),
 * each node's image is what the log of metadata on the disks says (`metadata-as-logged`), and each
 * replica works by the settings that stand in there (`settings-as-committed`).
 */
export function checkAtRest(given: AtRest, report: Report): void {
  for (const node of given.live) checkFiles(given, node, report);
  checkMetadata(given, report);
}

function checkFiles(given: AtRest, { config, boot }: LiveNode, report: Report): void {
  const { logs, endUs, isSettled } = given;
  const { nodeId: node, settings } = config;
  const intervalMs = settings.replicaHighWatermarkCheckpointIntervalMs;
  for (const known of logs.all) {
    const { partition, plainName, replicas, isDeleted } = known;
    const replica = replicas.get(node);
    if (isDeleted) continue; // no case
    if (replica === undefined || replica.boot !== boot) continue; // no case
    if (isSettled && plainName !== metadataPartition)
      checkCheckpoint(replica, intervalMs, endUs, report);
    replica.noteDamage(logs.storage);
    // The records in a damaged batch cannot be read.
    if (!replica.isDamaged) checkCompacted(given, known, node, report);
    const stored = logs.storage.logOf(node, plainName);
    if (stored === null) {
      skipped(recoveredAsWritten, filesUnreadable);
      continue;
    }
    const wrong = wrongBytes(stored, replica.batches, replica);
    if (wrong === null) continue; // holds
    const { offset, problem, own, found } = wrong;
    report(recoveredAsWritten, {
      about: { partition, node, offset, problem },
      atUs: endUs,
      excusedBy: ifDamaged(replica),
      partition,
      evidence: [batchEvidence(node, own, true), batchEvidence(node, found)],
    });
  }
}

/** What no compaction took away is there, also where a replica was fetched from a compacted one. */
function checkCompacted(
  { logs: { storage }, endUs: atUs }: AtRest,
  { keys, partition, plainName, replicas }: PartitionLogs,
  node: NodeId,
  report: Report,
): void {
  const { start, end } = replicas.get(node)!;
  if (keys.end === 0) return noCase;
  const present = new Set<Offset>();
  storage.eachBatch(node, plainName, (bytes, position) => {
    for (const { offset } of readRecords(bytes, position)) present.add(offset);
  });
  const lacking = keys
    .between(start, end)
    .find(({ offset }) => !present.has(offset) && !keys.isGone(offset));
  if (lacking === undefined) return holds;
  const { offset } = lacking;
  report(compactionSafe, {
    about: { partition, node, offset, problem: 'is missing, although no compaction removed it' },
    atUs,
    partition,
    evidence: [batchEvidence(node, replicas.get(node)!.batchAt(offset) ?? null)],
  });
}

function checkMetadata(given: AtRest, report: Report): void {
  const { copies, live, isSettled } = given;
  const replays = new Map<Offset, Replay | null>();
  for (const node of live) {
    const copy = copies.of(node.config.nodeId);
    if (copy === undefined || copy.boot !== node.boot || copy.applied < 0) continue; // no case
    const replay = getOrCreate(replays, copy.applied, () => replayUpTo(given, copy.applied));
    if (replay === null) {
      skipped(metadataAsLogged, metadataHistoryUnknown);
      continue;
    }
    atRisk(metadataAsLogged);
    checkImage(node, copy, replay.lines, given.endUs, report);
    if (isSettled) checkSettings(given, node, copy, replay.values, report);
  }
}

/** Null where no disk tells. */
function replayUpTo({ logs, live, copies }: AtRest, upTo: Offset): Replay | null {
  for (const { config } of live)
    if ((copies.of(config.nodeId)?.applied ?? -1) >= upTo)
      logs.metadata.copyFrom(config.nodeId, upTo + 1);
  return replayHistory(logs.metadata, upTo);
}

function checkImage(
  { config: { nodeId: node } }: LiveNode,
  { describe, applied: offset, shown }: MetadataCopy,
  logged: readonly string[],
  atUs: number,
  report: Report,
): void {
  const difference = imageDifference(describe(), logged);
  if (difference === null) return holds;
  report(metadataAsLogged, {
    about: { node, offset, ...difference },
    atUs,
    partition: null,
    evidence: [eventEvidence(shown)],
  });
}

function checkSettings(
  { logs, endUs: atUs }: AtRest,
  { config: { nodeId: node, settings } }: LiveNode,
  copy: MetadataCopy,
  values: CommittedValues,
  report: Report,
): void {
  const hasValues = values.lines().length > 0;
  for (const inUse of copy.settings.values()) {
    const { plainName, topicId } = inUse;
    if (plainName === metadataPartition) continue; // no case
    const { partition, isDeleted } = logs.partition(plainName, topicId);
    if (isDeleted) continue; // no case
    const topic = topicOf(partition);
    if (hasValues) atRisk(settingsAsCommitted);
    for (const by of ['log', 'partition'] as const) {
      const used = inUse[by];
      const wrong =
        used === null ? null : wrongSetting(used, values, topic, node, settings.topicDefaults);
      if (wrong === null) continue; // holds
      report(settingsAsCommitted, {
        about: { partition, node, by, ...wrong },
        atUs,
        partition,
        evidence: [eventEvidence(inUse.shown)],
      });
    }
  }
}

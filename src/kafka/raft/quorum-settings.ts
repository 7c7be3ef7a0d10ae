/** What a node's configuration says to its quorum. */
import { msToMicros } from '../../base/time.ts';
import { defaultTopicSettings, type NodeConfig, type TopicSettings } from '../config.ts';
import { pathIn } from '../log/durable-file.ts';
import type { RaftTiming } from './core.ts';
import { maxBatchBytes } from './metadata-log.ts';
import { metadataTopic } from './wire.ts';

/** Kafka's own, not a setting there either. */
const fetchMaxWaitMs = 500;

/** The log's own retention is off: only a snapshot allows records to be deleted. */
export const metadataLogSettings = ({ settings }: NodeConfig): TopicSettings => ({
  ...defaultTopicSettings,
  maxMessageBytes: maxBatchBytes,
  segmentBytes: settings.metadataLogSegmentBytes,
  segmentMs: settings.metadataLogSegmentMs,
  retentionMs: -1,
  retentionBytes: -1,
});

/** The quorum's directory in a data directory, and its election in there. */
export const quorumDirectoryName = `${metadataTopic}-0`;
export const quorumStateName = 'quorum-state';

export function metadataDirectory(config: NodeConfig): string {
  return pathIn(config.dataDirectory, quorumDirectoryName);
}

export function timingOf({ settings }: NodeConfig): RaftTiming {
  return {
    electionTimeoutUs: msToMicros(settings.controllerQuorumElectionTimeoutMs),
    electionBackoffMaxUs: msToMicros(settings.controllerQuorumElectionBackoffMaxMs),
    fetchTimeoutUs: msToMicros(settings.controllerQuorumFetchTimeoutMs),
    retryBackoffUs: msToMicros(settings.controllerQuorumRetryBackoffMs),
    appendLingerUs: msToMicros(settings.controllerQuorumAppendLingerMs),
    fetchMaxWaitUs: msToMicros(fetchMaxWaitMs),
    fetchMaxBytes: maxBatchBytes,
    snapshotChunkBytes: settings.controllerQuorumFetchSnapshotMaxBytes,
  };
}

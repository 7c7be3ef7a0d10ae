/** The node settings of share groups (KIP-932, KIP-1240), with Kafka's defaults and bounds. */

type Row = readonly [fallback: number, least: number, most: number, about: string];

const int32 = 2_147_483_647;

const table = {
  groupShareDeliveryCountLimit: [5, 2, 10, 'How often a share group delivers a record at most.'],
  groupShareMinDeliveryCountLimit: [2, 2, 5, 'Minimum delivery limit of a group.'],
  groupShareMaxDeliveryCountLimit: [10, 5, 25, 'Maximum delivery limit of a group.'],
  groupShareRecordLockDurationMs: [
    30_000,
    1000,
    3_600_000,
    'How long a delivered record is locked.',
  ],
  groupShareMinRecordLockDurationMs: [15_000, 1000, 30_000, 'Minimum lock duration of a group.'],
  groupShareMaxRecordLockDurationMs: [
    60_000,
    30_000,
    3_600_000,
    'Maximum lock duration of a group.',
  ],
  groupSharePartitionMaxRecordLocks: [2000, 100, 10_000, 'Records in flight per partition.'],
  groupShareMinPartitionMaxRecordLocks: [100, 100, 2000, 'Minimum lock limit of a group.'],
  groupShareMaxPartitionMaxRecordLocks: [4000, 2000, 10_000, 'Maximum lock limit of a group.'],
  groupShareSessionTimeoutMs: [45_000, 1, int32, 'Session timeout of share group members.'],
  groupShareMinSessionTimeoutMs: [45_000, 1, int32, 'Minimum session timeout of a group.'],
  groupShareMaxSessionTimeoutMs: [60_000, 1, int32, 'Maximum session timeout of a group.'],
  groupShareHeartbeatIntervalMs: [5000, 1, int32, 'Heartbeat interval of share group members.'],
  groupShareMinHeartbeatIntervalMs: [5000, 1, int32, 'Minimum heartbeat interval of a group.'],
  groupShareMaxHeartbeatIntervalMs: [15_000, 1, int32, 'Maximum heartbeat interval of a group.'],
  groupShareMaxSize: [200, 1, 1000, 'How many members a share group may have.'],
  groupShareMaxShareSessions: [2000, 1, int32, 'How many share sessions a broker keeps.'],
  shareCoordinatorLoadBufferSize: [5_242_880, 1, int32, 'Read size when the state is loaded.'],
  shareCoordinatorSnapshotUpdateRecordsPerSnapshot: [500, 0, int32, 'Updates between snapshots.'],
  shareCoordinatorStateTopicMinIsr: [2, 1, 32_767, 'Minimum ISR size of the state topic.'],
  shareCoordinatorStateTopicNumPartitions: [50, 1, int32, 'Partitions of the state topic.'],
  shareCoordinatorStateTopicReplicationFactor: [3, 1, 32_767, 'Replicas of the state topic.'],
  shareCoordinatorStateTopicSegmentBytes: [
    104_857_600,
    1,
    int32,
    'Segment size of the state topic.',
  ],
  shareCoordinatorStateTopicPruneIntervalMs: [300_000, 1, int32, 'How often old state is deleted.'],
  shareCoordinatorWriteTimeoutMs: [5000, 1, int32, 'How long a write waits for replication.'],
} satisfies Record<string, Row>;

export type ShareSettings = { readonly [Name in keyof typeof table]: number };

export const shareSettingRows = Object.entries<Row>(table) as [keyof ShareSettings, Row][];

export const shareColumn = (column: 0 | 1 | 2): ShareSettings =>
  Object.fromEntries(shareSettingRows.map(([name, row]) => [name, row[column]])) as ShareSettings;

export const defaultShareSettings: ShareSettings = shareColumn(0);

export const shareSettingsOf = (given: Partial<ShareSettings>): ShareSettings => ({
  ...defaultShareSettings,
  ...given,
});

/** Defaults for the state topic with which share groups work wherever consumer groups do. */
export function likeOffsetsTopic(partitions: number, replicas: number): Partial<ShareSettings> {
  return {
    shareCoordinatorStateTopicNumPartitions: partitions,
    shareCoordinatorStateTopicReplicationFactor: replicas,
    shareCoordinatorStateTopicMinIsr: Math.min(2, replicas),
  };
}

/** The smallest cluster that has both coordinators. A trial on Apache Kafka needs one JVM. */
export const oneBroker = {
  brokers: 1,
  fixedPlacement: true,
  settings: {
    offsetsTopicNumPartitions: 1,
    offsetsTopicReplicationFactor: 1,
    transactionStateLogNumPartitions: 1,
    transactionStateLogReplicationFactor: 1,
    transactionStateLogMinIsr: 1,
  },
};

export const oneShareBroker = {
  ...oneBroker,
  settings: {
    ...oneBroker.settings,
    groupShareHeartbeatIntervalMs: 500,
    groupShareSessionTimeoutMs: 3_000,
    groupShareRecordLockDurationMs: 1_000,
    groupShareMinRecordLockDurationMs: 1_000,
  },
};

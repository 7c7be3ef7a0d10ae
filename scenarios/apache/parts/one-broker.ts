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

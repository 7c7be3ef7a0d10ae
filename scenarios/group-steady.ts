import { scenario } from 'ordeal';

export default scenario({
  name: 'group-steady',
  description:
    'Two groups of three members, one for each protocol, consume a topic without faults. ' +
    'Each partition has one owner, each group processes each record once, and the commits ' +
    'match what was processed.',
  cluster: {
    settings: {
      groupInitialRebalanceDelayMs: 500,
      groupConsumerHeartbeatIntervalMs: 500,
      groupConsumerSessionTimeoutMs: 5_000,
      offsetsTopicNumPartitions: 4,
    },
  },
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  workload: {
    groups: [
      { name: 'billing', protocol: 'classic' },
      { name: 'shipping', protocol: 'consumer' },
    ],
  },
  phases: { chaosMs: 20_000 },
});

import { scenario } from 'ordeal';

export default scenario({
  name: 'kafka-19522',
  description:
    'The last replica of a partition crashes and registers again. The controller must not ' +
    'elect it while it is still fenced.',
  cluster: {
    brokers: 1,
    controllers: 1,
    settings: { brokerHeartbeatIntervalMs: 500, brokerSessionTimeoutMs: 2_000 },
  },
  apache: { features: { 'eligible.leader.replicas.version': 1 } },
  topics: [{ name: 'orders', partitions: 1, replicationFactor: 1 }],
  workload: { producers: 1, consumers: 1, recordsPerSecond: 5 },
  phases: { warmUpMs: 1_000, chaosMs: 4_000, calmMs: 500 },
  faults: { script: [{ kind: 'crash', target: 'b1', durationMs: 3_000 }] },
  breaksOnApache: 'no-fenced-broker-in-isr >=4.0 <4.0.2',
});

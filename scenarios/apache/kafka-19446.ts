import { scenario } from 'ordeal';

const when = { event: 'end-txn-response', afterMs: 1_800 } as const;

export default scenario({
  name: 'kafka-19446',
  description:
    "A marker arrives after its retry, during the producer's next transaction. A late ABORT " +
    'must not discard records that the producer then commits.',
  cluster: {
    brokers: 2,
    fixedPlacement: true,
    settings: {
      transactionStateLogNumPartitions: 1,
      transactionStateLogReplicationFactor: 1,
      transactionStateLogMinIsr: 1,
    },
  },
  topics: [{ name: 'orders', partitions: 1, replicationFactor: 1, replicas: [[2]] }],
  workload: {
    producers: 1,
    consumers: 1,
    recordsPerSecond: 10,
    // A transaction takes 3 s.
    transactions: { records: 30, abortPerMille: 0 },
    requestTimeoutMs: 400,
    deliveryTimeoutMs: 500,
  },
  phases: { warmUpMs: 1_000, chaosMs: 11_000, calmMs: 500 },
  faults: {
    script: [
      // Some sends time out, so the producer aborts this transaction.
      { kind: 'partition-error', target: 'p1', requests: 1_000, when, durationMs: 700 },
      {
        kind: 'late-request',
        target: 'b2',
        api: 'WriteTxnMarkers',
        hangsUp: true,
        when,
        durationMs: 2_500,
      },
    ],
  },
  breaksOnApache: 'lost-write >=4.1.2 <4.2',
});

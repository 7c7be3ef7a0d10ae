import { scenario } from 'ordeal';
import type { Host, RunningProgram } from 'ordeal/sim';
import { oneBroker } from './parts/one-broker.ts';
import { type Bytes, firstPartitionOf, int, send, sized } from './parts/wire.ts';

function crc32c(bytes: Bytes): number {
  let crc = -1;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  }
  return ~crc;
}

/** A batch of one record without a key or a value. Only `offsetDelta` 0 is correct. */
function batchWith(offsetDelta: number, nowMs: number): Bytes {
  // Zigzag varints: length 6, attributes, time delta, offset delta, key, value and headers.
  const record = [12, 0, 0, 2 * offsetDelta, 1, 1, 0];
  const [attributes, lastOffsetDelta, time, noProducer, count] = [
    int(2, 0),
    int(4, 0),
    int(8, nowMs),
    int(14, -1),
    int(4, 1),
  ];
  const checked = [attributes, lastOffsetDelta, time, time, noProducer, count, record].flat();
  const [baseOffset, leaderEpoch, magic] = [int(8, 0), int(4, -1), 2];
  return [...baseOffset, ...sized([leaderEpoch, magic, int(4, crc32c(checked)), checked].flat())];
}

function faultyProducer(host: Host): RunningProgram {
  host.timers.after(1_500_000, () => {
    const [noTransaction, acks, timeoutMs] = [int(2, -1), int(2, -1), int(4, 5_000)];
    const batch = sized(batchWith(5, host.clock.wallMs()));
    const body = [noTransaction, acks, timeoutMs, firstPartitionOf('orders'), batch].flat();
    send(host, 'b1', { key: 0, version: 7, body }, () => {});
  });
  return { stop: () => host.exit(0, 'stopped') };
}

export default scenario({
  name: 'misnumbered-records',
  description:
    'A faulty producer sends one uncompressed record with the offset delta 5. Apache Kafka ' +
    'stores it unchanged, and consumers miss the records of another producer.',
  cluster: oneBroker,
  topics: [{ name: 'orders', partitions: 1, replicationFactor: 1 }],
  workload: { producers: 1, consumers: 1, recordsPerSecond: 5 },
  phases: { warmUpMs: 1_000, chaosMs: 3_000, calmMs: 1_000 },
  // Its subject is the cluster, and the program only sends requests.
  acceptGaps: ['loss-not-checked'],
  machines: { faulty: { program: faultyProducer } },
  breaksOnApache: 'unseen',
  // The final read stops at that batch too.
  mayBreak: ['converges'],
});

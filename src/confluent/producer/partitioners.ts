/** librdkafka's partitioners. Its default hashes keys with CRC-32, unlike Java and kafkajs. */
import type { Micros } from '../../base/ids.ts';
import { partitionOfKey } from '../../base/murmur2.ts';
import type { Host } from '../../host/host.ts';
import type { TopicInfo } from '../../kafka/client/metadata/metadata-cache.ts';

export const partitionerNames = [
  'random',
  ...['consistent', 'murmur2', 'fnv1a'].flatMap((name) => [name, `${name}_random`]),
];

function crc32(key: Uint8Array): number {
  let crc = -1;
  for (const byte of key) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (0xedb88320 & -(crc & 1));
  }
  return ~crc >>> 0;
}

/** The absolute value of the signed hash, as in Sarama. */
const fnv1a = (key: Uint8Array): number =>
  Math.abs(key.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193), 0x811c9dc5 | 0));

const noKey = new Uint8Array(0);

export class Partitioner {
  readonly #name: string;
  readonly #stickyUs: Micros;
  readonly #host: Host;
  readonly #sticky = new Map<string, { partition: number; untilUs: Micros }>();

  /** Records without a key stay on one partition for `stickyUs`. */
  constructor(name: string, stickyUs: Micros, host: Host) {
    this.#name = name;
    this.#stickyUs = stickyUs;
    this.#host = host;
  }

  choose(topic: TopicInfo, key: Uint8Array | null): number {
    const name = this.#name;
    const hasKey = key !== null && (key.length > 0 || name !== 'consistent_random');
    if (!hasKey && name.endsWith('random')) return this.#stick(topic);
    if (name === 'random') return this.#random(topic);
    const count = topic.partitions.length;
    if (name.startsWith('murmur2')) return partitionOfKey(key ?? noKey, count);
    return (name.startsWith('fnv1a') ? fnv1a : crc32)(key ?? noKey) % count;
  }

  #stick(topic: TopicInfo): number {
    const nowUs = this.#host.clock.monotonicUs();
    const last = this.#sticky.get(topic.name);
    if (last && nowUs < last.untilUs && hasLeader(topic, last.partition)) return last.partition;
    const partition = this.#random(topic);
    this.#sticky.set(topic.name, { partition, untilUs: nowUs + this.#stickyUs });
    return partition;
  }

  /** Tries a second time if the first partition has no leader. */
  #random(topic: TopicInfo): number {
    const generate = (): number =>
      this.#host.random.stream('librdkafka/partitioner').int(topic.partitions.length);
    const first = generate();
    return hasLeader(topic, first) ? first : generate();
  }
}

const hasLeader = (topic: TopicInfo, partition: number): boolean =>
  (topic.partitions[partition]?.leader ?? -1) >= 0;

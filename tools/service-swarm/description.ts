/** Generates the description of a correct service from a seed. A description is plain data. */
import seedrandom from 'seedrandom';

export type Client = keyof typeof clients;
export type Output = keyof typeof outputs;

export interface Description {
  readonly seed: number;
  readonly input: 'topic' | 'http';
  readonly output: Output;
  /** Null if the service does not use Kafka. */
  readonly client: Client | null;
  readonly protocol: 'classic' | 'consumer';
  readonly isStatic: boolean;
  /** `default` leaves the timeouts of the Kafka client and of the brokers as they are. */
  readonly timeouts: 'default' | 'short';
  readonly instances: number;
  readonly createsTopics: 'none' | 'outputs' | 'all';
  /** How long each process waits before it connects or listens. */
  readonly startMs: number;
  /** With `throw`, the client delivers the record again, or the caller gets status 503. */
  readonly onError: 'exit' | 'retry' | 'throw';
  readonly handlesSigterm: boolean;
  /** The inputs are Avro, and the service decodes them with a schema registry. */
  readonly hasRegistry: boolean;
  /** Some inputs are invalid, and the service sends them to a dead-letter topic. */
  readonly hasDeadLetter: boolean;
  readonly brokers: number;
  readonly partitions: number;
  /** How it writes to MongoDB or MySQL. Only MongoDB has change streams. */
  readonly pattern: 'upsert' | 'transaction' | 'lock' | 'change-stream';
}

type Feature = 'kip-848' | 'static-classic' | 'static-consumer' | 'redelivery';
const librdkafka: Feature[] = ['kip-848', 'static-classic', 'static-consumer'];

/**
 * The weight of each library, and what it supports beyond classic groups and transactions. Two are
 * rare because of their cost: @platformatic/kafka compiles its schemas in every process, and
 * @kafkats/client has a timer every millisecond.
 */
export const clients = {
  kafkajs: { weight: 6, features: ['redelivery'] },
  'confluent-kafkajs': { weight: 6, features: [...librdkafka, 'redelivery'] },
  'confluent-rdkafka': { weight: 4, features: librdkafka },
  'node-rdkafka': { weight: 4, features: librdkafka },
  // These two notice added partitions only in a rebalance. A static classic member restarts without
  // one, and would never read them.
  platformatic: { weight: 1, features: ['kip-848', 'static-consumer'] },
  kafkats: { weight: 1, features: [] },
  streams: { weight: 3, features: [] },
} satisfies Record<string, { weight: number; features: Feature[] }>;

/** The weight of each output. Databases are rare, because their trials cost the most. */
export const outputs = {
  topic: 6,
  transaction: 6,
  postgres: 1,
  mysql: 1,
  mongodb: 1,
  redis: 2,
  endpoint: 1,
  stub: 1,
  service: 2,
  dependency: 1,
  file: 2,
  report: 2,
};

export const writesTopic = (output: Output): boolean =>
  output === 'topic' || output === 'transaction';

export function describeService(seed: number): Description {
  const random = seedrandom(`service-swarm ${seed}`);
  const pick = <const T>(...values: T[]): T => values[Math.floor(random() * values.length)]!;
  const chance = (probability: number): boolean => random() < probability;
  const weighted = <T>(values: T[], weightOf: (value: T) => number): T =>
    pick(...values.flatMap((value) => Array<T>(weightOf(value)).fill(value)));

  const output = weighted(Object.keys(outputs) as Output[], (name) => outputs[name]);
  const isTransactional = output === 'transaction';
  const input = !isTransactional && chance(0.2) ? 'http' : 'topic';
  const consumes = input === 'topic';
  // The callbacks of `ordeal/streams` are synchronous, and it has no admin client.
  const libraries = (Object.keys(clients) as Client[]).filter(
    (name) => name !== 'streams' || (consumes && writesTopic(output)),
  );
  const usesKafka = consumes || writesTopic(output);
  const client = usesKafka ? weighted(libraries, (name) => clients[name].weight) : null;
  const isPlain = client !== null && client !== 'streams';
  const has = (feature: Feature): boolean =>
    consumes && (clients[client!].features as Feature[]).includes(feature);

  const styles: Description['onError'][] = ['exit'];
  // The outcome of a failed transaction is settled when the next process initializes its producer.
  if (!isTransactional && client !== 'streams') styles.push('retry');
  if (!isTransactional && (!consumes || has('redelivery'))) styles.push('throw');

  // With KIP-848, @platformatic/kafka sends a transaction's offsets without its member epoch.
  const hasKip848 = has('kip-848') && !(isTransactional && client === 'platformatic');
  const protocol = hasKip848 && chance(0.5) ? 'consumer' : 'classic';

  return {
    seed,
    input,
    output,
    client,
    protocol,
    isStatic: has(`static-${protocol}`) && chance(0.4),
    timeouts: pick('default', 'short'),
    // kafkajs sends offsets without the group's generation, so nothing would fence a zombie.
    instances: isTransactional && client === 'kafkajs' ? 1 : pick(1, 1, 1, 2, 2, 3),
    createsTopics: isPlain ? pick('none', 'none', 'none', 'outputs', 'all') : 'none',
    startMs: chance(0.2) ? pick(5_000, 20_000, 40_000) : 0,
    onError: pick(...styles),
    handlesSigterm: isTransactional || chance(0.8),
    hasRegistry: consumes && isPlain && chance(0.1),
    hasDeadLetter: consumes && chance(0.2),
    brokers: client === null ? 0 : pick(1, 1, 1, 3),
    partitions: pick(1, 2, 3),
    pattern: pick(
      'upsert',
      'transaction',
      'lock',
      output === 'mongodb' ? 'change-stream' : 'upsert',
    ),
  };
}

/** The steady load of a trial, and what single producers have of their own. */
import * as z from 'zod';
import { compressions } from '../../kafka/records/batch.ts';
import { groupSchema } from './group.ts';
import { shareGroupSchema } from './share-group.ts';
import { wrongClientRuleNames } from './wrong-client-rules.ts';

/** What one client waits for. */
const hourMs = 3_600_000;
/** As long as chaos may last. */
const dayMs = 86_400_000;

/** Of a thousand records so many. */
const perMille = z.int().min(0).max(1000);

const producerFields = {
  /** A value is ten digits at least; a request holds a megabyte. */
  recordBytes: z.int().min(16).max(1_000_000).default(100),
  acks: z.union([z.literal('all'), z.literal(0), z.literal(1)]).default('all'),
  idempotent: z.boolean().default(true),
  /** A broker remembers five batches of a producer (KIP-98). */
  maxInFlight: z.int().min(1).max(5).default(5),
  lingerMs: z.int().min(0).max(hourMs).default(5),
  compression: z.enum(compressions).default('none'),
};

/** The exponent of a Zipf distribution. */
export const skewSchema = z.number().min(0).max(10);

const shapeFields = {
  /**
   * Key number k is used in proportion to 1 / k^`keySkew` (Zipf). Of 1,000 keys, the first gets
   * 13 % of the records at 1 and 61 % at 2. Default: 0, which is uniform.
   */
  keySkew: skewSchema.optional(),
  /** Records per thousand without a key. */
  nullKeysPerMille: perMille.optional(),
  /** Records per thousand without a value. */
  nullValuesPerMille: perMille.optional(),
  /** Headers per record. */
  headers: z.int().min(0).max(10).optional(),
  /** Record timestamps are up to this far in the past. */
  backdatedMs: z.int().min(0).max(hourMs).optional(),
};

const disruptionsSchema = z.strictObject({
  /** The mean time between two of them. */
  everyMs: z.int().min(100).max(hourMs).default(5_000),
  /**
   * `stall`: waits in an open transaction, for less or more than its timeout. `zombie`: writes and
   * commits after a successor has started. `abandon`: leaves a transaction open, and continues
   * under a new transactional id. `empty`: ends a transaction without records. `late-commit`:
   * stalls and then ends the transaction at once. `bad-record`: sends a record that fails.
   * `interrupt`: closes the producer while it ends a transaction.
   */
  kinds: z
    .array(
      z.enum(['stall', 'zombie', 'abandon', 'empty', 'late-commit', 'bad-record', 'interrupt']),
    )
    .min(1)
    .max(16),
});

/** How a producer writes in transactions: each of so many records, at the steady rate. */
export const transactionsSchema = z.strictObject({
  /** Records per transaction. */
  records: z.int().min(1).max(1000).default(5),
  /** Transactions per thousand that the producer aborts. */
  abortPerMille: perMille.default(200),
  /** `transaction.timeout.ms`. */
  timeoutMs: z.int().min(100).max(900_000).default(10_000),
  /** The newest transaction protocol that the producer supports (KIP-890). */
  protocol: z.union([z.literal(1), z.literal(2)]).default(2),
  /** Makes the producer misbehave now and then, until healing begins. */
  disruptions: disruptionsSchema.optional(),
  /**
   * Until healing, a second client on the producer's machine sends a valid, repeated or stale
   * transaction request this often, under the id `p1-probe`. It writes no records.
   */
  probeEveryMs: z.int().min(10).max(hourMs).optional(),
});

const bytes = z.int().min(1).max(2_147_483_647);

/** `fetch.min.bytes`, `fetch.max.wait.ms`, `fetch.max.bytes`, `max.partition.fetch.bytes`. */
const fetchSchema = z.strictObject({
  /** `fetch.min.bytes`. */
  minBytes: bytes.exactOptional(),
  /** `fetch.max.wait.ms`. */
  maxWaitMs: z.int().min(10).max(1_000).exactOptional(),
  /** `fetch.max.bytes`. */
  maxBytes: bytes.exactOptional(),
  /** `max.partition.fetch.bytes`. */
  maxPartitionBytes: bytes.exactOptional(),
});

const mostProducers = 16;
const mostGroups = 8;

/** What a producer has in place of the workload's. */
const ownSchema = z.strictObject({
  recordBytes: producerFields.recordBytes.unwrap().optional(),
  acks: producerFields.acks.unwrap().optional(),
  idempotent: producerFields.idempotent.unwrap().optional(),
  maxInFlight: producerFields.maxInFlight.unwrap().optional(),
  lingerMs: producerFields.lingerMs.unwrap().optional(),
  compression: producerFields.compression.unwrap().optional(),
  transactions: z.union([transactionsSchema, z.literal(false)]).optional(),
  ...shapeFields,
});

export const foreignClients = {
  kafkajs: 'kafkajs',
  platformatic: '@platformatic/kafka',
} as const;

/** What such a package's producer and consumer are made with, beside what the workload says. */
const clientOptionsSchema = z.strictObject({
  /** Passed to the package's producer. */
  producer: z.record(z.string(), z.json()).optional(),
  /** Passed to the package's consumer. */
  consumer: z.record(z.string(), z.json()).optional(),
});

/** One record, as it is written down: by whom, when, and where it goes. */
const scriptedSchema = z.strictObject({
  /** The producer, such as `p1`. */
  by: z.string().regex(/^p[1-9][0-9]?$/, 'a producer: p1, p2'),
  /** Milliseconds from the start of chaos; negative during the warm-up. */
  atMs: z.int().min(-hourMs).max(dayMs),
  /** The topic to send to. */
  topic: z.string().regex(/^[a-zA-Z0-9._-]{1,249}$/),
  /** One of the producer's keys; null for a record without a key. */
  key: z.int().min(0).max(10_000).nullable(),
});

export type ScriptedRecord = z.output<typeof scriptedSchema>;

export const mostScripted = 10_000;

/** From Metadata version 10 on clients know topics by their ids (KIP-516). */
export const mostBackWithIds = 3;

/** From FindCoordinator version 1 on they are told who coordinates transactions. */
export const mostBackWithTransactions = 5;

/**
 * From TxnOffsetCommit version 3 on a member says who it is (KIP-447): before, nothing keeps one
 * that was put out from committing what its successor does as well.
 */
export const mostBackWithResults = 2;

export const workloadSchema = z.strictObject({
  /** The npm client for producers, group members and the admin client. Default: Ordeal's own. */
  client: z.enum(['kafkajs', 'platformatic']).optional(),
  /** Extra options for that client. */
  clientOptions: clientOptionsSchema.optional(),
  /** The number of producers, `p1`, `p2`, …. */
  producers: z.int().min(0).max(mostProducers).default(3),
  /** The number of consumers, `c1`, `c2`, …. Each reads every partition, without a group. */
  consumers: z.int().min(0).max(16).default(3),
  /** The total rate of all producers. */
  recordsPerSecond: z.int().min(1).max(10_000).default(50),
  /** The size of a record's value. */
  recordBytes: producerFields.recordBytes,
  /** Distinct keys per producer. */
  keysPerProducer: z.int().min(1).max(10_000).default(12),
  /** `acks`. 0 and 1 require `idempotent: false`. */
  acks: producerFields.acks,
  /** `enable.idempotence`. */
  idempotent: producerFields.idempotent,
  /** `max.in.flight.requests.per.connection`. */
  maxInFlight: producerFields.maxInFlight,
  /** `linger.ms`. */
  lingerMs: producerFields.lingerMs,
  /** `compression.type`. */
  compression: producerFields.compression,
  ...shapeFields,
  /** If set, producers write in transactions. */
  transactions: z.union([transactionsSchema, z.literal(false)]).optional(),
  /**
   * Until healing, a second client on `p1` sends a batch this often, with a right or wrong sequence
   * and epoch. Its records have the key `sequence-probe`, and count as sends of unknown outcome.
   */
  sequenceProbeEveryMs: z.int().min(10).max(hourMs).optional(),
  /** `isolation.level`. Default: `read_committed` if any client uses transactions. */
  isolation: z.enum(['read_committed', 'read_uncommitted']).optional(),
  /** Fetch settings of the consumers. The defaults are Kafka's. */
  fetch: fetchSchema.optional(),
  /** Clients use API versions this many below the newest. Group members always use topic ids. */
  versionsBack: z.int().min(0).max(10).default(0),
  /** `request.timeout.ms`. */
  requestTimeoutMs: z.int().min(100).max(hourMs).default(30_000),
  /** `delivery.timeout.ms`. At least `lingerMs + requestTimeoutMs`. */
  deliveryTimeoutMs: z.int().min(200).max(hourMs).default(120_000),
  /** Sends exactly these records instead of a steady rate. */
  script: z.array(scriptedSchema).max(mostScripted).optional(),
  /**
   * Overrides for the first producer, the second and so on: `recordBytes`, `acks`, `idempotent`,
   * `maxInFlight`, `lingerMs`, `compression`, `transactions` and the record options.
   */
  each: z.array(ownSchema).max(mostProducers).optional(),
  /** Consumer groups, in addition to `consumers`. */
  groups: z.array(groupSchema).min(1).max(mostGroups).optional(),
  /** Share groups (KIP-932). */
  shareGroups: z.array(shareGroupSchema).min(1).max(4).optional(),
  /** Bugs to inject into the producers, such as `first-batches-together`. */
  wrongRules: z.array(z.enum(wrongClientRuleNames)).max(100).default([]),
});

export type Workload = z.output<typeof workloadSchema>;

export type TransactionWorkload = z.output<typeof transactionsSchema>;

/** Whether anybody writes transactions: producers, or applications that transform records. */
export function hasTransactions({ each = [], groups = [], transactions }: Workload): boolean {
  const own = each.some((one) => Boolean(one.transactions));
  return Boolean(transactions) || own || groups.some(({ commits }) => commits === 'with-results');
}

/** The shortest `transaction.timeout.ms` of anybody; Infinity where nobody writes transactions. */
export function leastTransactionTimeoutMs(workload: Workload): number {
  const { each = [], groups = [], transactions } = workload;
  const all = [transactions, ...each.map((one) => one.transactions)];
  const ofProducers = all.flatMap((one) => (one ? [one.timeoutMs] : []));
  const ofGroups = groups.filter(({ commits }) => commits === 'with-results');
  return Math.min(...ofProducers, ...ofGroups.map((group) => group.transactionTimeoutMs));
}

export type Isolation = NonNullable<Workload['isolation']>;

/** As consumers have it. */
export const isolationOf = (workload: Workload): Isolation =>
  workload.isolation ?? (hasTransactions(workload) ? 'read_committed' : 'read_uncommitted');

/** The workload as producer `index`, counted from 1, has it. */
export function producerWorkload(workload: Workload, index: number): Workload {
  const own = Object.entries(workload.each?.[index - 1] ?? {});
  return { ...workload, ...Object.fromEntries(own.filter(([, value]) => value !== undefined)) };
}

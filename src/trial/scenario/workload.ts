/** The steady load of a trial, and what single producers have of their own. */
import * as z from 'zod';
import { compressions } from '../../kafka/records/batch.ts';
import { groupSchema } from '../groups/group.ts';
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

const shapeFields = {
  /** Records without a key, which any partition may get; and without a value. */
  nullKeysPerMille: perMille.optional(),
  nullValuesPerMille: perMille.optional(),
  /** So many headers a record. */
  headers: z.int().min(0).max(10).optional(),
  /** Records carry the time of their event, up to so long ago: times do not rise through a log. */
  backdatedMs: z.int().min(0).max(hourMs).optional(),
};

/** How a producer writes in transactions: each of so many records, at the steady rate. */
export const transactionsSchema = z.strictObject({
  records: z.int().min(1).max(1000).default(5),
  /** So many of a thousand are aborted by their producer. */
  abortPerMille: perMille.default(200),
  /** `transaction.timeout.ms`: one that is open for longer is aborted by the cluster. */
  timeoutMs: z.int().min(100).max(900_000).default(10_000),
  /** The newest protocol that the producer speaks, where the cluster has it too (KIP-890). */
  protocol: z.union([z.literal(1), z.literal(2)]).default(2),
});

const bytes = z.int().min(1).max(2_147_483_647);

/** `fetch.min.bytes`, `fetch.max.wait.ms`, `fetch.max.bytes`, `max.partition.fetch.bytes`. */
const fetchSchema = z.strictObject({
  minBytes: bytes.exactOptional(),
  maxWaitMs: z.int().min(10).max(1_000).exactOptional(),
  maxBytes: bytes.exactOptional(),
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
  producer: z.record(z.string(), z.json()).optional(),
  consumer: z.record(z.string(), z.json()).optional(),
});

/** One record, as it is written down: by whom, when, and where it goes. */
const scriptedSchema = z.strictObject({
  by: z.string().regex(/^p[1-9][0-9]?$/, 'a producer: p1, p2'),
  /** Milliseconds since chaos began; below zero while the cluster warms up. */
  atMs: z.int().min(-hourMs).max(dayMs),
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
  /** Producers, members of groups and administrator use this package; ours without it. */
  client: z.enum(['kafkajs', 'platformatic']).optional(),
  clientOptions: clientOptionsSchema.optional(),
  /** None where machines of the scenario's own are all that works. */
  producers: z.int().min(0).max(mostProducers).default(3),
  /** Each consumer reads every partition. */
  consumers: z.int().min(0).max(16).default(3),
  /** Of all producers together, virtual. */
  recordsPerSecond: z.int().min(1).max(10_000).default(50),
  recordBytes: producerFields.recordBytes,
  keysPerProducer: z.int().min(1).max(10_000).default(12),
  acks: producerFields.acks,
  idempotent: producerFields.idempotent,
  maxInFlight: producerFields.maxInFlight,
  lingerMs: producerFields.lingerMs,
  compression: producerFields.compression,
  ...shapeFields,
  /** Producers write in transactions; `false`, of a single one: it does not. */
  transactions: z.union([transactionsSchema, z.literal(false)]).optional(),
  /** What consumers read; committed records where anybody writes transactions. */
  isolation: z.enum(['read_committed', 'read_uncommitted']).optional(),
  /** How those fetch that read every partition; as Kafka's own client where nothing is said. */
  fetch: fetchSchema.optional(),
  /**
   * Of each API clients speak a version that is older by so many, where there is one. Members of
   * groups always know topics by their ids.
   */
  versionsBack: z.int().min(0).max(10).default(0),
  requestTimeoutMs: z.int().min(100).max(hourMs).default(30_000),
  deliveryTimeoutMs: z.int().min(200).max(hourMs).default(120_000),
  /** These records are sent, as written, and none at a steady rate. */
  script: z.array(scriptedSchema).max(mostScripted).optional(),
  /** The first producer has the first of these in place of what is said above, and so on. */
  each: z.array(ownSchema).max(mostProducers).optional(),
  /** Consumer groups, beside the consumers that read everything. */
  groups: z.array(groupSchema).min(1).max(mostGroups).optional(),
  /** Beyond the promise: rules of the producers' client that are wrong on purpose. */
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

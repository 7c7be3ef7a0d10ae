/** What a cluster for a test is started with. */
import * as z from 'zod';
import { settingsSchema } from '../../kafka-suite/config/settings.ts';

const topicName = z.string().regex(/^[a-zA-Z0-9._-]{1,249}$/, 'expected a valid Kafka topic name');

const topicSchema = z.strictObject({
  name: topicName,
  partitions: z.int().min(1).max(1_000).default(1),
  /** Defaults to 3, or to the number of brokers if that is lower. */
  replicationFactor: z.int().min(1).max(9).optional(),
  /** Kafka's topic configurations, for instance `{ 'min.insync.replicas': '2' }`. */
  configs: z.record(z.string(), z.string()).default({}),
});

export const clusterOptionsSchema = z.strictObject({
  /** The number of brokers, named `b1`, `b2`, …. The first three are also controllers. */
  brokers: z.int().min(1).max(9).default(3),
  /**
   * A data directory that is kept between runs. By default a temporary one, deleted on close.
   */
  data: z.string().min(1).optional(),
  /** Topics to create. Their partitions have leaders by the time `cluster()` resolves. */
  topics: z
    .array(z.union([topicName.transform((name) => topicSchema.parse({ name })), topicSchema]))
    .max(100)
    .default([]),
  /** Broker settings, with Kafka's names in camel case. */
  settings: settingsSchema.prefault({}),
  /**
   * The port of the HTTP control API, for use by other processes. 0 picks a free port.
   */
  control: z.int().min(0).max(65_535).optional(),
});

/** The options of `cluster()`. */
export type ClusterOptions = z.input<typeof clusterOptionsSchema>;

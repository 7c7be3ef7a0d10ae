/** What a cluster for a test is started with. */
import * as z from 'zod';
import { settingsSchema } from '../../kafka-suite/config/settings.ts';
import { isHost } from '../addresses.ts';
import { mostNodeId } from '../settings/identity-settings.ts';

const host = z.string().refine(isHost, 'expected a host name or an IP address, without a port');

const topicName = z.string().regex(/^[a-zA-Z0-9._-]{1,249}$/, 'expected a valid Kafka topic name');

const topicSchema = z.strictObject({
  /** The topic's name. */
  name: topicName,
  /** The number of partitions. */
  partitions: z.int().min(1).max(1_000).default(1),
  /** Defaults to 3, or to the number of brokers if that is lower. */
  replicationFactor: z.int().min(1).max(9).optional(),
  /** Kafka's topic configurations, for instance `{ 'min.insync.replicas': '2' }`. */
  configs: z.record(z.string(), z.string()).default({}),
});

export const clusterOptionsSchema = z.strictObject({
  /** The number of brokers: 3 by default, or 1 with `node.id`. The first three are controllers. */
  brokers: z.int().min(1).max(9).optional(),
  /** Their ids, from 1 by default. The broker with id 7 is named `b7`. */
  nodeIds: z.array(z.int().min(0).max(mostNodeId)).min(1).max(9).readonly().optional(),
  /** The port of the first broker. The others use the next ports. By default, free ports. */
  port: z.int().min(1).max(65_535).optional(),
  /** The interface to listen on, 127.0.0.1 by default. */
  host: host.optional(),
  /** The host name that clients are told to connect to. */
  advertisedHost: host.optional(),
  /** A file of broker settings, such as a `server.properties`. */
  config: z.string().min(1).optional(),
  /** Broker settings by Kafka's names, such as `{ 'num.partitions': 3 }`. They override `config`. */
  properties: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])).default({}),
  /**
   * A data directory that is kept between runs. By default a temporary one, deleted on close.
   */
  data: z.string().min(1).optional(),
  /** Topics to create. Their partitions have leaders by the time `cluster()` resolves. */
  topics: z
    .array(z.union([topicName.transform((name) => topicSchema.parse({ name })), topicSchema]))
    .max(100)
    .default([]),
  /** Broker settings, with Kafka's names in camel case. They override `properties`. */
  settings: settingsSchema.prefault({}),
  /**
   * The port of the HTTP control API, for use by other processes. 0 picks a free port.
   */
  control: z.int().min(0).max(65_535).optional(),
  /** The bearer token of the control API. Required if `host` is not a loopback address. */
  controlToken: z.string().optional(),
});

/** The options of `cluster()`. */
export type ClusterOptions = z.input<typeof clusterOptionsSchema>;

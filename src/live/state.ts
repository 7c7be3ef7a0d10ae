/** What a live cluster tells of itself, as data: for `state`, for `waitFor`, and for its schema. */
import * as z from 'zod';

const machine = z.string().describe('A broker name: b1, b2, …');

const brokerSchema = z.strictObject({
  name: machine,
  id: z.int(),
  address: z.string().describe('host:port for clients'),
  listeners: z.record(z.string(), z.string()).describe('The advertised host:port by listener name'),
  process: z.enum(['running', 'paused', 'stopping', 'dead']),
  pid: z.int().nullable(),
  isServing: z.boolean().describe('The broker is running, registered and not fenced'),
});

const partitionSchema = z.strictObject({
  name: z.string().describe('orders-0'),
  leader: machine.nullable(),
  replicas: z.array(machine),
  isr: z.array(machine),
});

const groupSchema = z.strictObject({
  name: z.string(),
  protocol: z.enum(['classic', 'consumer']),
  coordinator: machine.nullable(),
  generation: z.int(),
  members: z.int(),
  isStable: z.boolean().describe('No rebalance is in progress'),
});

export const stateSchema = z.strictObject({
  clusterId: z.string(),
  bootstrap: z.string().describe('The value for bootstrap.servers'),
  controller: machine.nullable(),
  isHealthy: z
    .boolean()
    .describe('Every broker is serving, and every partition has a leader and a full ISR'),
  brokers: z.array(brokerSchema),
  partitions: z.array(partitionSchema),
  groups: z.array(groupSchema),
});

export type ClusterState = z.output<typeof stateSchema>;

/**
 * Ordeal's Kafka client: producer, consumer, group consumer and admin client. It runs on the host
 * of a simulated machine or on real sockets.
 */
import { tmpdir } from 'node:os';
import type { Host } from './host/host.ts';
import type { Address } from './host/network.ts';
import { KafkaClient } from './kafka/client/client.ts';
import type { ClientOptions } from './kafka/client/settings.ts';
import { realHost } from './real/host.ts';

export type { Admin } from './kafka/client/admin/admin.ts';
export type { GroupAdmin } from './kafka/client/admin/group-admin.ts';
export type { Consumer } from './kafka/client/consume/consumer.ts';
export type { ConsumerOptions } from './kafka/client/consume/consumer-types.ts';
export { ClientError } from './kafka/client/errors.ts';
export type { GroupConsumer } from './kafka/client/group/group-consumer.ts';
export type { GroupConsumerOptions } from './kafka/client/group/group-types.ts';
export type { Producer } from './kafka/client/produce/producer.ts';
export type { ProducerOptions, ProducerRecord } from './kafka/client/produce/producer-types.ts';
export { type ClientOptions, KafkaClient };

export interface ConnectOptions extends Omit<ClientOptions, 'host' | 'bootstrap' | 'clientId'> {
  /** Bootstrap brokers, as `host:port`. */
  readonly brokers: readonly string[];
  readonly clientId?: string;
  /** The host of a program on a simulated machine. Default: real sockets. */
  readonly host?: Host;
}

/** Creates a client. It connects on first use. */
export function connect({ brokers, clientId = 'ordeal', ...options }: ConnectOptions): KafkaClient {
  const host = options.host ?? realHost({ machine: clientId, directory: tmpdir() });
  return new KafkaClient({ ...options, host, clientId, bootstrap: brokers.map(addressOf) });
}

function addressOf(text: string): Address {
  const [, host, port] = /^(.+):(\d{1,5})$/.exec(text) ?? [];
  if (host === undefined)
    throw new TypeError(`brokers: "${text}" is not an address: expected host:port`);
  return { host, port: Number(port) };
}

/**
 * A Kafka client: one view of the cluster, shared by the producers, consumers and the admin made
 * from it, each of which has connections of its own. It lives on a Host, so it is the same in
 * simulation and on real sockets. Everything runs in events of that host; nothing polls.
 */

import { Admin } from './admin/admin.ts';
import { GroupAdmin } from './admin/group-admin.ts';
import { type ClientParts, clientParts } from './client-parts.ts';
import { Consumer } from './consume/consumer.ts';
import type { ConsumerOptions } from './consume/consumer-types.ts';
import { GroupConsumer } from './group/group-consumer.ts';
import type { GroupConsumerOptions } from './group/group-types.ts';
import type { MetadataCache } from './metadata/metadata-cache.ts';
import { Producer } from './produce/producer.ts';
import type { ProducerOptions } from './produce/producer-types.ts';
import type { ClientOptions } from './settings.ts';
import {
  TransactionalProducer,
  type TransactionalProducerOptions,
} from './transact/transactional-producer.ts';

export class KafkaClient {
  readonly #parts: ClientParts;
  readonly #users: { abort(): void }[] = [];

  constructor(options: ClientOptions) {
    this.#parts = clientParts(options);
  }

  /** The cached cluster metadata. It changes only when responses arrive. */
  get metadata(): MetadataCache {
    return this.#parts.cache;
  }

  producer(options: ProducerOptions = {}): Producer {
    const producer = new Producer(this.#parts, options);
    this.#users.push(producer);
    return producer;
  }

  /** Creates a producer whose records and offsets are committed atomically. */
  transactionalProducer(options: TransactionalProducerOptions): TransactionalProducer {
    const producer = new TransactionalProducer(this.#parts, options);
    this.#users.push(producer);
    return producer;
  }

  consumer(options: ConsumerOptions = {}): Consumer {
    const consumer = new Consumer(this.#parts, options);
    this.#users.push(consumer);
    return consumer;
  }

  groupConsumer(options: GroupConsumerOptions): GroupConsumer {
    const consumer = new GroupConsumer(this.#parts, options);
    this.#users.push(consumer);
    return consumer;
  }

  admin(): Admin {
    return new Admin(this.#parts);
  }

  groupAdmin(): GroupAdmin {
    return new GroupAdmin(this.#parts);
  }

  /** Closes everything immediately. Close producers first to deliver their buffered records. */
  close(): void {
    for (const user of this.#users) user.abort();
    this.#parts.updater.close();
    this.#parts.control.close();
  }
}

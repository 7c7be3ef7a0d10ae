import type { KafkaClient } from '../../../../src/kafka/client/client.ts';
import type { Consumer } from '../../../../src/kafka/client/consume/consumer.ts';
import type {
  Assignment,
  ConsumerOptions,
  PositionReset,
  Truncation,
} from '../../../../src/kafka/client/consume/consumer-types.ts';
import type { ClientOptions } from '../../../../src/kafka/client/settings.ts';
import { buildBatch } from '../../../../src/kafka/records/builder.ts';
import { FakeCluster } from '../fake-cluster.ts';

const text = new TextDecoder();

function batch(...values: string[]): Uint8Array {
  const encoder = new TextEncoder();
  const records = values.map((value) => {
    return { timestamp: 1, key: null, value: encoder.encode(value), headers: [] };
  });
  return buildBatch({ records });
}

export class ConsumerLab {
  readonly cluster: FakeCluster;
  readonly read: string[] = [];
  readonly errors: string[] = [];
  readonly truncations: Truncation[] = [];
  readonly resets: PositionReset[] = [];
  #consumer: Consumer | null = null;

  constructor(nodes = 1, partitions = 1) {
    this.cluster = new FakeCluster(nodes);
    this.cluster.addTopic('t', partitions);
  }

  /** Its consumer knows the cluster and is about to fetch the one record of t-0. */
  static async aboutToFetch(
    options: ConsumerOptions = {},
    clientOptions: Partial<ClientOptions> = {},
  ): Promise<ConsumerLab> {
    const lab = new ConsumerLab(2);
    lab.write(0, 'a');
    await lab.open([{ topic: 't', partition: 0, waits: true }], options, clientOptions);
    await lab.cluster.runFor(300);
    lab.consumer.seek('t', 0, 0);
    return lab;
  }

  /** Its consumer has fetched two records of epoch 0 and one of epoch 1 of each partition. */
  static async polling(partitions: number): Promise<ConsumerLab> {
    const lab = new ConsumerLab(1, partitions);
    const all = Array.from({ length: partitions }, (_, partition) => ({ topic: 't', partition }));
    for (const { partition } of all) {
      lab.write(partition, 'a', 'b');
      lab.cluster.moveLeader('t', partition, 0);
      lab.write(partition, 'c');
    }
    await lab.cluster.client((client) => {
      lab.#consumer = client.consumer();
      lab.consumer.assign(all.map((each) => ({ ...each, from: 0 })));
    });
    await lab.cluster.runFor(100);
    return lab;
  }

  get consumer(): Consumer {
    if (this.#consumer === null) throw new Error('the client has not started');
    return this.#consumer;
  }

  write(partition: number, ...values: string[]): void {
    const { log, epoch } = this.cluster.partition('t', partition);
    log.append(batch(...values), epoch);
    this.cluster.appended();
  }

  async open(
    assignments: readonly Assignment[],
    options: ConsumerOptions = {},
    clientOptions: Partial<ClientOptions> = {},
  ): Promise<void> {
    await this.cluster.client((client: KafkaClient) => {
      this.#consumer = client.consumer({
        onRecords: (_topic, partition, records) => {
          for (const { offset, value } of records) {
            this.read.push(`${partition}@${offset}=${text.decode(value ?? undefined)}`);
          }
        },
        onError: (error) => this.errors.push(error.kind),
        onTruncation: (truncation) => this.truncations.push(truncation),
        onReset: (reset) => this.resets.push(reset),
        ...options,
      });
      this.consumer.assign(assignments);
    }, clientOptions);
  }
}

export const fromStart = [{ topic: 't', partition: 0, from: 'earliest' }] as const;

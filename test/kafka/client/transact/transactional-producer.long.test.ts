import { describe, expect, it } from 'vitest';
import { KafkaClient } from '../../../../src/kafka/client/client.ts';
import type { TransactionalProducer } from '../../../../src/kafka/client/transact/transactional-producer.ts';
import { Transformer } from '../../../../src/kafka/client/transact/transformer.ts';
import { TransactionCluster } from '../../transaction/cluster.ts';

const bytes = (text: string) => new TextEncoder().encode(text);
const textOf = (value: Uint8Array | null) => new TextDecoder().decode(value ?? undefined);

let machines = 0;

async function clientOn(
  cluster: TransactionCluster,
  requestTimeoutMs = 5000,
): Promise<KafkaClient> {
  const bootstrap = cluster.brokers.map((id) => ({ host: `m${id}`, port: 9092 }));
  const clients: KafkaClient[] = [];
  const name = `app${++machines}`;
  cluster.world.addMachine(name).start((host) => {
    clients.push(new KafkaClient({ host, clientId: name, bootstrap, requestTimeoutMs }));
    return { stop() {} };
  });
  await cluster.until('a client', () => clients.length > 0);
  return clients[0]!;
}

/** Runs the cluster until the promise has an outcome, and gives it. */
async function outcomeOf<T>(cluster: TransactionCluster, promise: Promise<T>): Promise<T | string> {
  let outcome: { readonly is: T | string } | null = null;
  promise.then(
    (value) => {
      outcome = { is: value };
    },
    (error: Error) => {
      outcome = { is: error.message };
    },
  );
  await cluster.until('an outcome', () => outcome !== null, 120);
  return outcome!.is;
}

function reader(
  client: KafkaClient,
  isolation: 'read_committed' | 'read_uncommitted',
  topic = 'orders',
) {
  const seen: string[] = [];
  const consumer = client.consumer({
    isolation,
    onRecords: (_topic, _partition, records) =>
      seen.push(...records.map(({ value }) => textOf(value))),
  });
  consumer.assign([0, 1].map((partition) => ({ topic, partition, from: 'earliest' as const })));
  return seen;
}

async function write(producer: TransactionalProducer, values: readonly string[]): Promise<void> {
  producer.beginTransaction();
  for (const [at, value] of values.entries()) {
    producer.send({ topic: 'orders', partition: at % 2, value: bytes(value) }, () => {});
  }
}

describe.each([1, 2])(
  'a transactional producer with transaction.version %i',
  (transactionVersion) => {
    it('shows readers of committed records what it commits, and nothing else', async () => {
      const cluster = await TransactionCluster.started({ settings: { transactionVersion } });
      const client = await clientOn(cluster);
      const committed = reader(client, 'read_committed');
      const all = reader(client, 'read_uncommitted');
      const producer = client.transactionalProducer({ transactionalId: 't' });
      expect(await outcomeOf(cluster, producer.initTransactions())).toBeUndefined();
      write(producer, ['a', 'b', 'c']);
      expect(await outcomeOf(cluster, producer.commitTransaction())).toBeUndefined();
      write(producer, ['x', 'y', 'z']);
      await cluster.run(1);
      expect(all.sort()).toEqual(['a', 'b', 'c', 'x', 'y', 'z']);
      expect(await outcomeOf(cluster, producer.abortTransaction())).toBeUndefined();
      write(producer, ['d', 'e']);
      expect(await outcomeOf(cluster, producer.commitTransaction())).toBeUndefined();
      await cluster.run(2);
      expect(committed.sort()).toEqual(['a', 'b', 'c', 'd', 'e']);
    });

    it('begins the next transaction at once, and may give that up before it has begun', async () => {
      const cluster = await TransactionCluster.started({ settings: { transactionVersion } });
      const client = await clientOn(cluster);
      const committed = reader(client, 'read_committed');
      const producer = client.transactionalProducer({ transactionalId: 't' });
      await outcomeOf(cluster, producer.initTransactions());
      for (let i = 0; i < 5; i++) {
        write(producer, [`kept ${i}`, 'too']);
        // The markers of the commit are still on their way when the next one is given up.
        const givenUp = producer.commitTransaction().then(() => {
          write(producer, ['given up', 'given up']);
          return producer.abortTransaction();
        });
        expect(await outcomeOf(cluster, givenUp)).toBeUndefined();
      }
      await cluster.run(2);
      expect(committed.filter((value) => value !== 'too')).toEqual(
        Array.from({ length: 5 }, (_, i) => `kept ${i}`),
      );
    });

    it('is fenced by the next one of its id, whose transactions go on', async () => {
      const cluster = await TransactionCluster.started({ settings: { transactionVersion } });
      const first = await clientOn(cluster);
      const zombie = first.transactionalProducer({ transactionalId: 't' });
      await outcomeOf(cluster, zombie.initTransactions());
      write(zombie, ['x']);
      await cluster.run(1);
      const client = await clientOn(cluster);
      const successor = client.transactionalProducer({ transactionalId: 't' });
      expect(await outcomeOf(cluster, successor.initTransactions())).toBeUndefined();
      expect(await outcomeOf(cluster, zombie.commitTransaction())).toMatch(/PRODUCER/);
      expect(zombie.isOver).toBe(true);
      write(successor, ['a']);
      expect(await outcomeOf(cluster, successor.commitTransaction())).toBeUndefined();
      const committed = reader(client, 'read_committed');
      await cluster.run(2);
      expect(committed).toEqual(['a']);
    });

    it('that ends itself while it commits commits nothing, and says so', async () => {
      const cluster = await TransactionCluster.started({ settings: { transactionVersion } });
      const client = await clientOn(cluster);
      const committed = reader(client, 'read_committed');
      const producer = client.transactionalProducer({ transactionalId: 't' });
      await outcomeOf(cluster, producer.initTransactions());
      write(producer, ['x', 'y']);
      const commit = outcomeOf(cluster, producer.commitTransaction());
      producer.abort();
      expect(await commit).toMatch(/closed/);
      await cluster.run(2);
      expect(committed).toEqual([]);
    });

    it('takes no record once it is told to commit, so that none comes behind the end', async () => {
      const cluster = await TransactionCluster.started({ settings: { transactionVersion } });
      const client = await clientOn(cluster);
      const producer = client.transactionalProducer({ transactionalId: 't', lingerMs: 20 });
      await outcomeOf(cluster, producer.initTransactions());
      write(producer, ['a', 'b']);
      const commit = producer.commitTransaction();
      await cluster.run(0.001);
      const late: (string | undefined)[] = [];
      const record = { topic: 'orders', partition: 0, value: bytes('late') };
      producer.send(record, (error) => late.push(error?.message));
      expect(await outcomeOf(cluster, commit)).toBeUndefined();
      await cluster.run(2);
      expect(late).toEqual(['no transaction is open']);
      const { highWatermark, lastStableOffset } = await cluster.readCommitted(0);
      expect(lastStableOffset).toBe(highWatermark);
    });

    it('commits with a transaction the offsets that are still on their way', async () => {
      const cluster = await TransactionCluster.started({ settings: { transactionVersion } });
      const client = await clientOn(cluster);
      const producer = client.transactionalProducer({ transactionalId: 't' });
      await outcomeOf(cluster, producer.initTransactions());
      write(producer, ['a', 'b']);
      await cluster.run(1);
      const member = { memberId: '', epoch: -1, instanceId: null };
      const read = { topic: 'orders', partition: 0, offset: 7 };
      const sent = producer.sendOffsets([read], { groupId: 'g', member });
      const commit = producer.commitTransaction();
      expect(await outcomeOf(cluster, commit)).toBeUndefined();
      expect(await outcomeOf(cluster, sent)).toBeUndefined();
      await cluster.run(1);
      const committed = client.groupAdmin().listConsumerGroupOffsets('g');
      expect(await outcomeOf(cluster, committed)).toMatchObject([read]);
    });

    it('goes on where it gave up a transaction whose offsets were on their way', async () => {
      const cluster = await TransactionCluster.started({ settings: { transactionVersion } });
      const client = await clientOn(cluster);
      const producer = client.transactionalProducer({ transactionalId: 't' });
      await outcomeOf(cluster, producer.initTransactions());
      producer.beginTransaction();
      const member = { memberId: '', epoch: -1, instanceId: null };
      const read = { topic: 'orders', partition: 0, offset: 7 };
      const sent = producer.sendOffsets([read], { groupId: 'g', member });
      const next = producer.abortTransaction().then(() => producer.beginTransaction());
      expect(await outcomeOf(cluster, sent)).toMatch(/offsets/);
      expect(await outcomeOf(cluster, next)).toBeUndefined();
      producer.send({ topic: 'orders', partition: 0, value: bytes('a') }, () => {});
      expect(await outcomeOf(cluster, producer.commitTransaction())).toBeUndefined();
    });

    it('that aborts what it was about to commit goes on afterwards', async () => {
      const cluster = await TransactionCluster.started({ settings: { transactionVersion } });
      const client = await clientOn(cluster);
      const committed = reader(client, 'read_committed');
      const producer = client.transactionalProducer({ transactionalId: 't' });
      await outcomeOf(cluster, producer.initTransactions());
      write(producer, ['x', 'y']);
      await cluster.run(1);
      const commit = producer.commitTransaction();
      const abort = producer.abortTransaction();
      expect(await outcomeOf(cluster, commit)).toMatch(/not committed/);
      expect(await outcomeOf(cluster, abort)).toBeUndefined();
      await cluster.run(1);
      write(producer, ['a', 'b']);
      expect(await outcomeOf(cluster, producer.commitTransaction())).toBeUndefined();
      await cluster.run(2);
      expect(committed.sort()).toEqual(['a', 'b']);
    });

    it.each([
      ['of a topic that is not there', { topic: 'nowhere', value: bytes('y') }, /nowhere/],
      ['that is too large', { topic: 'orders', value: new Uint8Array(2_000_000) }, /exceeds/],
    ])('commits nothing where it could not send a record %s', async (_, record, why) => {
      const cluster = await TransactionCluster.started({ settings: { transactionVersion } });
      const client = await clientOn(cluster);
      const committed = reader(client, 'read_committed');
      const producer = client.transactionalProducer({ transactionalId: 't', maxBlockMs: 3_000 });
      await outcomeOf(cluster, producer.initTransactions());
      write(producer, ['x']);
      producer.send(record, () => {});
      expect(await outcomeOf(cluster, producer.commitTransaction())).toMatch(why);
      expect(await outcomeOf(cluster, producer.abortTransaction())).toBeUndefined();
      write(producer, ['a']);
      expect(await outcomeOf(cluster, producer.commitTransaction())).toBeUndefined();
      await cluster.run(2);
      expect(committed).toEqual(['a']);
    });

    it('transforms each record once while brokers crash', async () => {
      const cluster = await TransactionCluster.started({ settings: { transactionVersion } });
      await cluster.createTopic('results', 2, 3);
      const client = await clientOn(cluster, 2000);
      const source = client.producer();
      for (let value = 0; value < 200; value++) {
        source.send({ topic: 'orders', partition: value % 2, value: bytes(`${value}`) }, () => {});
      }
      const consumer = client.groupConsumer({
        groupId: 'g',
        autoOffsetReset: 'earliest',
        enableAutoCommit: false,
      });
      consumer.subscribe(['orders']);
      const transformer = new Transformer({
        consumer,
        groupId: 'g',
        maxRecords: 7,
        newProducer: () => client.transactionalProducer({ transactionalId: 't', maxBlockMs: 5000 }),
        transform: (records) =>
          records.map(({ partition, value }) => ({ topic: 'results', partition, value })),
      });
      let done = 0;
      let failed = 0;
      const step = (): void =>
        consumer.waitForRecords(() => {
          transformer.step().then(
            (count) => {
              done += count;
              step();
            },
            () => {
              failed += 1;
              step();
            },
          );
        });
      step();
      for (const id of [1, 2, 3]) {
        await cluster.run(8);
        cluster.machine(id).crash();
        await cluster.run(5);
        cluster.machine(id).restart();
      }
      await cluster.run(60);
      const results = reader(client, 'read_committed', 'results');
      await cluster.run(3);
      const expected = Array.from({ length: 200 }, (_, value) => value);
      expect([done, failed]).toEqual([expect.any(Number), expect.any(Number)]);
      expect(results.map(Number).sort((a, b) => a - b)).toEqual(expected);
    });
  },
);

it('a producer whose transaction took too long is told so, aborts it and goes on (KIP-588)', async () => {
  const cluster = await TransactionCluster.started();
  const client = await clientOn(cluster);
  const committed = reader(client, 'read_committed');
  const options = { transactionalId: 't', transactionTimeoutMs: 2000 };
  const producer = client.transactionalProducer(options);
  await outcomeOf(cluster, producer.initTransactions());
  write(producer, ['x', 'y']);
  await cluster.run(20);
  producer.send({ topic: 'orders', partition: 0, value: bytes('z') }, () => {});
  expect(await outcomeOf(cluster, producer.commitTransaction())).toMatch(/INVALID_PRODUCER_EPOCH/);
  expect(producer.isOver).toBe(false);
  expect(await outcomeOf(cluster, producer.abortTransaction())).toBeUndefined();
  write(producer, ['a', 'b']);
  expect(await outcomeOf(cluster, producer.commitTransaction())).toBeUndefined();
  await cluster.run(2);
  expect(committed.sort()).toEqual(['a', 'b']);
});

describe('where producers of both protocols write', () => {
  const epochsOf = async (cluster: TransactionCluster, producer: TransactionalProducer) => {
    const epochs: number[] = [];
    for (const value of ['a', 'b']) {
      write(producer, [`${producer.transactionalId} ${value}`]);
      expect(await outcomeOf(cluster, producer.commitTransaction())).toBeUndefined();
      epochs.push(producer.identity!.epoch);
    }
    return epochs;
  };

  it('each end of a transaction raises the epoch of those alone that speak the second', async () => {
    const cluster = await TransactionCluster.started({ settings: { transactionVersion: 1 } });
    const early = await clientOn(cluster);
    const first = early.transactionalProducer({ transactionalId: 'first' });
    await outcomeOf(cluster, first.initTransactions());
    expect(await epochsOf(cluster, first)).toEqual([0, 0]);

    const upgraded = early.admin().updateFeature('transaction.version', 2);
    expect(await outcomeOf(cluster, upgraded)).toBeUndefined();
    await cluster.run(1);
    const late = await clientOn(cluster);
    const committed = reader(late, 'read_committed');
    const second = late.transactionalProducer({ transactionalId: 'second' });
    const old = late.transactionalProducer({ transactionalId: 'old', transactionProtocol: 1 });
    for (const each of [second, old]) await outcomeOf(cluster, each.initTransactions());
    expect(await epochsOf(cluster, second)).toEqual([1, 2]);
    expect(await epochsOf(cluster, old)).toEqual([0, 0]);
    expect(await epochsOf(cluster, first)).toEqual([0, 0]);
    await cluster.run(1);
    expect(committed).toHaveLength(8);
  });
});

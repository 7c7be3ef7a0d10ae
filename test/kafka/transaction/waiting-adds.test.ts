import { describe, expect, it } from 'vitest';
import { KafkaClient } from '../../../src/kafka/client/client.ts';
import { errorName } from '../../../src/kafka/protocol/errors.ts';
import { type TestProducer, TransactionCluster } from './cluster.ts';

describe('leaders that add partitions', () => {
  it('keep no producer waiting whose transactions follow each other at once', async () => {
    const cluster = await TransactionCluster.started();
    await cluster.createTopic('wide', 3, 3);
    const bootstrap = cluster.brokers.map((id) => ({ host: `m${id}`, port: 9092 }));
    const endedUs: number[] = [];
    const count = 20;
    const work = async (client: KafkaClient): Promise<void> => {
      const producer = client.transactionalProducer({ transactionalId: 't' });
      await producer.initTransactions();
      while (endedUs.length < count) {
        producer.beginTransaction();
        for (const partition of [0, 1, 2])
          producer.send({ topic: 'wide', partition, value: Uint8Array.of(1) }, () => {});
        await producer.commitTransaction();
        endedUs.push(cluster.world.now);
      }
    };
    cluster.world.addMachine('app').start((host) => {
      void work(new KafkaClient({ host, clientId: 'app', bootstrap }));
      return { stop() {} };
    });
    await cluster.until('all are committed', () => endedUs.length === count);
    // One back-off of the client is 100 ms.
    expect((endedUs.at(-1)! - endedUs[0]!) / count).toBeLessThan(20_000);
    const adds = cluster.observations.filter(
      (one) => one.kind === 'transaction' && one.status === 'Ongoing',
    );
    expect(adds.length).toBeLessThan(2 * count);
  });

  it.each([0, 300])('give up after %i ms where the last one cannot end', async (patienceMs) => {
    const settings = { addPartitionsToTxnRetryBackoffMaxMs: patienceMs };
    const cluster = await TransactionCluster.started({ settings });
    await cluster.createTopic('thin', 3, 1);
    cluster.ledger = 'thin';
    const first = await cluster.init('t');
    const coordinator = await cluster.transactionCoordinator('t');
    const far = (await cluster.leaderOf('thin', 0)) === coordinator ? 1 : 0;
    await cluster.send(first, far, 'a');
    cluster.machine(await cluster.leaderOf('thin', far)).crash();
    const second = (await cluster.end(first, true)) as TestProducer;
    const beganUs = cluster.world.now;
    expect(errorName(await cluster.sendOnce(second, 2, 'b'))).toBe('CONCURRENT_TRANSACTIONS');
    const tookMs = (cluster.world.now - beganUs) / 1000;
    expect(tookMs).toBeGreaterThan(Math.max(20, patienceMs));
    expect(tookMs).toBeLessThan(patienceMs + 60);
  });
});

/** Transactions of kafkajs on a served cluster, read by kcat as committed records. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { Kafka, logLevel, type Producer, type Transaction } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { createTopics } from './create-topics.ts';
import { findKcat, ServedCluster } from './served-cluster.ts';

const run = promisify(execFile);
const kcat = findKcat();
const topic = 'orders';
const group = 'billing';
const partitions = 3;
const perTransaction = 9;
/** Ends what hangs. */
const patience = { timeout: 120_000, interval: 200 };

let cluster: ServedCluster;
let kafka: Kafka;

const producerOf = async (transactionalId: string): Promise<Producer> => {
  const producer = kafka.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  return producer;
};

/** Values by the transaction that they name: `7 of t`. */
async function committed(): Promise<Map<string, number>> {
  const flags = ['-o', 'beginning', '-e', '-X', 'isolation.level=read_committed'];
  const words = ['-q', '-b', cluster.brokers[0]!, '-C', '-t', topic, ...flags];
  const { stdout } = await run(kcat!, words, { maxBuffer: 1 << 26 });
  const counts = new Map<string, number>();
  for (const value of stdout.trim().split('\n')) counts.set(value, (counts.get(value) ?? 0) + 1);
  return counts;
}

/** A commit is answered before its markers are written: readers see it later. */
const committedWith = (name: string): Promise<Map<string, number>> =>
  vi.waitFor(async () => {
    const read = await committed();
    expect(read.get(name), name).toBe(perTransaction);
    return read;
  }, patience);

/**
 * As many to each partition. Of one send to several leaders kafkajs forgets what is for one that
 * fails (docs/clients.md).
 */
async function sendAll(transaction: Transaction, value: string): Promise<void> {
  for (let partition = 0; partition < partitions; partition++) {
    const messages = Array.from({ length: perTransaction / partitions }, () => ({
      partition,
      value,
    }));
    await transaction.send({ topic, messages });
  }
}

describe.skipIf(kcat === null && process.env.CI === undefined)(
  'transactions of kafkajs on a served cluster (read by kcat)',
  () => {
    beforeAll(async () => {
      cluster = await ServedCluster.start();
      kafka = new Kafka({
        clientId: 'test',
        brokers: cluster.brokers,
        logLevel: logLevel.NOTHING,
        retry: { retries: 20 },
      });
      const admin = kafka.admin();
      await admin.connect();
      const configEntries = [{ name: 'min.insync.replicas', value: '2' }];
      const shape = { numPartitions: partitions, replicationFactor: 3, configEntries };
      await createTopics(admin, [{ topic, ...shape }]);
      await admin.disconnect();
    });

    afterAll(() => cluster?.remove());

    it('count whole or not at all, with their offsets, though a broker is killed', async () => {
      let producer = await producerOf('t');
      const told = new Map<string, 'committed' | 'aborted' | 'unknown'>();
      let lastCommitted = -1;
      for (let nth = 0; nth < 30; nth++) {
        if (nth === 10) process.kill(cluster.pidOf(2), 'SIGKILL');
        if (nth === 20) cluster.startNode(2);
        const name = `${nth} of t`;
        told.set(name, 'unknown');
        try {
          const transaction = await producer.transaction();
          await sendAll(transaction, name);
          const offsets = [{ partition: 0, offset: String(nth) }];
          await transaction.sendOffsets({
            consumerGroupId: group,
            topics: [{ topic, partitions: offsets }],
          });
          if (nth % 3 === 2) await transaction.abort();
          else await transaction.commit();
          told.set(name, nth % 3 === 2 ? 'aborted' : 'committed');
          if (nth % 3 !== 2) lastCommitted = nth;
        } catch {
          // What became of it nobody knows; another producer of the id settles it.
          await producer.disconnect().catch(() => {});
          producer = await producerOf('t');
        }
      }
      await (await producer.transaction()).abort();
      await producer.disconnect();
      const read = await committedWith(`${lastCommitted} of t`);
      for (const [name, outcome] of told) {
        const count = read.get(name) ?? 0;
        if (outcome === 'committed') expect(count, name).toBe(perTransaction);
        if (outcome === 'aborted') expect(count, name).toBe(0);
        expect([0, perTransaction], name).toContain(count);
      }
      expect([...told.values()].filter((one) => one === 'committed').length).toBeGreaterThan(10);
      const admin = kafka.admin();
      await admin.connect();
      // The group's coordinator gets a marker too, and may have to load first.
      const offset = await vi.waitFor(async () => {
        const [kept] = await admin.fetchOffsets({ groupId: group, topics: [topic] });
        const found = Number(kept!.partitions.find(({ partition }) => partition === 0)!.offset);
        expect(found).toBeGreaterThanOrEqual(lastCommitted);
        return found;
      }, patience);
      await admin.disconnect();
      expect(read.get(`${offset} of t`)).toBe(perTransaction);
    });

    it('end when another producer of the id takes over', async () => {
      const zombie = await producerOf('z');
      const left = await zombie.transaction();
      await sendAll(left, 'left');
      const next = await producerOf('z');
      const transaction = await next.transaction();
      await sendAll(transaction, 'taken over');
      await transaction.commit();
      await expect(left.commit()).rejects.toThrow();
      const read = await committedWith('taken over');
      expect(read.has('left')).toBe(false);
      expect(read.get('taken over')).toBe(perTransaction);
      for (const producer of [zombie, next]) await producer.disconnect();
    });
  },
);

/** A cluster that is asked for transactions by raw requests, each at the broker that must know. */
import { type NodeId, zeroUuid } from '../../../src/base/ids.ts';
import { produceApi } from '../../../src/kafka/protocol/apis/00-produce.ts';
import { fetchApi } from '../../../src/kafka/protocol/apis/01-fetch.ts';
import { findCoordinatorApi } from '../../../src/kafka/protocol/apis/10-find-coordinator.ts';
import { initProducerIdApi } from '../../../src/kafka/protocol/apis/22-init-producer-id.ts';
import { addPartitionsToTxnApi } from '../../../src/kafka/protocol/apis/24-add-partitions-to-txn.ts';
import { endTxnApi } from '../../../src/kafka/protocol/apis/26-end-txn.ts';
import { errorCode, errorName } from '../../../src/kafka/protocol/errors.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import type { ClusterOptions } from '../broker/cluster.ts';
import { GroupCluster } from '../group/cluster.ts';

/** With these the same request is sent again. */
const passing: ReadonlySet<number> = new Set([
  errorCode.coordinatorNotAvailable,
  errorCode.coordinatorLoadInProgress,
  errorCode.notCoordinator,
  errorCode.concurrentTransactions,
  errorCode.notEnoughReplicas,
  errorCode.notLeaderOrFollower,
]);

/** A producer, by whichever protocol. */
export interface TestProducer {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export class TransactionCluster extends GroupCluster {
  /** Where records of transactions go. */
  ledger = 'orders';

  static override async started(options: ClusterOptions = {}): Promise<TransactionCluster> {
    const settings = { transactionStateLogNumPartitions: 3, ...options.settings };
    const cluster = new TransactionCluster({ ...options, settings });
    await cluster.allBrokersLive();
    await cluster.createTopic('orders', 2, Math.min(3, cluster.brokers.length));
    return cluster;
  }

  async transactionCoordinator(transactionalId: string): Promise<NodeId> {
    for (;;) {
      const body = { keyType: 1, coordinatorKeys: [transactionalId] };
      const answer = await this.tryCall(this.anyBroker, findCoordinatorApi, 4, body);
      const found = typeof answer === 'string' ? undefined : answer.coordinators[0];
      if (found?.errorCode === 0 && this.machine(found.nodeId).state === 'running') {
        return found.nodeId;
      }
      await this.run(0.2);
    }
  }

  /** Repeats a request to the coordinator while it is in the way of none but itself. */
  async insist<T extends { errorCode: number }>(
    transactionalId: string,
    ask: (to: NodeId) => Promise<T | string>,
  ): Promise<T> {
    for (;;) {
      const answer = await ask(await this.transactionCoordinator(transactionalId));
      if (typeof answer !== 'string' && !passing.has(answer.errorCode)) return answer;
      await this.run(0.1);
    }
  }

  async init(transactionalId: string, transactionTimeoutMs = 60_000): Promise<TestProducer> {
    const answer = await this.insist(transactionalId, (to) =>
      this.tryCall(to, initProducerIdApi, 5, { transactionalId, transactionTimeoutMs }),
    );
    if (answer.errorCode !== 0) throw new Error(errorName(answer.errorCode));
    const { producerEpoch, producerId } = answer;
    return { transactionalId, producerId, producerEpoch };
  }

  /** By the first protocol; the code's name. */
  async add(producer: TestProducer, partitions: readonly number[], version = 3): Promise<string> {
    const topics = [{ name: this.ledger, partitions }];
    const { errorCode: code } = await this.insist(producer.transactionalId, async (to) => {
      const answer = await this.tryCall(to, addPartitionsToTxnApi, version, {
        ...producer,
        topics,
      });
      if (typeof answer === 'string') return answer;
      const result = answer.resultsByTopic[0]?.resultsByPartition[0];
      return { errorCode: result?.partitionErrorCode ?? -1 };
    });
    return errorName(code);
  }

  /** One record of a transaction; the code's name. Version 12 adds the partition itself. */
  async send(...asked: Parameters<TransactionCluster['sendOnce']>): Promise<string> {
    for (;;) {
      const code = await this.sendOnce(...asked);
      if (!passing.has(code)) return errorName(code);
      await this.run(0.1);
    }
  }

  async sendOnce(
    producer: TestProducer,
    partition: number,
    value: string,
    baseSequence = 0,
    version = 12,
  ): Promise<number> {
    const { producerEpoch, producerId, transactionalId } = producer;
    const records = buildBatch({
      records: [this.record(value)],
      producerId,
      producerEpoch,
      baseSequence,
      transactional: true,
    });
    const partitionData = [{ index: partition, records }];
    const to = await this.leaderOf(this.ledger, partition, this.anyBroker);
    const topicData = [{ name: this.ledger, topicId: zeroUuid, partitionData }];
    const body = { transactionalId, acks: -1, timeoutMs: 10_000, topicData };
    const answer = await this.tryCall(to, produceApi, version, body);
    const result = typeof answer === 'string' ? undefined : answer.responses[0];
    return result?.partitionResponses[0]?.errorCode ?? errorCode.notEnoughReplicas;
  }

  /** Version 5 raises the epoch: the producer of the next transaction, or the code's name. */
  async end(
    producer: TestProducer,
    committed: boolean,
    version = 5,
  ): Promise<TestProducer | string> {
    const answer = await this.insist(producer.transactionalId, (to) =>
      this.tryCall(to, endTxnApi, version, { ...producer, committed }),
    );
    if (answer.errorCode !== 0) return errorName(answer.errorCode);
    const { producerEpoch, producerId } = answer;
    return version < 5 ? producer : { ...producer, producerEpoch, producerId };
  }

  /** What a reader of committed records is told of a partition, from `offset` on. */
  async readCommitted(partition: number, offset = 0) {
    const to = await this.leaderOf(this.ledger, partition, this.anyBroker);
    const answer = await this.call(to, fetchApi, 12, {
      maxWaitMs: 100,
      minBytes: 1,
      isolationLevel: 1,
      topics: [
        {
          topic: this.ledger,
          partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: 1 << 20 }],
        },
      ],
    });
    const [result] = answer.responses[0]?.partitions ?? [];
    if (result === undefined) throw new Error('a partition that was asked for is answered');
    return result;
  }
}

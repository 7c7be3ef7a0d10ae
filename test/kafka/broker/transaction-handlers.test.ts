import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../src/base/ids.ts';
import type { BrokerContext } from '../../../src/kafka/broker/context.ts';
import type { GroupCoordinator } from '../../../src/kafka/group/coordinator.ts';
import type { Shard } from '../../../src/kafka/group/shard.ts';
import { metadataApi } from '../../../src/kafka/protocol/apis/03-metadata.ts';
import { offsetCommitApi } from '../../../src/kafka/protocol/apis/08-offset-commit.ts';
import { offsetFetchApi } from '../../../src/kafka/protocol/apis/09-offset-fetch.ts';
import { initProducerIdApi } from '../../../src/kafka/protocol/apis/22-init-producer-id.ts';
import { addPartitionsToTxnApi } from '../../../src/kafka/protocol/apis/24-add-partitions-to-txn.ts';
import { addOffsetsToTxnApi } from '../../../src/kafka/protocol/apis/25-add-offsets-to-txn.ts';
import { endTxnApi } from '../../../src/kafka/protocol/apis/26-end-txn.ts';
import { writeTxnMarkersApi } from '../../../src/kafka/protocol/apis/27-write-txn-markers.ts';
import { txnOffsetCommitApi } from '../../../src/kafka/protocol/apis/28-txn-offset-commit.ts';
import { describeProducersApi } from '../../../src/kafka/protocol/apis/61-describe-producers.ts';
import { describeTransactionsApi } from '../../../src/kafka/protocol/apis/65-describe-transactions.ts';
import { listTransactionsApi } from '../../../src/kafka/protocol/apis/66-list-transactions.ts';
import { consumerGroupHeartbeatApi } from '../../../src/kafka/protocol/apis/68-consumer-group-heartbeat.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { buildEndMarker } from '../../../src/kafka/records/control.ts';
import type { ProduceResult, ProduceWork } from '../../../src/kafka/replication/contract.ts';
import type { Verifying } from '../../../src/kafka/transaction/verifier.ts';
import { answerTo, ask, contextWith, smallImage, standIn } from './ask.ts';
import { codesOf, offsetAt, refusingWith, soleBroker, toldAt } from './coordinators.ts';
import { FakeHost } from './fake-host.ts';

const { invalidProducerEpoch, invalidRequest, notCoordinator, producerFenced } = errorCode;
const { coordinatorLoadInProgress: loading, unknownTopicOrPartition: unknown } = errorCode;
const someone = { transactionalId: 't', producerId: 5, producerEpoch: 2 };
const elsewhere = refusingWith(notCoordinator);
const orders = (...partitions: number[]) => [{ name: 'orders', partitions }];

type Results = readonly { resultsByPartition: readonly { partitionErrorCode: number }[] }[];
const addedCodes = (topics: Results) =>
  topics.flatMap((topic) => topic.resultsByPartition.map((one) => one.partitionErrorCode));

async function aProducer() {
  const { cluster } = await soleBroker();
  return { cluster, producer: await cluster.init('t') };
}

describe('requests to the coordinator of a transaction', () => {
  const initing = { transactionalId: 't', transactionTimeoutMs: 1 };
  const adding = { ...someone, topics: orders(0) };

  it.each([
    { api: initProducerIdApi, since: 4 },
    { api: addPartitionsToTxnApi, since: 2 },
    { api: addOffsetsToTxnApi, since: 2 },
    { api: endTxnApi, since: 2 },
  ])('$api.name needs an id, and says PRODUCER_FENCED from version $since on', ({ api, since }) => {
    const partition = elsewhere.image.topicsByName.get('orders')!.partitions[0]!;
    const groups = standIn<GroupCoordinator>({ partitionOf: () => partition });
    const told = (code: number, version: number, transactionalId = 't') => {
      const body = { ...initing, ...adding, transactionalId, groupId: 'g', committed: true };
      const answer = answerTo({ ...refusingWith(code), groups }, api, version, body);
      return 'resultsByTopic' in answer ? addedCodes(answer.resultsByTopic)[0] : answer.errorCode;
    };
    expect(told(producerFenced, since, '')).toBe(invalidRequest);
    expect(told(producerFenced, since)).toBe(producerFenced);
    expect(told(producerFenced, since - 1)).toBe(invalidProducerEpoch);
    expect(told(notCoordinator, since - 1)).toBe(notCoordinator);
  });

  it.each([
    [0, errorCode.invalidTransactionTimeout],
    [900_000, notCoordinator],
    [900_001, errorCode.invalidTransactionTimeout],
  ])('InitProducerId with a timeout of %i ms is told %i', (transactionTimeoutMs, code) => {
    const answer = answerTo(elsewhere, initProducerIdApi, 4, { ...initing, transactionTimeoutMs });
    expect(answer).toMatchObject({ errorCode: code, producerId: -1, producerEpoch: -1 });
  });

  it('InitProducerId fences who names an epoch that another has left behind', async () => {
    const { cluster, producer } = await aProducer();
    expect(await cluster.init('t')).toEqual({ ...producer, producerEpoch: 1 });
    const answer = await cluster.call(1, initProducerIdApi, 4, { ...initing, ...producer });
    expect(answer.errorCode).toBe(producerFenced);
  });

  it('AddPartitionsToTxn attempts nothing where one partition is unknown', () => {
    const topics = [...orders(0, 3), { name: 'absent', partitions: [0] }];
    const answer = answerTo(elsewhere, addPartitionsToTxnApi, 3, { ...someone, topics });
    const codes = [errorCode.operationNotAttempted, unknown, unknown];
    expect(addedCodes(answer.resultsByTopic)).toEqual(codes);
  });

  it('AddPartitionsToTxn of a broker adds or only verifies, and answers all together', async () => {
    const { cluster, producer } = await aProducer();
    const told = async (...asked: [verifyOnly: boolean, ...partitions: number[]][]) => {
      const transactions = asked.map(([verifyOnly, ...indexes]) => ({
        ...producer,
        verifyOnly,
        topics: orders(...indexes),
      }));
      const answer = await cluster.call(1, addPartitionsToTxnApi, 4, { transactions });
      return answer.resultsByTransaction.map(({ topicResults }) => addedCodes(topicResults));
    };
    expect(await told()).toEqual([]);
    expect(await told([false, 0], [true, 1])).toEqual([[0], [errorCode.transactionAbortable]]);
    expect(await told([true, 0, 1])).toEqual([[0, errorCode.transactionAbortable]]);
    const transactions = [{ ...adding, verifyOnly: true }];
    const [refused] = answerTo(elsewhere, addPartitionsToTxnApi, 4, {
      transactions,
    }).resultsByTransaction;
    expect(addedCodes(refused!.topicResults)).toEqual([notCoordinator]);
  });

  it('AddOffsetsToTxn has the producer ask again while groups have no topic', () => {
    const answer = answerTo(elsewhere, addOffsetsToTxnApi, 3, { ...someone, groupId: 'g' });
    expect(answer.errorCode).toBe(errorCode.coordinatorNotAvailable);
  });

  it('EndTxn aborts what is not open, and raises the epoch, from version 5 on', async () => {
    const { cluster, producer } = await aProducer();
    expect(await cluster.end(producer, false, 4)).toBe('INVALID_TXN_STATE');
    expect(await cluster.end(producer, false, 5)).toEqual({ ...producer, producerEpoch: 1 });
  });
});

describe('TxnOffsetCommit', () => {
  const body = { groupId: 'g', topics: [{ name: 'orders', partitions: [offsetAt(0, 7)] }] };

  it.each([true, false])('is unstable until the end, committed: %s', async (isCommit) => {
    const { cluster, producer } = await aProducer();
    await cluster.call(1, offsetCommitApi, 8, body);
    await cluster.call(1, addOffsetsToTxnApi, 3, { ...producer, groupId: 'g' });
    const partitions = [offsetAt(0, 9, 'four'), offsetAt(1, 9, 'five!'), offsetAt(2, 9)];
    const topics = [
      { name: 'absent', partitions: [offsetAt(0, 9)] },
      { name: 'orders', partitions },
    ];
    const answer = await cluster.call(1, txnOffsetCommitApi, 3, { ...producer, ...body, topics });
    expect(codesOf(answer)).toEqual([[unknown], [0, errorCode.offsetMetadataTooLarge, unknown]]);
    const fetched = async (requireStable: boolean, partitionIndexes?: number[]) => {
      const named = partitionIndexes ? [{ name: 'orders', partitionIndexes }] : null;
      const asked = { groupId: 'g', topics: named, requireStable };
      return (await cluster.call(1, offsetFetchApi, 7, asked)).topics[0]?.partitions;
    };
    const unstable = { ...toldAt(0), errorCode: errorCode.unstableOffsetCommit };
    expect(await fetched(true, [0, 1])).toEqual([unstable, toldAt(1)]);
    expect(await fetched(true)).toEqual([unstable]);
    expect(await fetched(false)).toEqual([toldAt(0, 7)]);
    await cluster.end(producer, isCommit, 3);
    await cluster.run(1);
    expect(await fetched(true)).toEqual([isCommit ? toldAt(0, 9, 'four') : toldAt(0, 7)]);
  });

  it('of a group that was not added is refused, by a code that its version knows', async () => {
    const { cluster, producer } = await aProducer();
    const codes = async (version: number) =>
      codesOf(await cluster.call(1, txnOffsetCommitApi, version, { ...producer, ...body }));
    expect(await codes(3)).toEqual([[errorCode.invalidTxnState]]);
    expect(await codes(4)).toEqual([[errorCode.transactionAbortable]]);
  });

  it('adds its group itself in version 5, and refuses a member of an unknown group', async () => {
    const { cluster, producer } = await aProducer();
    const codes = async (more: object) =>
      codesOf(await cluster.call(1, txnOffsetCommitApi, 5, { ...producer, ...body, ...more }));
    expect(await codes({ memberId: 'm', generationId: 1 })).toEqual([
      [errorCode.illegalGeneration],
    ]);
    expect(await codes({})).toEqual([[0]]);
  });

  it('takes topic ids in version 6, and names the cause of a refusal', async () => {
    const { cluster, producer } = await aProducer();
    const { topicId } = (await cluster.call(1, metadataApi, 12, { topics: [{ name: 'orders' }] }))
      .topics[0]!;
    const topics = [{ ...body.topics[0]!, topicId }];
    const member = { groupId: 'g', memberId: 'm' };
    const commit = (version: number, more: object) =>
      cluster.call(1, txnOffsetCommitApi, version, {
        ...producer,
        ...member,
        topics,
        generationId: 9,
        ...more,
      });
    expect(codesOf(await commit(6, {}))).toEqual([[errorCode.groupIdNotFound]]);
    const { memberEpoch } = await cluster.call(1, consumerGroupHeartbeatApi, 1, {
      ...member,
      memberEpoch: 0,
      rebalanceTimeoutMs: 1000,
      subscribedTopicNames: ['orders'],
      topicPartitions: [],
    });
    expect(codesOf(await commit(6, {}))).toEqual([[errorCode.staleMemberEpoch]]);
    expect(codesOf(await commit(5, {}))).toEqual([[errorCode.illegalGeneration]]);
    expect(codesOf(await commit(6, body))).toEqual([[errorCode.unknownTopicId]]);
    expect((await commit(6, { generationId: memberEpoch })).topics).toMatchObject([
      { topicId, partitions: [{ errorCode: 0 }] },
    ]);
    await cluster.end(producer, true);
    await cluster.run(1);
    expect(await cluster.committed('g', 0)).toBe(7);
  });

  it.each([
    [errorCode.networkException, loading],
    [notCoordinator, loading],
    [errorCode.coordinatorNotAvailable, loading],
    [producerFenced, invalidProducerEpoch],
    [errorCode.invalidProducerIdMapping, errorCode.invalidProducerIdMapping],
  ])('whose verification ends in %i is told %i', (code, told) => {
    const asked: Verifying[] = [];
    const shard = standIn<Shard>({
      index: 6,
      verificationOf: () => ({ leaderEpoch: 1, logEnd: 0 }),
    });
    const context = contextWith({
      image: smallImage(),
      groups: standIn<GroupCoordinator>({ shardOf: () => shard }),
      verifier: {
        verify: (one, done) => {
          asked.push(one);
          done(() => code);
        },
      },
    });
    answerTo(context, txnOffsetCommitApi, 4, { ...someone, ...body, topics: [] });
    expect(codesOf(answerTo(context, txnOffsetCommitApi, 4, { ...someone, ...body }))).toEqual([
      [told],
    ]);
    const partitions = [{ topic: '__consumer_offsets', index: 6 }];
    expect(asked).toEqual([{ ...someone, adds: false, partitions }]);
  });

  it('is refused by a broker that does not coordinate the group', () => {
    const answer = answerTo(elsewhere, txnOffsetCommitApi, 3, { ...someone, ...body });
    expect(codesOf(answer)).toEqual([[notCoordinator]]);
  });
});

it('WriteTxnMarkers hands each marker to its log or to the groups, and waits for all', () => {
  const works: ProduceWork[] = [];
  const ends: unknown[] = [];
  const waiting: (() => void)[] = [];
  const context = contextWith({
    host: new FakeHost().host,
    replicas: standIn<BrokerContext['replicas']>({
      produce: (work, done) => {
        works.push(work);
        const results = [0, invalidProducerEpoch].map((code) =>
          standIn<ProduceResult>({ errorCode: code }),
        );
        waiting.push(() => done(results));
      },
    }),
    groups: standIn<GroupCoordinator>({
      endTransaction: (index, ended, done) => {
        ends.push([index, ended]);
        waiting.push(() => done(loading));
      },
    }),
  });
  const terms = { producerEpoch: 2, coordinatorEpoch: 4, transactionVersion: 2 };
  const ofOrders = { ...terms, topics: [{ name: 'orders', partitionIndexes: [0, 1] }] };
  const ofGroups = { ...terms, topics: [{ name: '__consumer_offsets', partitionIndexes: [3] }] };
  const markers = [
    { ...ofOrders, producerId: 5, transactionResult: false },
    { ...ofGroups, producerId: 6, transactionResult: true },
  ];
  const answers: unknown[] = [];
  ask(context, writeTxnMarkersApi, 2, { markers }, (later) => {
    if (later.kind === 'answer')
      answers.push(...later.body.markers.map((one) => [one.producerId, codesOf(one)]));
  });
  const records = buildEndMarker(5, 2, { type: 'abort', coordinatorEpoch: 4, timestamp: 0 });
  const written = { topic: 'orders', records, marker: { transactionVersion: 2 } };
  const partitions = [0, 1].map((index) => ({ ...written, topicId: zeroUuid, index }));
  expect(works).toEqual([{ acks: -1, timeoutMs: 5000, partitions }]);
  expect(ends).toEqual([[3, { ...terms, producerId: 6, isCommit: true }]]);
  for (const finish of waiting) {
    expect(answers).toEqual([]);
    finish();
  }
  expect(answers).toEqual([
    [5, [[0, invalidProducerEpoch]]],
    [6, [[loading]]],
  ]);
  expect(answerTo(context, writeTxnMarkersApi, 2, { markers: [] }).markers).toEqual([]);
});

describe('transactions as an administrator sees them', () => {
  it('are described by their coordinator, and their producers by the partition', async () => {
    const { cluster, producer } = await aProducer();
    await cluster.produce(1, 'orders', 1, ['before']);
    await cluster.send(producer, 1, 'a');
    const transactionalIds = ['t', 'absent', ''];
    const described = await cluster.call(1, describeTransactionsApi, 0, { transactionalIds });
    const open = { transactionState: 'Ongoing', transactionTimeoutMs: 60_000 };
    expect(described.transactionStates).toMatchObject([
      { ...producer, ...open, errorCode: 0, topics: [{ topic: 'orders', partitions: [1] }] },
      { transactionalId: 'absent', errorCode: errorCode.transactionalIdNotFound, topics: [] },
      { errorCode: invalidRequest },
    ]);
    const topics = [{ name: 'orders', partitionIndexes: [1, 2] }];
    const [topic] = (await cluster.call(1, describeProducersApi, 0, { topics })).topics;
    const active = { producerId: producer.producerId, lastSequence: 0, currentTxnStartOffset: 1 };
    expect(topic?.partitions).toMatchObject([
      { partitionIndex: 1, errorCode: 0, activeProducers: [active] },
      { partitionIndex: 2, errorCode: unknown, activeProducers: [] },
    ]);
  });

  it('are listed by state, producer, age and pattern', async () => {
    const { cluster, producer } = await aProducer();
    const { producerId } = await cluster.init('idle');
    await cluster.add(producer, [0]);
    await cluster.run(2);
    const all = { stateFilters: [], producerIdFilters: [] };
    const list = (more: object) => cluster.call(1, listTransactionsApi, 2, { ...all, ...more });
    const open = { transactionalId: 't', transactionState: 'Ongoing' };
    const idle = { transactionalId: 'idle', producerId, transactionState: 'Empty' };
    const cases: [filters: object, listed: object[]][] = [
      [{}, [open, idle]],
      [{ stateFilters: ['Empty'] }, [idle]],
      [{ producerIdFilters: [producerId] }, [idle]],
      [{ durationFilter: 0 }, [open]],
      [{ durationFilter: 3000 }, []],
      [{ transactionalIdPattern: 'i.*' }, [idle]],
    ];
    for (const [filters, transactionStates] of cases) {
      expect(await list(filters)).toMatchObject({ errorCode: 0, transactionStates });
    }
    expect((await list({ stateFilters: ['Empty', 'Odd'] })).unknownStateFilters).toEqual(['Odd']);
    expect((await list({ transactionalIdPattern: '(' })).errorCode).toBe(
      errorCode.invalidRegularExpression,
    );
  });

  it('are neither listed nor described while a shard loads', () => {
    const context = refusingWith(loading);
    const all = { stateFilters: [], producerIdFilters: [] };
    expect(answerTo(context, listTransactionsApi, 2, all).errorCode).toBe(loading);
    const described = answerTo(context, describeTransactionsApi, 0, { transactionalIds: ['t'] });
    expect(described.transactionStates).toMatchObject([{ errorCode: loading }]);
  });
});

import { describe, expect, it } from 'vitest';
import { CoordinatorLink } from '../../../../src/kafka/client/group/coordinator-link.ts';
import { CoordinatorCalls } from '../../../../src/kafka/client/transact/coordinator-call.ts';
import type { TransactionalProducerOptions } from '../../../../src/kafka/client/transact/transactional-producer.ts';
import { produceApi } from '../../../../src/kafka/protocol/apis/00-produce.ts';
import { findCoordinatorApi } from '../../../../src/kafka/protocol/apis/10-find-coordinator.ts';
import { initProducerIdApi } from '../../../../src/kafka/protocol/apis/22-init-producer-id.ts';
import { addPartitionsToTxnApi } from '../../../../src/kafka/protocol/apis/24-add-partitions-to-txn.ts';
import { addOffsetsToTxnApi } from '../../../../src/kafka/protocol/apis/25-add-offsets-to-txn.ts';
import { endTxnApi } from '../../../../src/kafka/protocol/apis/26-end-txn.ts';
import { txnOffsetCommitApi } from '../../../../src/kafka/protocol/apis/28-txn-offset-commit.ts';
import { type Mishap, verdictOf } from '../group/group-lab.ts';
import { TransactionLab } from './transaction-lab.ts';

const group = { groupId: 'g', member: { memberId: 'm', epoch: 3, instanceId: 'i' } };

/** A producer that has begun its first transaction. */
async function begun(version: number, options: Partial<TransactionalProducerOptions> = {}) {
  const lab = new TransactionLab(version);
  const producer = await lab.producer(options);
  await lab.outcome(producer.initTransactions());
  producer.beginTransaction();
  lab.asked();
  const send = (partition = 0) =>
    new Promise<void>((resolve, reject) =>
      producer.send({ topic: 't', partition, value: null }, (error) =>
        error ? reject(error) : resolve(),
      ),
    );
  const sendOffsets = () => producer.sendOffsets([{ topic: 't', partition: 0, offset: 5 }], group);
  return { lab, producer, send, sendOffsets };
}

describe('the requests of a transaction', () => {
  const first = [
    'AddPartitionsToTxn 3',
    'Produce 11',
    'Produce 11',
    'AddOffsetsToTxn 4',
    'TxnOffsetCommit 4',
    'EndTxn 4',
  ];

  it.each([
    [1, 2, first, 0],
    [2, 1, first, 0],
    [2, 2, ['Produce 13', 'Produce 13', 'TxnOffsetCommit 5', 'EndTxn 5'], 2],
  ] as const)(
    'in a cluster of protocol %i by a producer of %i',
    async (level, own, asked, epoch) => {
      const { lab, producer, send, sendOffsets } = await begun(level, { transactionProtocol: own });
      for (let round = 0; round < 2; round++) {
        for (const act of [send, send, sendOffsets, () => producer.commitTransaction()])
          expect(await lab.outcome(act())).toBe('done');
        expect(lab.asked()).toEqual(asked);
        producer.beginTransaction();
      }
      expect(producer.identity).toEqual({ id: 7, epoch });
      const lookUps = lab.cluster.seen(findCoordinatorApi).map(({ body }) => body);
      expect(lookUps).toMatchObject([
        { coordinatorKeys: ['x'], keyType: 1 },
        { coordinatorKeys: ['g'], keyType: 0 },
      ]);
      const signed = { producerId: 7, generationId: 3, memberId: 'm', groupInstanceId: 'i' };
      expect(lab.cluster.seen(txnOffsetCommitApi)[0]?.body).toMatchObject(signed);
    },
  );

  it.each([1, 2])(
    'are none where it is empty, whatever came before (protocol %i)',
    async (level) => {
      const { lab, producer, send } = await begun(level);
      await lab.outcome(Promise.all([send(), producer.commitTransaction()]));
      lab.asked();
      for (const end of ['commitTransaction', 'abortTransaction'] as const) {
        producer.beginTransaction();
        await producer.sendOffsets([], group);
        expect([await lab.outcome(producer[end]()), lab.asked()]).toEqual(['done', []]);
      }
    },
  );

  it('that are no longer retried fail with the error that ended the transaction', async () => {
    const { lab, send, sendOffsets } = await begun(1);
    lab.upset(addPartitionsToTxnApi, 'producerFenced');
    lab.upset(addOffsetsToTxnApi, 'concurrentTransactions');
    send().catch(() => {});
    expect(await lab.outcome(sendOffsets())).toBe('broker failed PRODUCER_FENCED');
  });

  it('of the first protocol end an abort with a claim to the next epoch', async () => {
    const { lab, producer, sendOffsets } = await begun(1);
    await lab.outcome(sendOffsets());
    await lab.outcome(producer.abortTransaction());
    expect(lab.cluster.seen(endTxnApi)).toMatchObject([{ body: { committed: false } }]);
    expect(lab.cluster.seen(initProducerIdApi).map(({ body }) => body)).toEqual([
      { transactionalId: 'x', transactionTimeoutMs: 60_000, producerId: -1, producerEpoch: -1 },
      { transactionalId: 'x', transactionTimeoutMs: 60_000, producerId: 7, producerEpoch: 0 },
    ]);
  });

  it.each([
    [5, ['InitProducerId 5'], 'Produce 13'],
    [4, [], 'AddPartitionsToTxn 3'],
  ])(
    'go over to the second protocol with a new epoch, if EndTxn %i allows',
    async (max, ...all) => {
      const { lab, producer, send } = await begun(1);
      await lab.outcome(send());
      lab.version = 2;
      lab.cluster.maxVersions.set(endTxnApi.key, max);
      lab.upset(endTxnApi, 'silence');
      lab.asked();
      await lab.outcome(producer.commitTransaction());
      const afterEnd = lab.asked().slice(2);
      producer.beginTransaction();
      await lab.outcome(send());
      expect([afterEnd, lab.asked()[0]]).toEqual(all);
    },
  );
});

describe('the commit of a transaction', () => {
  const busy = Array<Mishap>(4).fill('concurrentTransactions');

  it.each<[Mishap[], string, number, number]>([
    [['concurrentTransactions'], 'done', 2, 1],
    [['notCoordinator', 'silence'], 'done', 3, 3],
    [['invalidTxnState'], 'broker failed INVALID_TXN_STATE', 1, 1],
    [['unknownServerError'], 'broker unknown UNKNOWN_SERVER_ERROR', 1, 1],
    [['silence', 'producerFenced'], 'broker unknown PRODUCER_FENCED', 2, 2],
    [busy, 'timeout failed CONCURRENT_TRANSACTIONS', 4, 1],
    [['requestTimedOut', ...busy], 'timeout unknown CONCURRENT_TRANSACTIONS', 4, 1],
  ])('that meets with %j is %s, after %i attempts and %i look-ups', async (mishaps, ...all) => {
    const { lab, producer, send } = await begun(2);
    await lab.outcome(send());
    lab.upset(endTxnApi, ...mishaps);
    const outcome = await lab.outcome(producer.commitTransaction());
    expect([outcome, lab.count(endTxnApi), lab.count(findCoordinatorApi)]).toEqual(all);
    expect([producer.isReady, producer.isOver]).toEqual([all[0] === 'done', all[0] !== 'done']);
  });

  it.each(['silence', 'concurrentTransactions'] as const)(
    'is unknown and not repeated where the producer ends after %s',
    async (mishap) => {
      const { lab, producer, send } = await begun(2);
      await lab.outcome(send());
      lab.upset(endTxnApi, mishap);
      const committed = producer.commitTransaction();
      await lab.pass(0.05);
      producer.abort();
      expect([await lab.outcome(committed), lab.count(endTxnApi)]).toEqual(['closed unknown', 1]);
    },
  );
});

describe('the abort of a transaction', () => {
  it.each([
    ['nothing', 'invalidTxnState', 'done'],
    ['nothing', 'producerFenced', 'broker failed PRODUCER_FENCED'],
    ['send', 'invalidTxnState', 'broker failed INVALID_TXN_STATE'],
    ['sendOffsets', 'invalidTxnState', 'broker failed INVALID_TXN_STATE'],
  ] as const)('to which %s was added, answered with %s, is %s', async (added, code, outcome) => {
    const { lab, producer, ...acts } = await begun(1);
    await lab.outcome(Promise.all([acts.send(), producer.commitTransaction()]));
    producer.beginTransaction();
    if (added === 'nothing') lab.upset(addPartitionsToTxnApi, 'topicAuthorizationFailed');
    await lab.outcome(added === 'sendOffsets' ? acts.sendOffsets() : acts.send());
    lab.upset(endTxnApi, code);
    expect(await lab.outcome(producer.abortTransaction())).toBe(outcome);
    expect([producer.isReady, producer.identity?.epoch]).toEqual(
      outcome === 'done' ? [true, 1] : [false, 0],
    );
  });

  it.each([
    [1, []],
    [2, ['EndTxn 5']],
  ])(
    'whose record has not left yet drops it, and by protocol %i sends %j',
    async (level, asked) => {
      const { lab, producer, send } = await begun(level);
      const [sent, aborted] = [send(), producer.abortTransaction()];
      expect([await lab.outcome(sent), await lab.outcome(aborted)]).toEqual([
        'aborted failed',
        'done',
      ]);
      expect(lab.asked()).toEqual(asked);
    },
  );

  it('of the second protocol is never taken for one of nothing', async () => {
    const { lab, producer, send } = await begun(2);
    await lab.outcome(send());
    lab.upset(endTxnApi, 'invalidTxnState');
    expect(await lab.outcome(producer.abortTransaction())).toBe('broker failed INVALID_TXN_STATE');
  });

  it('is the end of a producer that is refused its next epoch', async () => {
    const { lab, producer, send } = await begun(1);
    await lab.outcome(send());
    lab.upset(initProducerIdApi, 'producerFenced');
    const aborted = producer.abortTransaction();
    expect([producer.isOpen, producer.isReady, producer.isOver]).toEqual([false, false, false]);
    expect([await lab.outcome(aborted), producer.isOver]).toEqual([
      'broker failed PRODUCER_FENCED',
      true,
    ]);
  });

  it('does not fail a commit after which the producer is refused its next epoch', async () => {
    const { lab, producer, send } = await begun(1);
    await lab.outcome(send());
    lab.version = 2;
    // The retry takes a new connection, which learns of protocol 2.
    lab.upset(endTxnApi, 'silence');
    lab.upset(initProducerIdApi, 'producerFenced');
    expect([await lab.outcome(producer.commitTransaction()), producer.isOver]).toEqual([
      'done',
      true,
    ]);
  });

  it('ends a commit that waited, which does not open the next commit to records', async () => {
    const { lab, producer, send, sendOffsets } = await begun(2);
    lab.upset(txnOffsetCommitApi, 'concurrentTransactions');
    lab.upset(produceApi, 'notEnoughReplicas', 'notEnoughReplicas');
    const first = Promise.allSettled([sendOffsets(), producer.commitTransaction()]);
    await lab.pass(0.03);
    await lab.outcome(producer.abortTransaction(), 0.02);
    producer.beginTransaction();
    const second = Promise.all([send(), producer.commitTransaction()]);
    await lab.pass(0.15);
    expect((await first)[1]).toMatchObject({ reason: { kind: 'aborted', outcome: 'failed' } });
    expect(await lab.outcome(send(1), 0.01)).toBe('invalid-argument failed');
    expect(await lab.outcome(second)).toBe('done');
  });
});

describe('a transaction', () => {
  it('is not committed from the moment a record fails, and keeps that first reason', async () => {
    const { lab, producer, send, sendOffsets } = await begun(2);
    lab.upset(produceApi, 'invalidRecord');
    lab.upset(txnOffsetCommitApi, 'silence', 'producerFenced');
    const filled = Promise.allSettled([send(), sendOffsets()]);
    const reason = 'aborted failed INVALID_RECORD';
    expect(await lab.outcome(producer.commitTransaction(), 0.1)).toBe(reason);
    await lab.outcome(filled);
    expect([await lab.outcome(producer.commitTransaction()), producer.isOpen]).toEqual([
      reason,
      true,
    ]);
  });

  it('takes no partition for added of which the coordinator says nothing', async () => {
    const { lab, producer, send } = await begun(1);
    const resultsByTopic = [{ name: 't', resultsByPartition: [] }];
    lab.cluster.answer(addPartitionsToTxnApi, { resultsByTopic: [] }, { resultsByTopic });
    for (let i = 0; i < 2; i++) {
      void send().catch(() => {});
      const outcome = await lab.outcome(producer.commitTransaction());
      expect([outcome, lab.count(produceApi)]).toEqual(['aborted failed UNKNOWN_SERVER_ERROR', 0]);
      await lab.outcome(producer.abortTransaction());
      producer.beginTransaction();
    }
  });

  it.each([
    ['Produce', 'invalidRecord', produceApi, false],
    ['Produce', 'invalidTxnState', produceApi, false],
    ['Produce', 'invalidProducerIdMapping', produceApi, true],
    ['AddPartitionsToTxn', 'topicAuthorizationFailed', addPartitionsToTxnApi, false],
    ['AddPartitionsToTxn', 'invalidProducerEpoch', addPartitionsToTxnApi, true],
    ['AddOffsetsToTxn', 'invalidTxnState', addOffsetsToTxnApi, true],
    ['TxnOffsetCommit', 'illegalGeneration', txnOffsetCommitApi, false],
  ] as const)('whose %s meets with %s takes and commits nothing', async (_, code, api, isOver) => {
    const { lab, producer, send, sendOffsets } = await begun(1);
    lab.upset(api, code);
    await lab.outcome(Promise.all([send(), sendOffsets()]));
    expect([producer.isOpen, producer.isOver]).toEqual([!isOver, isOver]);
    lab.asked();
    expect(await lab.outcome(send(1))).toMatch(isOver ? /^invalid-argument/ : /^broker/);
    expect(await lab.outcome(sendOffsets())).toMatch(isOver ? /^closed/ : /^broker/);
    const outcome = await lab.outcome(producer.commitTransaction());
    expect(outcome).toMatch(isOver ? /^closed failed/ : /^aborted failed [A-Z]/);
    expect(lab.asked()).toEqual([]);
    expect(await lab.outcome(producer.abortTransaction())).toBe(isOver ? 'closed failed' : 'done');
  });

  it.each([
    ['send', addPartitionsToTxnApi],
    ['sendOffsets', addOffsetsToTxnApi],
  ] as const)('that is aborted does not go on with its %s in the next', async (act, api) => {
    const { lab, producer, [act]: fill } = await begun(1);
    lab.upset(api, 'concurrentTransactions');
    const filled = fill();
    await lab.outcome(filled, 0.03);
    await lab.outcome(producer.abortTransaction(), 0.02);
    producer.beginTransaction();
    expect(await lab.outcome(filled)).toMatch(/^aborted failed/);
    expect([await lab.outcome(producer.commitTransaction()), lab.count(api)]).toEqual(['done', 1]);
  });
});

describe('a transactional producer', () => {
  it('does things in their order only', async () => {
    const { lab, producer, send, sendOffsets } = await begun(2);
    const refused = 'invalid-argument failed';
    expect(() => producer.beginTransaction()).toThrow('while the producer is open');
    expect(await lab.outcome(producer.initTransactions())).toBe(refused);
    const committed = Promise.all([send(), producer.commitTransaction()]);
    await expect(sendOffsets()).rejects.toThrow('while the transaction is committed');
    await expect(producer.commitTransaction()).rejects.toThrow(
      'while the transaction is committed',
    );
    expect(await lab.outcome(committed)).toBe('done');
    for (const act of [send, sendOffsets, () => producer.abortTransaction()])
      expect(await lab.outcome(act())).toBe(refused);
  });

  it('has no identity until it is granted one, for which it may ask again', async () => {
    const lab = new TransactionLab(2);
    const producer = await lab.producer({ maxBlockMs: 100 });
    lab.upset(initProducerIdApi, 'silence');
    const outcome = await lab.outcome(producer.initTransactions(), 0.15);
    expect([outcome, producer.identity]).toEqual(['timeout unknown NETWORK_EXCEPTION', null]);
    expect(() => producer.beginTransaction()).toThrow('while the producer is new');
    await lab.pass(1);
    expect([await lab.outcome(producer.initTransactions()), producer.isReady]).toEqual([
      'done',
      true,
    ]);
  });

  it('that is ended sends nothing of what it has not sent yet', async () => {
    const { lab, producer, send, sendOffsets } = await begun(2);
    const outcomes = [send(), sendOffsets()].map((each) => each.catch(verdictOf));
    producer.abort();
    await lab.pass(1);
    expect(await Promise.all(outcomes)).toEqual(['closed failed', 'closed unknown']);
    expect(lab.asked()).toEqual([]);
  });

  it('needs an id, and a coordinator that speaks its language', async () => {
    await expect(new TransactionLab(2).producer({ transactionalId: '' })).rejects.toThrow('empty');
    const lab = new TransactionLab(2);
    lab.cluster.maxVersions.set(initProducerIdApi.key, -1);
    const producer = await lab.producer();
    expect(await lab.outcome(producer.initTransactions(), 0.05)).toBe('unsupported-version failed');
  });
});

it('a call to a coordinator that is made after the close has certainly failed', async () => {
  const lab = new TransactionLab(2);
  const client = await lab.parts();
  const calls = new CoordinatorCalls(client.settings);
  calls.close();
  const called = calls.call({
    link: new CoordinatorLink(client, 'x', 'transaction'),
    api: initProducerIdApi,
    body: { transactionalId: 'x', transactionTimeoutMs: 1 },
    codeOf: () => 0,
    what: 'the producer id',
    withinUs: 1_000_000,
  });
  expect([await lab.outcome(called), lab.asked()]).toEqual(['closed failed', []]);
});

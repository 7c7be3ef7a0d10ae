import { describe, expect, it } from 'vitest';
import { TransactionalProducer } from '../../../../src/kafka/client/transact/transactional-producer.ts';
import {
  Transformer,
  type TransformerOptions,
} from '../../../../src/kafka/client/transact/transformer.ts';
import { produceApi } from '../../../../src/kafka/protocol/apis/00-produce.ts';
import { offsetFetchApi } from '../../../../src/kafka/protocol/apis/09-offset-fetch.ts';
import { initProducerIdApi } from '../../../../src/kafka/protocol/apis/22-init-producer-id.ts';
import { endTxnApi } from '../../../../src/kafka/protocol/apis/26-end-txn.ts';
import { txnOffsetCommitApi } from '../../../../src/kafka/protocol/apis/28-txn-offset-commit.ts';
import { nameOf } from '../group/group-lab.ts';
import { TransactionLab } from './transaction-lab.ts';

const at = (partition: number, offset: number) => ({ topic: 'orders', partition, offset });

it('after a transaction that failed it reads again what it still owns, from what is committed', async () => {
  const polls = [[at(0, 7), at(0, 8), at(1, 3), at(2, 5)], []];
  const sought: string[] = [];
  const consumer = {
    poll: () => polls.shift(),
    assignment: () => [at(0, 0), at(1, 0)],
    committed: async () => [{ ...at(1, 4), leaderEpoch: 0 }],
    seek: (topic: string, partition: number, offset: number) =>
      sought.push(`${topic}-${partition} at ${offset}`),
  };
  const producer = {
    isReady: true,
    initTransactions: async () => {},
    beginTransaction() {},
    sendOffsets: () => Promise.reject(new Error('refused')),
  };
  const options = { consumer, groupId: 'g', newProducer: () => producer, transform: () => [] };
  const transformer = new Transformer(options as unknown as TransformerOptions);
  await expect(transformer.step()).rejects.toThrow('refused');
  expect(await transformer.step()).toBe(0);
  expect(sought.sort()).toEqual(['orders-0 at 7', 'orders-1 at 4']);
});

describe('a transformer of three records, two at a time', () => {
  async function transforming() {
    const lab = new TransactionLab(2);
    lab.write(0, 3);
    lab.cluster.addTopic('results', 1, 'AAAAAAAAAAAAAAAAAAAAAg');
    const client = await lab.parts();
    const { consumer } = await lab.app({ enableAutoCommit: false });
    consumer.waitForRecords(() => {});
    await lab.pass(1);
    const seen: string[] = [];
    const transformer = new Transformer({
      consumer,
      groupId: 'g',
      maxRecords: 2,
      newProducer: () => new TransactionalProducer(client, { transactionalId: 'x' }),
      transform: (records) => {
        seen.push(records.map(nameOf).join(' '));
        return records.map(({ value }) => ({ topic: 'results', value }));
      },
      onSent: ({ offset }, at) => seen.push(`${at} at ${offset}`),
    });
    const step = () => lab.outcome(transformer.step().then((count) => seen.push(`did ${count}`)));
    return { lab, consumer, transformer, seen, step };
  }

  it('commits with the results the offset behind what it read, as who read it', async () => {
    const { lab, seen, step } = await transforming();
    for (let i = 0; i < 3; i++) await step();
    expect(seen).toEqual([
      't0@0 t0@1',
      '0 at 0',
      '1 at 1',
      'did 2',
      't0@2',
      '0 at 2',
      'did 1',
      'did 0',
    ]);
    const commits = [2, 3].map((committedOffset) => {
      const topics = [{ name: 't', partitions: [{ committedOffset, committedLeaderEpoch: 0 }] }];
      return { body: { groupId: 'g', memberId: 'm1', generationId: 1, topics } };
    });
    expect(lab.cluster.seen(txnOffsetCommitApi)).toMatchObject(commits);
    expect([initProducerIdApi, endTxnApi, offsetFetchApi].map((api) => lab.count(api))).toEqual([
      1, 2, 1,
    ]);
  });

  it.each([
    ['aborts and goes on', txnOffsetCommitApi, -1, 1, ['t0@0 t0@1', 't0@0 t0@1', 't0@2']],
    ['takes a new producer', endTxnApi, 2, 2, ['t0@0 t0@1', 't0@2']],
  ])('%s after a failure, behind what is committed', async (_, api, committed, ...expected) => {
    const { lab, seen, step } = await transforming();
    lab.upset(api, 'unknownServerError');
    expect(await step()).toBe('broker unknown UNKNOWN_SERVER_ERROR');
    lab.group.offsets.set('t:0', committed);
    for (let i = 0; i < 4; i++) expect(await step()).toBe('done');
    const read = seen.filter((each) => each.startsWith('t0'));
    expect([lab.count(initProducerIdApi), read]).toEqual(expected);
  });

  it('tells of no failed result, and of the first failure if the abort fails too', async () => {
    const { lab, seen, step } = await transforming();
    lab.upset(produceApi, 'invalidRecord');
    lab.upset(endTxnApi, 'producerFenced');
    expect([await step(), seen]).toEqual(['aborted failed INVALID_RECORD', ['t0@0 t0@1']]);
  });

  it('goes back once, and no further than the failed step, though nothing waits then', async () => {
    const { lab, consumer, step } = await transforming();
    await step();
    lab.upset(txnOffsetCommitApi, 'illegalGeneration');
    await step();
    lab.group.offsets.set('t:0', 0);
    consumer.pause(consumer.assignment());
    for (let i = 0; i < 2; i++) await step();
    expect([consumer.position('t', 0), lab.count(offsetFetchApi)]).toEqual([2, 2]);
  });

  it.each([
    ['before', 0],
    ['while', 1],
  ])('does not go back in what it gives up %s it asks for the commits', async (when, asked) => {
    const { lab, consumer, transformer, step } = await transforming();
    lab.upset(txnOffsetCommitApi, 'illegalGeneration');
    await step();
    const giveUp = () => [consumer.unsubscribe(), consumer.poll()];
    if (when === 'before') giveUp();
    const stepped = transformer.step();
    if (when === 'while') giveUp();
    expect([await lab.outcome(stepped), lab.count(offsetFetchApi) - 1]).toEqual(['done', asked]);
  });

  it('ends what is under way when it is closed, and makes no new producer', async () => {
    const { lab, transformer, step } = await transforming();
    lab.upset(txnOffsetCommitApi, 'silence');
    const stepped = transformer.step();
    await lab.pass(1);
    transformer.close();
    expect([await lab.outcome(stepped), await step()]).toEqual(['closed unknown', 'closed failed']);
    expect([lab.count(initProducerIdApi), lab.count(endTxnApi)]).toEqual([1, 0]);
  });
});

import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../../src/base/ids.ts';
import type { ProducerOptions } from '../../../../src/kafka/client/produce/producer-types.ts';
import { produceApi } from '../../../../src/kafka/protocol/apis/00-produce.ts';
import { metadataApi } from '../../../../src/kafka/protocol/apis/03-metadata.ts';
import { initProducerIdApi } from '../../../../src/kafka/protocol/apis/22-init-producer-id.ts';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import type { ResponseInput } from '../../../../src/kafka/protocol/schema.ts';
import { isTransactional } from '../../../../src/kafka/records/batch.ts';
import { readRecords } from '../../../../src/kafka/records/reader.ts';
import { ProducerLab } from './producer-lab.ts';

type Answer = ResponseInput<typeof produceApi>;
const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ';

function produced(
  part: Partial<Answer['responses'][number]['partitionResponses'][number]>,
): Answer {
  const partitionResponses = [{ index: 0, errorCode: 0, baseOffset: -1, ...part }];
  return { responses: [{ topicId, partitionResponses }] };
}

/** A producer that knows the cluster, and a cluster that has seen no request since. */
async function warm(options: ProducerOptions = {}, partitions = 1): Promise<ProducerLab> {
  const lab = await ProducerLab.open(options, { partitions, nodes: partitions === 1 ? 2 : 1 });
  await lab.warmUp();
  await lab.cluster.runFor(1000);
  lab.cluster.requests.length = 0;
  return lab;
}

describe('a record', () => {
  it.each([-1, 0, 900])(
    'is sent whole and has a receipt (append time %i)',
    async (logAppendTimeMs) => {
      const { cluster, producer } = await warm({ requestTimeoutMs: 777 });
      cluster.answer(produceApi, produced({ baseOffset: 4, logAppendTimeMs }));
      const [key, value] = [Uint8Array.of(1), Uint8Array.of(2)];
      const record = { key, value, timestamp: 33, headers: [{ key: 'h', value }] };
      const receipt = producer.sendAsync({ topic: 't', ...record });
      await cluster.runFor(100);
      const timestamp = logAppendTimeMs < 0 ? 33 : logAppendTimeMs;
      expect(await receipt).toEqual({ topic: 't', topicId, partition: 0, offset: 4, timestamp });
      const { body } = cluster.seen(produceApi)[0]!;
      expect(body).toMatchObject({ transactionalId: null, acks: -1, timeoutMs: 777 });
      const bytes = body.topicData[0]!.partitionData[0]!.records!;
      expect([readRecords(bytes), isTransactional(bytes)]).toMatchObject([[record], false]);
    },
  );

  it.each([
    ['maxRequestBytes', 'failed record-too-large'],
    ['bufferBytes', 'failed buffer-full'],
  ])('may just fill %s', async (bound, refusal) => {
    // A batch takes 61 bytes, a record at most 20 more than its short value.
    const lab = await ProducerLab.open({ [bound]: 91 });
    for (const length of [11, 10]) lab.send('x'.repeat(length));
    await lab.cluster.runFor(100);
    expect(lab.outcomes).toEqual([refusal, 'ok 0']);
  });

  it.each([-1, 0.5, Number.NaN])('for partition %d is refused, in a later event', async (at) => {
    const lab = await ProducerLab.open({});
    lab.send('a', { partition: at });
    expect(lab.outcomes).toEqual(['pending']);
    await lab.cluster.runFor(1);
    expect(lab.outcomes).toEqual(['failed invalid-argument']);
  });

  it.each(['its topic', 'a leader'])('is sent when %s has come', async (what) => {
    const lab = await ProducerLab.open({});
    if (what === 'its topic') lab.cluster.topics.clear();
    else lab.cluster.partition('t', 0).leader = -1;
    lab.send('a');
    await lab.cluster.runFor(1000);
    lab.cluster.addTopic('t', 1);
    await lab.cluster.runFor(1500);
    expect([lab.outcomes, lab.producer.bufferedBytes]).toEqual([['ok 0'], 0]);
  });

  it('waits for its topic as long as it may, though no broker answers', async () => {
    const lab = await ProducerLab.open({ maxBlockMs: 1000 });
    lab.cluster.answer(metadataApi, 'silence');
    for (const ms of [500, 490]) {
      lab.send('a');
      await lab.cluster.runFor(ms);
    }
    for (const first of ['pending', 'failed timeout']) {
      expect(lab.outcomes).toEqual([first, 'pending']);
      await lab.cluster.runFor(260);
    }
    expect([lab.outcomes[1], lab.producer.bufferedBytes]).toEqual(['failed timeout', 0]);
  });
});

describe('a request', () => {
  it.each([
    [182, [2, 1]],
    [181, [1, 1, 1]],
  ])('of at most %i bytes holds so many batches of 91: %o', async (maxRequestBytes, counts) => {
    const lab = await warm({ maxRequestBytes }, 3);
    for (const partition of [0, 1, 2]) lab.send('x'.repeat(10), { partition });
    await lab.cluster.runFor(100);
    const sent = lab.cluster.seen(produceApi).map(({ body }) => body.topicData[0]?.partitionData);
    expect(sent.map((batches) => batches?.length)).toEqual(counts);
  });

  it('waits while as many as may be are in flight', async () => {
    const lab = await warm({ acks: 1, maxInFlight: 2, lingerMs: 0 }, 2);
    for (const value of ['a', 'b', 'c', 'd']) {
      lab.send(value, { partition: 0 });
      await lab.cluster.runFor(0.2);
    }
    await lab.cluster.runFor(100);
    expect(lab.cluster.log('t', 0).batches.map(({ last }) => last)).toEqual([0, 1, 2, 4]);
  });

  it.each([
    ['AAAAAAAAAAAAAAAAAAAAAg', 13],
    [zeroUuid, 12],
  ])('keeps two topics apart, the second of id %s, in version %i', async (id, version) => {
    const lab = await ProducerLab.open({ lingerMs: 500 });
    lab.cluster.addTopic('u', 1, id);
    lab.cluster.log('u', 0).start = 5;
    const receipts = ['t', 'u'].map((topic) => lab.producer.sendAsync({ topic, value: null }));
    await lab.cluster.runFor(300);
    lab.producer.flush(() => {});
    await lab.cluster.runFor(100);
    expect(await Promise.all(receipts)).toMatchObject([
      { offset: 0, topicId: version === 13 ? topicId : zeroUuid },
      { offset: 5, topicId: id },
    ]);
    expect(lab.cluster.seen(produceApi).map((each) => each.version)).toEqual([version]);
  });
});

describe('an attempt that fails', () => {
  it.each([
    ['leaderNotAvailable', 'unknown', true],
    ['fencedLeaderEpoch', 'unknown', true],
    ['unknownTopicOrPartition', 'unknown', true],
    ['unknownTopicId', 'unknown', true],
    ['kafkaStorageError', 'unknown', true],
    ['inconsistentTopicId', 'failed', true],
    ['replicaNotAvailable', 'failed', true],
    ['networkException', 'unknown', false],
    ['notEnoughReplicas', 'failed', false],
  ] as const)('by %s is repeated, then %s (new metadata: %s)', async (name, outcome, asksAnew) => {
    const lab = await warm({ retries: 2 });
    const refusal = produced({ errorCode: errorCode[name] });
    lab.cluster.answer(produceApi, refusal, refusal, refusal);
    lab.send('a');
    await lab.cluster.runFor(1000);
    expect(lab.outcomes[1]?.split(' ')[0]).toBe(outcome);
    expect(lab.cluster.pausesMs(produceApi)).toEqual([100, 200]);
    expect(lab.cluster.seen(metadataApi).length > 0).toBe(asksAnew);
  });

  it.each([
    [true, 'unknownProducerId', 'ok 1'],
    [false, 'unknownProducerId', 'failed broker UNKNOWN_PRODUCER_ID'],
    [false, 'outOfOrderSequenceNumber', 'failed broker OUT_OF_ORDER_SEQUENCE_NUMBER'],
  ] as const)('(idempotent: %s) by %s ends as %s', async (idempotent, name, outcome) => {
    const lab = await warm({ idempotent });
    lab.cluster.answer(produceApi, produced({ errorCode: errorCode[name] }));
    lab.send('a');
    await lab.cluster.runFor(1000);
    expect(lab.outcomes[1]).toBe(outcome);
  });

  it.each([0, 1])(
    'goes at once to node %i where that is named as leader (KIP-951)',
    async (leaderId) => {
      const lab = await warm();
      lab.cluster.moveLeader('t', 0, leaderId);
      const currentLeader = { leaderId, leaderEpoch: 1 };
      lab.cluster.answer(
        produceApi,
        produced({ errorCode: errorCode.notLeaderOrFollower, currentLeader }),
      );
      lab.send('a');
      await lab.cluster.runFor(30);
      expect([lab.outcomes[1], lab.cluster.seen(metadataApi)]).toEqual(['ok 1', []]);
    },
  );
});

describe('a batch', () => {
  const tenBytes = 'x'.repeat(10);
  const sentTo = ({ cluster }: ProducerLab) =>
    cluster.seen(produceApi).map(({ body }) => body.topicData[0]?.partitionData[0]?.index);

  it('that is larger than a request may be travels alone', async () => {
    const lab = await warm({ maxRequestBytes: 100 }, 2);
    for (const partition of [0, 0, 1]) lab.send(tenBytes, { partition });
    await lab.cluster.runFor(100);
    expect(sentTo(lab)).toEqual([0, 1]);
    expect(lab.outcomes.slice(1)).toEqual(['ok 1', 'ok 2', 'ok 0']);
  });

  it.each([
    [121, ['ok 1', 'ok 2']],
    [122, ['pending', 'pending']],
    [120, ['ok 1', 'pending']],
  ])('of at most %i bytes leaves as soon as it is full', async (batchBytes, outcomes) => {
    const lab = await warm({ batchBytes, lingerMs: 500 });
    for (let i = 0; i < 2; i++) {
      lab.send(tenBytes);
      await lab.cluster.runFor(10);
    }
    expect(lab.outcomes.slice(1)).toEqual(outcomes);
  });

  it('lingers from its own first record on', async () => {
    const lab = await warm({ lingerMs: 100 }, 3);
    for (const partition of [2, 0, 1]) {
      lab.send('a', { partition });
      await lab.cluster.runFor(30);
    }
    for (const sent of [[2], [2, 0], [2, 0, 1]]) {
      await lab.cluster.runFor(30);
      expect(sentTo(lab)).toEqual(sent);
    }
  });

  it('expires at its own deadline, though nothing else happens', async () => {
    const options = { deliveryTimeoutMs: 1000, requestTimeoutMs: 500 };
    const lab = await ProducerLab.open(options, { partitions: 2 });
    lab.cluster.answer(initProducerIdApi, 'silence');
    for (const partition of [0, 1]) {
      lab.send('a', { partition });
      await lab.cluster.runFor(495);
    }
    for (const first of ['pending', 'failed timeout']) {
      expect(lab.outcomes).toEqual([first, 'pending']);
      await lab.cluster.runFor(255);
    }
    expect(lab.outcomes[1]).toBe('failed timeout');
  });

  it.each<[string, Answer, string, string]>([
    ['is refused', produced({ errorCode: 87 }), 'failed', ' (INVALID_RECORD)'],
    [
      'is refused with a reason',
      produced({ errorCode: 87, errorMessage: 'no key' }),
      'failed',
      ': no key (INVALID_RECORD)',
    ],
    [
      'is left out',
      produced({ index: 1 }),
      'unknown',
      ': the answer leaves it out (UNKNOWN_SERVER_ERROR)',
    ],
  ])('that %s says so', async (_, answer, outcome, detail) => {
    const { cluster, producer } = await warm();
    cluster.answer(produceApi, answer);
    const error = producer.sendAsync({ topic: 't', value: null }).catch((error) => error);
    await cluster.runFor(1000);
    const message = `batch of 1 records to t-0 was rejected${detail}`;
    expect(await error).toMatchObject({ name: 'ClientError', kind: 'broker', outcome, message });
  });

  it.each([
    ['success', 0, 'ok 3'],
    ['an error that may pass', errorCode.notEnoughReplicas, 'ok 1'],
    ['a wish for smaller ones', errorCode.messageTooLarge, 'ok 1'],
    ['a refusal', errorCode.invalidRecord, 'ok 1'],
    ['a broken connection', null, 'ok 1'],
  ])('that was given up in its request stays unknown after %s', async (_, code, next) => {
    const lab = await warm({ retries: 1 });
    const { cluster, producer } = lab;
    cluster.answer(produceApi, 'silence');
    for (const value of ['a', 'b']) lab.send(value);
    await cluster.runFor(10);
    producer.giveUp('aborted', 'no longer wanted');
    lab.send('c');
    const request = cluster.seen(produceApi)[0]!;
    if (code === null) request.disconnect();
    else if (code === 0) cluster.produce(request, 0);
    else cluster.refuse(request, code);
    await cluster.runFor(1000);
    expect(lab.outcomes.slice(1)).toEqual(['unknown aborted', 'unknown aborted', next]);
    expect([producer.bufferedBytes, cluster.seen(produceApi).length]).toEqual([0, 2]);
  });

  it('is told once, though the callback of the one before ends the producer', async () => {
    const { producer } = await warm({ batchBytes: 0 });
    const told: unknown[] = [];
    producer.send({ topic: 't', value: null }, () => producer.abort());
    producer.send({ topic: 't', value: null }, (error) => told.push(error?.kind));
    producer.giveUp('aborted', 'no longer wanted');
    expect([told, producer.bufferedBytes]).toEqual([['closed'], 0]);
  });

  it('whose last attempt loses its connection names the error before', async () => {
    const lab = await warm({ retries: 1 });
    lab.cluster.answer(produceApi, produced({ errorCode: errorCode.notEnoughReplicas }), 'hang up');
    lab.send('a');
    await lab.cluster.runFor(1000);
    expect(lab.outcomes[1]).toBe('unknown disconnected NOT_ENOUGH_REPLICAS');
    expect(lab.cluster.seen(metadataApi)).toHaveLength(1);
  });

  it('finds the next leader when its own is not to be reached', async () => {
    const lab = await warm();
    lab.cluster.world.machine('b0').crash();
    lab.cluster.moveLeader('t', 0, 1);
    lab.send('a');
    await lab.cluster.runFor(1000);
    expect([lab.outcomes[1], lab.cluster.nodesAsked(produceApi)]).toEqual(['ok 1', [1]]);
  });

  it('with acks=0 fails where no version will do', async () => {
    const lab = await ProducerLab.open({ acks: 0 });
    lab.cluster.maxVersions.set(produceApi.key, 2);
    lab.send('a');
    await lab.cluster.runFor(100);
    expect([lab.outcomes, lab.producer.bufferedBytes]).toEqual([['failed unsupported-version'], 0]);
  });
});

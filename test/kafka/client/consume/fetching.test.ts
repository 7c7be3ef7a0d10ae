import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../../src/base/ids.ts';
import { fetchApi } from '../../../../src/kafka/protocol/apis/01-fetch.ts';
import { metadataApi } from '../../../../src/kafka/protocol/apis/03-metadata.ts';
import { offsetForLeaderEpochApi } from '../../../../src/kafka/protocol/apis/23-offset-for-leader-epoch.ts';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import type { ResponseInput } from '../../../../src/kafka/protocol/schema.ts';
import { buildBatch } from '../../../../src/kafka/records/builder.ts';
import { ConsumerLab } from './consumer-lab.ts';

type Answer = ResponseInput<typeof fetchApi>;
const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ';

function fetched(part: Partial<Answer['responses'][number]['partitions'][number]> = {}): Answer {
  const partitions = [
    { partitionIndex: 0, errorCode: 0, highWatermark: 1, records: null, ...part },
  ];
  return { responses: [{ topicId, partitions }] };
}

describe('a fetch', () => {
  const limits = { maxWaitMs: 7, minBytes: 8, maxBytes: 9 };
  const usual = {
    maxWaitMs: 500,
    minBytes: 1,
    maxBytes: 52_428_800,
    isolationLevel: 0,
    rackId: '',
  };

  it.each([
    [{}, usual, 1_048_576],
    [
      { ...limits, maxPartitionBytes: 6, isolation: 'read_committed' },
      { ...limits, isolationLevel: 1 },
      6,
    ],
  ] as const)('asks as its options say: %o', async (options, body, partitionMaxBytes) => {
    const { cluster } = await ConsumerLab.aboutToFetch(options);
    await cluster.runFor(10);
    const partitions = [{ partition: 0, currentLeaderEpoch: 0, fetchOffset: 0, partitionMaxBytes }];
    const topics = [{ topicId, partitions }];
    expect(cluster.seen(fetchApi)[0]?.body).toMatchObject({ ...body, topics });
  });

  it.each([
    ['AAAAAAAAAAAAAAAAAAAAAg', fetchApi.maxVersion],
    [zeroUuid, 12],
  ])('keeps two topics apart, the second of id %s, in version %i', async (id, version) => {
    const lab = new ConsumerLab(1, 2);
    lab.cluster.addTopic('u', 1, id);
    lab.cluster.log('u', 0).start = 5;
    lab.write(0, 'a');
    lab.write(1, 'b');
    const places = [
      ['t', 0],
      ['u', 0],
      ['t', 1],
    ] as const;
    await lab.open(places.map(([topic, partition]) => ({ topic, partition, from: 'earliest' })));
    await lab.cluster.runFor(100);
    expect([lab.read, lab.consumer.highWatermark('u', 0)]).toEqual([['0@0=a', '1@0=b'], 5]);
    const [first] = lab.cluster.seen(fetchApi);
    const sizes = first?.body.topics.map(({ partitions }) => partitions.length);
    expect([first?.version, sizes, lab.resets]).toEqual([version, [2, 1], []]);
  });

  it('in a session takes silence for no news, and begins anew when that is lost', async () => {
    const lab = await ConsumerLab.aboutToFetch();
    const [begun, quiet] = [
      { ...fetched(), sessionId: 7 },
      { sessionId: 7, responses: [] },
    ];
    const lost = { errorCode: errorCode.fetchSessionIdNotFound, responses: [] };
    lab.cluster.answer(fetchApi, begun, quiet, lost, begun, 'hang up');
    await lab.cluster.runFor(300);
    const sessions = lab.cluster
      .seen(fetchApi)
      .map(({ body }) => `${body.sessionId}/${body.sessionEpoch}`);
    expect(sessions.slice(0, 6)).toEqual(['0/0', '7/1', '7/2', '0/0', '7/1', '7/0']);
    expect(lab.cluster.pausesMs(fetchApi).slice(0, 4)).toEqual([0, 0, 0, 0]);
    expect(lab.read).toEqual(['0@0=a']);
  });

  it.each([
    [{}, ['0@0=']],
    [{ isolation: 'read_committed' }, []],
  ] as const)('shows an aborted record only if uncommitted will do: %o', async (options, read) => {
    const lab = await ConsumerLab.aboutToFetch(options);
    const producer = { producerId: 4, producerEpoch: 0, baseSequence: 0, transactional: true };
    const record = { timestamp: 1, key: null, value: null, headers: [] };
    const records = buildBatch({ ...producer, records: [record] });
    const abortedTransactions = [{ producerId: 4, firstOffset: 0 }];
    lab.cluster.answer(fetchApi, fetched({ records, abortedTransactions }));
    await lab.cluster.runFor(100);
    expect(lab.read).toEqual(read);
    const consumed = { handedOut: 1, fetched: 1 };
    expect(lab.consumer.consumed('t', 0)).toMatchObject(consumed);
  });
});

describe('a fetch that fails', () => {
  const refused = (name: keyof typeof errorCode) => fetched({ errorCode: errorCode[name] });
  const passing = [
    'unknownLeaderEpoch',
    'offsetNotAvailable',
    'corruptMessage',
    'requestTimedOut',
  ] as const;
  const misled = ['notLeaderOrFollower', 'fencedLeaderEpoch', 'unknownTopicId'] as const;

  it.each<readonly [string, boolean, Answer | 'hang up']>([
    ...passing.map((name) => [name, false, refused(name)] as const),
    ...misled.map((name) => [name, true, refused(name)] as const),
    ['an answer about another partition', false, fetched({ partitionIndex: 1 })],
    ['an unknown replica to read from', true, fetched({ preferredReadReplica: 9 })],
    ['an error of the whole', true, { ...fetched(), errorCode: errorCode.unknownServerError }],
    ['a broken connection', true, 'hang up'],
  ])('by %s is repeated after a pause (new metadata: %s)', async (_, asksAnew, answer) => {
    const { cluster, read, errors } = await ConsumerLab.aboutToFetch();
    cluster.answer(fetchApi, answer);
    await cluster.runFor(300);
    expect([read, errors, cluster.pausesMs(fetchApi)]).toEqual([['0@0=a'], [], [100, 0]]);
    expect(cluster.seen(metadataApi).length > 1).toBe(asksAnew);
  });

  it.each([
    'topicAuthorizationFailed',
    'unsupportedVersion',
    'unsupportedCompressionType',
    'invalidRequest',
  ] as const)('by %s stops the partition', async (name) => {
    const errors: unknown[] = [];
    const { cluster } = await ConsumerLab.aboutToFetch({ onError: (error) => errors.push(error) });
    cluster.answer(fetchApi, refused(name));
    await cluster.runFor(1000);
    expect(errors).toMatchObject([{ kind: 'broker', outcome: 'failed', code: errorCode[name] }]);
    expect(cluster.seen(fetchApi)).toHaveLength(1);
  });

  it('for want of a common version stops the partition', async () => {
    const { cluster, errors } = await ConsumerLab.aboutToFetch();
    cluster.maxVersions.set(fetchApi.key, 3);
    await cluster.runFor(1000);
    expect(errors).toEqual(['unsupported-version']);
  });

  it.each([0, 1])(
    'goes at once to node %i where that is named as leader (KIP-951)',
    async (leaderId) => {
      const { cluster, read } = await ConsumerLab.aboutToFetch();
      cluster.moveLeader('t', 0, leaderId);
      const currentLeader = { leaderId, leaderEpoch: 1 };
      cluster.answer(fetchApi, fetched({ errorCode: errorCode.fencedLeaderEpoch, currentLeader }));
      await cluster.runFor(30);
      expect([read, cluster.seen(metadataApi).length]).toEqual([['0@0=a'], 1]);
    },
  );
});

describe('a replica that is near (KIP-392)', () => {
  const near = fetched({ preferredReadReplica: 1 });

  it('is read from as long as metadata stays fresh', async () => {
    const { cluster } = await ConsumerLab.aboutToFetch({}, { metadataMaxAgeMs: 50 });
    cluster.answer(fetchApi, near, ...Array.from({ length: 50 }, () => fetched()));
    for (const node of [1, 0]) {
      await cluster.runFor(40);
      expect(cluster.nodesAsked(fetchApi).at(-1)).toBe(node);
    }
  });

  it.each(['hangs up', 'is down'])('is left for the leader when it %s', async (what) => {
    const { cluster, read } = await ConsumerLab.aboutToFetch();
    cluster.answer(fetchApi, near, 'hang up');
    if (what === 'is down') cluster.world.machine('b1').crash();
    await cluster.runFor(450);
    expect(read).toEqual(['0@0=a']);
    expect(cluster.nodesAsked(fetchApi).slice(2)).toEqual([0, 0]);
  });
});

describe('pauses between failed fetches', () => {
  const busy = fetched({ errorCode: errorCode.offsetNotAvailable });

  it('grow, and begin anew after a success', async () => {
    const { cluster } = await ConsumerLab.aboutToFetch();
    cluster.answer(fetchApi, busy, busy, busy, fetched(), busy);
    await cluster.runFor(1100);
    expect(cluster.pausesMs(fetchApi).slice(0, 5)).toEqual([100, 200, 400, 0, 100]);
  });

  it.each([0, 'earliest'] as const)('end with a seek to %s', async (target) => {
    const { cluster, consumer, read } = await ConsumerLab.aboutToFetch();
    cluster.answer(fetchApi, busy);
    await cluster.runFor(20);
    consumer.seek('t', 0, target);
    await cluster.runFor(20);
    expect(read).toEqual(['0@0=a']);
  });
});

describe('a fetch that is out during a seek', () => {
  it.each([
    ['a refusal', fetched({ errorCode: errorCode.topicAuthorizationFailed })],
    ['an offset out of range', fetched({ errorCode: errorCode.offsetOutOfRange })],
    ['an error of the whole', { errorCode: errorCode.unknownServerError, responses: [] }],
  ])('is waited for, and %s in its answer does not count', async (_, answer) => {
    const { cluster, consumer, read, errors } = await ConsumerLab.aboutToFetch();
    cluster.answer(fetchApi, 'silence');
    await cluster.runFor(20);
    consumer.seek('t', 0, 0);
    const link = cluster.world.network.link('client', 'b0');
    const sent = link.segments;
    await cluster.runFor(20);
    expect(link.segments).toBe(sent);
    cluster.seen(fetchApi)[0]?.respond(answer);
    await cluster.runFor(20);
    expect([read, errors]).toEqual([['0@0=a'], []]);
  });
});

it('a fetch has its wait and the request timeout to be answered in', async () => {
  const { cluster } = await ConsumerLab.aboutToFetch({ maxWaitMs: 400 }, { requestTimeoutMs: 300 });
  cluster.answer(fetchApi, 'silence');
  await cluster.runFor(900);
  expect(cluster.pausesMs(fetchApi)[0]).toBe(800);
});

it('a record whose checksum is wrong is given where checksums are not looked at', async () => {
  const { cluster, read, errors } = await ConsumerLab.aboutToFetch({ checkCrcs: false });
  const { bytes } = cluster.log('t', 0).batches[0]!;
  bytes[bytes.lastIndexOf('a'.charCodeAt(0))]!++;
  await cluster.runFor(100);
  expect([read, errors]).toEqual([['0@0=b'], []]);
});

it('a leader that is not to be reached is soon found replaced', async () => {
  const { cluster, read } = await ConsumerLab.aboutToFetch();
  cluster.world.machine('b0').crash();
  cluster.moveLeader('t', 0, 1);
  await cluster.runFor(1000);
  expect([read, cluster.seen(offsetForLeaderEpochApi)]).toEqual([['0@0=a'], []]);
});

import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../../src/base/ids.ts';
import { MetadataCache } from '../../../../src/kafka/client/metadata/metadata-cache.ts';
import { clientRules } from '../../../../src/kafka/client/rules.ts';
import type { MetadataResponse } from '../../../../src/kafka/protocol/apis/03-metadata.ts';

function answer(leaderId: number, leaderEpoch: number, topicId = 'one'): MetadataResponse {
  const partition = {
    errorCode: 0,
    partitionIndex: 0,
    leaderId,
    leaderEpoch,
    replicaNodes: [1, 2],
    isrNodes: [1, 2],
    offlineReplicas: [],
  };
  const topic = { errorCode: 0, name: 't', topicId, isInternal: false, partitions: [partition] };
  return {
    throttleTimeMs: 0,
    brokers: [1, 2].map((nodeId) => ({ nodeId, host: `b${nodeId}`, port: 9092, rack: null })),
    clusterId: 'c',
    controllerId: 1,
    topics: [{ ...topic, topicAuthorizedOperations: 0 }],
    clusterAuthorizedOperations: 0,
    errorCode: 0,
  };
}

describe('known metadata', () => {
  it('never goes back to an older leader epoch (KIP-320)', () => {
    const cache = new MetadataCache(clientRules);
    expect(cache.apply(answer(2, 5))).toBe(true);
    expect(cache.apply(answer(1, 4))).toBe(false);
    expect(cache.leaderOf('t', 0)?.nodeId).toBe(2);
    expect(cache.apply(answer(1, 6))).toBe(true);
    expect(cache.leaderOf('t', 0)?.nodeId).toBe(1);
  });

  it('takes a lower epoch from a topic made again (KAFKA-12257)', () => {
    const cache = new MetadataCache(clientRules);
    cache.apply(answer(2, 5));
    cache.apply(answer(1, 0, 'two'));
    expect(cache.partition('t', 0)).toMatchObject({ leader: 1, leaderEpoch: 0 });
    expect([cache.topicNameOf('one'), cache.topicNameOf('two')]).toEqual([undefined, 't']);
  });

  it('takes a leader that a broker names with its error, if it is newer and can be reached', () => {
    const cache = new MetadataCache(clientRules);
    cache.apply(answer(2, 5));
    expect(cache.noteLeader('t', 'one', 0, 1, 5, [])).toBe(false);
    expect(cache.noteLeader('t', 'one', 0, 3, 6, [])).toBe(false);
    const endpoint = { nodeId: 3, host: 'b3', port: 9092, rack: null };
    expect(cache.noteLeader('t', 'one', 0, 3, 6, [endpoint])).toBe(true);
    expect(cache.leaderOf('t', 0)?.address.host).toBe('b3');
    expect(cache.noteLeader('t', 'former', 0, 1, 9, [])).toBe(false);
  });

  it('keeps the brokers it knows when a broker knows none', () => {
    const cache = new MetadataCache(clientRules);
    cache.apply(answer(2, 5));
    cache.apply({ ...answer(2, 5), brokers: [] });
    expect(cache.brokers.size).toBe(2);
  });
});

describe('an answer about the cluster', () => {
  const first = answer(2, 5);
  const [topic, b1, b2] = [first.topics[0]!, first.brokers[0]!, first.brokers[1]!];
  const about = (...topics: Partial<typeof topic>[]): MetadataResponse => {
    return { ...first, topics: topics.map((each) => ({ ...topic, ...each })) };
  };
  const partitions = [0, 1].map((partitionIndex) => ({ ...topic.partitions[0]!, partitionIndex }));
  const knowing = (known = first): MetadataCache => {
    const cache = new MetadataCache(clientRules);
    cache.apply(known);
    return cache;
  };

  it.each<[string, MetadataResponse]>([
    ['a broker less', { ...first, brokers: [b2] }],
    ['another host', { ...first, brokers: [b1, { ...b2, host: 'x' }] }],
    ['another port', { ...first, brokers: [b1, { ...b2, port: 1 }] }],
    ['another leader', answer(1, 5)],
    ['a later epoch', answer(2, 6)],
    ['no epoch', answer(2, -1)],
    ['another id', answer(2, 5, 'two')],
    [
      'another leader of a topic without its name',
      about({ ...answer(1, 6).topics[0], name: null }),
    ],
    ['a partition more', about({ partitions })],
    ['an error', about({ errorCode: 5, partitions: [] })],
  ])('is news once where it has %s', (_, next) => {
    const cache = knowing();
    expect([first, next, next].map((each) => cache.apply(each))).toEqual([false, true, false]);
  });

  it('is kept whole, until its topic is forgotten', () => {
    const cache = knowing();
    cache.apply(about({ errorCode: 5, partitions: [] }));
    const info = { index: 0, leader: 2, leaderEpoch: 5, replicas: [1, 2], isr: [1, 2] };
    const known = () => [cache.topic('t'), cache.topicNameOf('one'), cache.topicError('t')];
    expect(known()).toEqual([{ name: 't', id: 'one', partitions: [info] }, 't', 5]);
    expect([cache.clusterId, cache.controllerId]).toEqual(['c', 1]);
    cache.forget('t');
    expect(known()).toEqual([undefined, undefined, 0]);
  });

  it('with partitions ends an error; it takes none away unless the topic is new', () => {
    const cache = knowing(about({ partitions }));
    cache.apply(about({ errorCode: 5, partitions: [] }));
    cache.apply(about({ errorCode: 5 }));
    expect([cache.topicError('t'), cache.topic('t')?.partitions.length]).toEqual([0, 2]);
    cache.apply(answer(2, 5, zeroUuid));
    expect(cache.topic('t')?.partitions).toHaveLength(1);
    expect(cache.topicNameOf(zeroUuid)).toBeUndefined();
    expect(cache.apply(about({ name: null, topicId: 'strange' }))).toBe(false);
  });

  it('without any broker is no news', () => {
    expect(knowing().apply({ ...first, brokers: [] })).toBe(false);
  });

  it('with epoch 0 is older than what is known', () => {
    expect(knowing().apply(answer(1, 0))).toBe(false);
  });

  it('as a whole gives the sound names in order, and says that others are unknown', () => {
    const cache = knowing();
    const hidden = [
      { name: 'own', isInternal: true },
      { name: 'bad', errorCode: 5 },
      { name: null },
    ];
    const all = about({ name: 'b' }, { name: 'a' }, ...hidden);
    const wanted = [['a'], ['a'], ['w']];
    expect(wanted.map((names) => cache.noteAll(all, names))).toEqual([true, false, true]);
    expect(cache.allTopics).toEqual(['a', 'b']);
    expect(['t', 'w', 'a'].map((name) => cache.topicError(name))).toEqual([3, 3, 0]);
    expect(cache.noteAll(about({ name: 'a' }, { name: 'c' }), [])).toBe(true);
    expect(cache.noteAll(about({ name: 'a' }), [])).toBe(true);
  });
});

it('a leader is neither known nor taken for a partition that is not known', () => {
  const cache = new MetadataCache(clientRules);
  cache.apply(answer(2, 5));
  for (const [topic, index] of [['u', 0] as const, ['t', 1] as const]) {
    expect(cache.noteLeader(topic, 'one', index, 1, 6, [])).toBe(false);
    expect(cache.leaderOf(topic, index) ?? cache.partition(topic, index)).toBeUndefined();
  }
});

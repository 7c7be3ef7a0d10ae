import { describe, expect, it } from 'vitest';
import { metadataApi } from '../../../../src/kafka/protocol/apis/03-metadata.ts';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { isRequestOf } from '../../../../src/kafka/rpc/request.ts';
import type { FakeCluster } from '../fake-cluster.ts';
import { ProducerLab } from './producer-lab.ts';

/** In one answer the topic `t` becomes known and `b@d` is no name; before it neither is known. */
function tellOfBoth(cluster: FakeCluster): void {
  cluster.intercept = (request) => {
    if (!isRequestOf(request, metadataApi)) return false;
    const names = request.body.topics?.map(({ name }) => name) ?? [];
    const isLast = names.length > 1;
    const partition = { errorCode: 0, partitionIndex: 0, leaderId: 0, leaderEpoch: 0 };
    request.respond({
      brokers: [{ nodeId: 0, host: 'b0', port: 9092 }],
      clusterId: 'fake',
      controllerId: 0,
      topics: names.map((name) => {
        const isKnown = isLast && name === 't';
        const code = isLast ? errorCode.invalidTopicException : errorCode.leaderNotAvailable;
        const partitions = isKnown ? [{ ...partition, replicaNodes: [0], isrNodes: [0] }] : [];
        return {
          errorCode: isKnown ? 0 : code,
          name,
          topicId: cluster.topics.get('t')!.id,
          partitions,
        };
      }),
    });
    return true;
  };
}

describe('records whose topic is not known yet', () => {
  it('go before one that is sent when another is refused', async () => {
    const lab = await ProducerLab.open({});
    tellOfBoth(lab.cluster);
    const encoder = new TextEncoder();
    lab.producer.send({ topic: 'b@d', value: encoder.encode('a') }, () => lab.send('a again'));
    lab.send('b');
    await lab.cluster.runFor(1000);
    expect(lab.cluster.log('t', 0).values).toEqual(['b', 'a again']);
  });

  it('hold up no flush that was asked for before them', async () => {
    const lab = await ProducerLab.open({ maxBlockMs: 3000 });
    lab.send('a');
    lab.send('b', { topic: 'nowhere' });
    const ended: string[][] = [];
    await lab.use((producer) => producer.flush(() => ended.push([...lab.outcomes])));
    for (let i = 0; i < 10; i++) {
      await lab.cluster.runFor(500);
      lab.send('c', { topic: 'nowhere' });
    }
    const refused = 'failed timeout UNKNOWN_TOPIC_OR_PARTITION';
    expect(ended.map((outcomes) => outcomes.slice(0, 3))).toEqual([['ok 0', refused, 'pending']]);
  });
});

it('a record for a topic that cannot be fails at once, and frees its memory', async () => {
  const lab = await ProducerLab.open({});
  tellOfBoth(lab.cluster);
  for (const topic of ['b@d', 't']) lab.send('a', { topic });
  await lab.cluster.runFor(500);
  expect(lab.outcomes).toEqual(['failed broker INVALID_TOPIC_EXCEPTION', 'ok 0']);
  expect(lab.producer.bufferedBytes).toBe(0);
});

it('a flush hurries the waiting records before it, and not those behind it', async () => {
  const lab = await ProducerLab.open({ lingerMs: 5000 }, { partitions: 2 });
  const ended: string[][] = [];
  lab.send('a', { partition: 0 });
  lab.producer.flush(() => ended.push([...lab.outcomes]));
  lab.send('b', { partition: 1 });
  await lab.cluster.runFor(1000);
  expect(ended).toEqual([['ok 0', 'pending']]);
  expect(lab.outcomes[1]).toBe('pending');
});

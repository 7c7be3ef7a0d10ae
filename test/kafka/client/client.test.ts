import { describe, expect, it } from 'vitest';
import type { KafkaClient } from '../../../src/kafka/client/client.ts';
import { produceApi } from '../../../src/kafka/protocol/apis/00-produce.ts';
import { fetchApi } from '../../../src/kafka/protocol/apis/01-fetch.ts';
import { listOffsetsApi } from '../../../src/kafka/protocol/apis/02-list-offsets.ts';
import { metadataApi } from '../../../src/kafka/protocol/apis/03-metadata.ts';
import { initProducerIdApi } from '../../../src/kafka/protocol/apis/22-init-producer-id.ts';
import type { Api } from '../../../src/kafka/protocol/schema.ts';
import { FakeCluster } from './fake-cluster.ts';
import { leftBehind, nothing } from './left-behind.ts';
import { partsOn } from './parts-on.ts';

/** Closes the client 30 ms after `use`; the first request of `api` gets no answer. */
async function closed(use: (client: KafkaClient) => void, api: Api, how: 'silence' | 'hang up') {
  const cluster = new FakeCluster();
  cluster.addTopic('t', 1);
  cluster.answer(api, how);
  await cluster.client((client, host) => {
    use(client);
    host.timers.after(30_000, () => client.close());
  });
  await cluster.runFor(30);
  expect(cluster.seen(api)).toHaveLength(1);
  return leftBehind(cluster);
}

describe.each(['silence', 'hang up'] as const)('a client that is closed after %s', (how) => {
  it.each([
    { api: metadataApi, outcome: 'failed' },
    { api: initProducerIdApi, outcome: 'failed' },
    { api: produceApi, outcome: 'unknown' },
  ])('at $api.name tells a record once, as $outcome, and ends', async ({ api, outcome }) => {
    const told: unknown[] = [];
    const send = (client: KafkaClient) =>
      client.producer().send({ topic: 't', value: null }, (error) => told.push(error));
    expect(await closed(send, api, how)).toEqual(nothing);
    expect(told).toMatchObject([{ kind: 'closed', outcome }]);
  });

  it.each([listOffsetsApi, fetchApi])('at $name ends its consumer without a word', async (api) => {
    const told: unknown[] = [];
    const onError = (error: Error) => told.push(error);
    const read = (client: KafkaClient) =>
      client.consumer({ onError }).assign([{ topic: 't', partition: 0 }]);
    expect([await closed(read, api, how), told]).toEqual([nothing, []]);
  });
});

it('a client shows what its users have learned of the cluster', async () => {
  const cluster = new FakeCluster();
  cluster.addTopic('t', 2);
  const clients: KafkaClient[] = [];
  await cluster.client((client) => clients.push(client));
  clients[0]?.consumer().assign([{ topic: 't', partition: 0, waits: true }]);
  await cluster.runFor(20);
  expect(clients[0]?.metadata.topic('t')?.partitions).toHaveLength(2);
});

it('a client waits as long as Kafka’s does, unless it is told otherwise', async () => {
  expect((await partsOn(new FakeCluster())).settings).toMatchObject({
    requestTimeoutUs: 30e6,
    connectTimeoutUs: 10e6,
    metadataMaxAgeUs: 300e6,
    retryBackoff: { initialUs: 100_000, maxUs: 1e6 },
    reconnectBackoff: { initialUs: 50_000, maxUs: 1e6 },
  });
});

it.each([metadataApi, initProducerIdApi, produceApi, listOffsetsApi, fetchApi])(
  'a broker that hangs up on $name is asked again only after the reconnect backoff',
  async (api) => {
    const cluster = new FakeCluster();
    cluster.addTopic('t', 1);
    cluster.answer<Api>(api, 'hang up');
    const use = (client: KafkaClient) => {
      const reads = api === listOffsetsApi || api === fetchApi;
      if (reads) client.consumer().assign([{ topic: 't', partition: 0 }]);
      else client.producer().send({ topic: 't', value: null }, () => {});
    };
    await cluster.client(use, { reconnectBackoffMs: 800, retryBackoffMaxMs: 100 });
    await cluster.runFor(1200);
    expect(cluster.pausesMs(api)[0]).toBe(800);
  },
);

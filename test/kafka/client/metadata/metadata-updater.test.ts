import { describe, expect, it } from 'vitest';
import type { ClientOptions } from '../../../../src/kafka/client/settings.ts';
import { metadataApi } from '../../../../src/kafka/protocol/apis/03-metadata.ts';
import { apiVersionsApi } from '../../../../src/kafka/protocol/apis/18-api-versions.ts';
import { FakeCluster } from '../fake-cluster.ts';
import { partsOn } from '../parts-on.ts';

async function updating(options: Partial<ClientOptions> = {}) {
  const cluster = new FakeCluster();
  cluster.addTopic('t', 1);
  const asked = () =>
    cluster.seen(metadataApi).map(({ body }) => body.topics?.map(({ name }) => name) ?? 'all');
  return { cluster, asked, ...(await partsOn(cluster, options)) };
}

describe('metadata', () => {
  it('is asked for when another topic is wanted, and of those that still are', async () => {
    const { cluster, updater, cache, asked } = await updating();
    for (const topic of ['t', 't', 'u']) {
      updater.addTopic(topic);
      await cluster.runFor(topic === 't' ? 500 : 10);
    }
    updater.removeTopic('t');
    for (let i = 0; i < 3; i++) updater.request();
    await cluster.runFor(2000);
    expect([asked(), cache.topic('t')]).toEqual([[['t'], ['t', 'u'], ['u']], undefined]);
    expect(cluster.seen(metadataApi)[0]?.body.allowAutoTopicCreation).toBe(false);
  });

  it('of all topics is asked for once it is wanted', async () => {
    const { cluster, updater, cache, asked } = await updating();
    updater.addTopic('t');
    for (const all of [null, ['t'], ['t']]) {
      await cluster.runFor(500);
      expect(cache.allTopics).toEqual(all);
      updater.wantAllTopics();
    }
    expect(asked()).toEqual([['t'], 'all']);
  });

  it.each([false, true])('is asked for more seldom until it has news (all: %s)', async (all) => {
    const { cluster, updater } = await updating();
    let answers = 0;
    updater.listen(() => {
      if (++answers === 3) cluster.moveLeader('t', 0, 0);
      if (answers < 5) updater.request();
    });
    if (all) updater.wantAllTopics();
    else updater.addTopic('t');
    await cluster.runFor(3000);
    expect(cluster.pausesMs(metadataApi)).toEqual([100, 200, 400, 100]);
  });

  it('is asked for again after a failure, one request at a time, and when it is old', async () => {
    const { cluster, updater } = await updating({ metadataTimeoutMs: 400, metadataMaxAgeMs: 1600 });
    cluster.answer(metadataApi, 'hang up', 'silence');
    let told = 0;
    const unlisten = updater.listen(() => told++);
    updater.request();
    await cluster.runFor(300);
    updater.request();
    await cluster.runFor(2000);
    unlisten();
    const before = told;
    await cluster.runFor(1500);
    const pauses = cluster.pausesMs(metadataApi);
    expect([pauses.length, pauses[0], pauses.at(-1), told]).toEqual([3, 200, 1600, before]);
  });
});

describe('an updater', () => {
  it.each(['is down', 'speaks no Metadata'])('waits out a broker that %s', async (what) => {
    const { cluster, updater, cache, asked } = await updating();
    const machine = cluster.world.machine('b0');
    if (what === 'is down') machine.crash();
    else cluster.maxVersions.set(metadataApi.key, -1);
    let failures = 0;
    updater.listen(() => failures++);
    updater.addTopic('t');
    await cluster.runFor(900);
    expect([failures, asked()]).toEqual([3, []]);
    cluster.maxVersions.clear();
    machine.restart();
    await cluster.runFor(3000);
    expect([asked(), cache.topic('t')?.name]).toEqual([[['t']], 't']);
  });

  it('asks once more for a topic that is wanted while a request is out', async () => {
    const { cluster, updater, asked } = await updating();
    updater.addTopic('t');
    await cluster.world.runWhile(() => asked().length === 0, 1e6);
    updater.addTopic('u');
    await cluster.runFor(5000);
    expect(asked()).toEqual([['t'], ['t', 'u']]);
  });

  it('that is closed connects to nobody, whoever asks for metadata', async () => {
    const { cluster, updater } = await updating();
    updater.close();
    updater.request();
    await cluster.runFor(1000);
    expect(cluster.seen(apiVersionsApi)).toEqual([]);
  });

  it.each([
    ['while it connects', 1, 0, 0],
    ['while its request is out', 5, 1, 0],
    ['after an answer', 50, 1, 1],
    ['by a listener', null, 1, 1],
  ])('that is closed %s asks and learns no more', async (_, ms, requests, answers) => {
    const { cluster, updater, cache, asked } = await updating();
    let told = 0;
    updater.listen(() => {
      told++;
      if (ms === null) updater.close();
    });
    updater.addTopic('t');
    await cluster.runFor(ms ?? 50);
    if (ms !== null) updater.close();
    updater.request();
    await cluster.runFor(400_000);
    expect([asked().length, told, cache.brokers.size]).toEqual([requests, answers, answers]);
  });
});

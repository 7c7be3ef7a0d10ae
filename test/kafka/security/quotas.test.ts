import { describe, expect, it } from 'vitest';
import { produceApi } from '../../../src/kafka/protocol/apis/00-produce.ts';
import { fetchApi } from '../../../src/kafka/protocol/apis/01-fetch.ts';
import { apiVersionsApi } from '../../../src/kafka/protocol/apis/18-api-versions.ts';
import { createTopicsApi } from '../../../src/kafka/protocol/apis/19-create-topics.ts';
import { describeClientQuotasApi } from '../../../src/kafka/protocol/apis/48-describe-client-quotas.ts';
import { alterClientQuotasApi } from '../../../src/kafka/protocol/apis/49-alter-client-quotas.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import { errorsIn, Peer, securedCluster, securityOf } from './secured.ts';

const entityOf = (parts) =>
  Object.entries(parts).map(([entityType, entityName]) => ({ entityType, entityName }));

async function limited(...quotas) {
  const kit = await securedCluster(securityOf(['alice', 'bob']));
  const set = (parts, key, value, remove = false) =>
    kit.cluster.call(1, alterClientQuotasApi, 1, {
      entries: [{ entity: entityOf(parts), ops: [{ key, value, remove }] }],
      validateOnly: false,
    });
  for (const quota of quotas) expect(errorsIn(await set(...quota))).toEqual([]);
  const produce = (peer) => {
    const records = buildBatch({ records: [kit.cluster.record('x'.repeat(9_900))] });
    return peer.call(produceApi, 9, {
      acks: 1,
      timeoutMs: 100,
      topicData: [{ name: 'orders', partitionData: [{ index: 0, records }] }],
    });
  };
  return { ...kit, set, produce };
}

describe('client quotas', () => {
  it('hold a producer that ignores throttle_time_ms to its rate', async () => {
    const { cluster, as, produce } = await limited([
      { user: 'alice' },
      'producer_byte_rate',
      10_000,
    ]);
    const peer = await as('alice');
    const beginUs = cluster.world.now;
    const throttles = [];
    for (let sent = 0; sent < 200; sent++) throttles.push((await produce(peer)).throttleTimeMs);
    expect(throttles.slice(0, 9)).toEqual(Array(9).fill(0));
    expect(throttles[11]).toBeGreaterThan(0);
    const perSecond = 2_000_000 / ((cluster.world.now - beginUs) / 1e6);
    expect(perSecond).toBeGreaterThan(7_000);
    expect(perSecond).toBeLessThan(13_000);
    const other = await as('bob');
    for (let sent = 0; sent < 20; sent++) expect((await produce(other)).throttleTimeMs).toBe(0);
  });

  it('prefer the user to the client id, and a name to the default', async () => {
    const key = 'producer_byte_rate';
    const { as, produce, set } = await limited(
      [{ 'client-id': 'test' }, key, 500],
      [{ user: null }, key, 1e9],
      [{ user: 'bob' }, key, 100],
    );
    const throttleOf = async (user) =>
      Math.round((await produce(await as(user))).throttleTimeMs / 1000);
    expect([await throttleOf('alice'), await throttleOf('bob')]).toEqual([0, 90]);
    await set({ user: null }, key, 0, true);
    expect(await throttleOf('alice')).toBe(10);
  });

  it('throttle a consumer by the bytes that it gets', async () => {
    const { as, produce } = await limited([{ user: 'alice' }, 'consumer_byte_rate', 500]);
    const peer = await as('alice');
    expect((await produce(peer)).throttleTimeMs).toBe(0);
    const topics = [
      { topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }] },
    ];
    const { throttleTimeMs } = await peer.call(fetchApi, 12, { maxWaitMs: 0, minBytes: 0, topics });
    expect(Math.round(throttleTimeMs / 1000)).toBe(10);
  });

  it('reject new topics after a burst of them', async () => {
    const { as } = await limited([{ user: 'alice' }, 'controller_mutation_rate', 1]);
    const peer = await as('alice');
    const create = (name) =>
      peer.call(createTopicsApi, 7, {
        topics: [{ name, numPartitions: 15, replicationFactor: 1, assignments: [], configs: [] }],
      });
    expect(errorsIn(await create('first'))).toEqual([]);
    const second = await create('second');
    expect(errorsIn(second)).toEqual([errorCode.throttlingQuotaExceeded]);
    expect(second.throttleTimeMs).toBeGreaterThan(4000);
  });

  it('close connections beyond the rate of an address', async () => {
    const { cluster } = await limited([{ ip: null }, 'connection_creation_rate', 1]);
    const closed = [];
    for (let n = 0; n < 12; n++)
      closed.push((await new Peer(cluster).call(apiVersionsApi, 0, {})) === 'disconnected');
    expect(closed).toEqual([...Array(10).fill(false), true, true]);
  });

  it('are described by filter, and invalid ones are rejected', async () => {
    const { cluster, set } = await limited(
      [{ user: 'alice', 'client-id': 'c' }, 'request_percentage', 0.5],
      [{ user: null }, 'consumer_byte_rate', 7],
    );
    const described = async (matchType, strict) =>
      (
        await cluster.call(1, describeClientQuotasApi, 1, {
          components: [{ entityType: 'user', matchType, match: null }],
          strict,
        })
      ).entries.map(({ values }) => values[0].value);
    expect([
      await described(2, false),
      await described(2, true),
      await described(1, false),
    ]).toEqual([[0.5, 7], [7], [7]]);
    for (const bad of [
      [{ user: 'a' }, 'consumer_byte_rate', 0.5],
      [{ user: 'a' }, 'request_percentage', Number.NaN],
      [{ user: 'a' }, 'connection_creation_rate', 1],
      [{ ip: '1.2.3.4', user: 'a' }, 'connection_creation_rate', 1],
      [{ tenant: 'a' }, 'consumer_byte_rate', 1],
    ]) {
      expect(errorsIn(await set(...bad))).toEqual([errorCode.invalidRequest]);
    }
  });
});

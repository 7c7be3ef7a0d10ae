/** Delivery, locks and sessions at the leader of a share-partition. */

import { expect, it } from 'vitest';
import { deleteRecordsApi } from '../../../src/kafka/protocol/apis/21-delete-records.ts';
import { shareCluster } from './cluster.ts';

async function withRecords(count, options = {}) {
  const shared = await shareCluster(options);
  await shared.produce(count);
  return { ...shared, a: await shared.open('a'), b: await shared.open('b') };
}

it('delivers again only what was released', async () => {
  const { a, b, offsets } = await withRecords(4);
  expect([await a.fetch(), await b.fetch()]).toEqual(['0-3#1', '']);
  expect(await a.ack([0, 3, 'accept', 'release', 'reject', 'release'])).toBe('NONE');
  expect(await b.fetch()).toBe('1-1#2 3-3#2');
  expect(await offsets()).toMatchObject({ lag: 2 });
});

it.each([
  [[2, 2, 'accept'], 'INVALID_RECORD_STATE'],
  [[0, 1, 'accept'], 'INVALID_RECORD_STATE'],
  [[1, 2 ** 50, 'accept'], 'INVALID_REQUEST'],
  [[1, 0, 'accept'], 'INVALID_REQUEST'],
  [[1, 1], 'INVALID_REQUEST'],
  [[1, 1, 4], 'INVALID_REQUEST'],
  [[1, 1, 'renew'], 'INVALID_RECORD_STATE'],
])('applies nothing of a request with the batch %j', async (batch, code) => {
  const { a, b } = await withRecords(4, { configs: { 'share.renew.acknowledge.enable': 'false' } });
  expect(await a.fetch({ maxRecords: 2, shareAcquireMode: 1 })).toBe('0-1#1');
  expect(await b.fetch({ maxRecords: 1 })).toBe('2-3#1');
  expect(await a.ack([0, 0, 'accept'], batch)).toBe(code);
  a.disconnect();
  expect(await b.fetch()).toBe('0-1#2');
});

it('expires a lock unless it is renewed', async () => {
  const { a, b, cluster } = await withRecords(2);
  await a.fetch();
  await cluster.run(20);
  expect(await a.ack([1, 1, 'renew'])).toBe('NONE');
  expect(await b.fetch({ maxWaitMs: 9000 })).toBe('');
  expect(await b.fetch({ maxWaitMs: 2000 })).toBe('0-0#2');
  expect(await a.ack([0, 0, 'accept'])).toBe('INVALID_RECORD_STATE');
  expect(await b.fetch({ maxWaitMs: 21_000 })).toBe('1-1#2');
});

it('isolates a failing record, and archives it at the delivery limit', async () => {
  const { a } = await withRecords(8);
  const deliveries = [];
  for (const last of [7, 7, 7, 3, 0, 1]) {
    deliveries.push(await a.fetch());
    await a.ack([0, last, 'release']);
  }
  expect(deliveries).toEqual(['0-7#1', '0-7#2', '0-7#3', '0-3#4', '0-0#5', '1-1#5']);
});

it('delivers nothing beyond the lock limit until the start offset moves', async () => {
  const { a, produce } = await withRecords(100, {
    configs: { 'share.partition.max.record.locks': '100' },
  });
  await produce(5);
  expect(await a.fetch()).toBe('0-99#1');
  await a.ack([1, 99, 'accept']);
  expect(await a.fetch()).toBe('');
  await a.ack([0, 0, 'accept']);
  expect(await a.fetch()).toBe('100-104#1');
});

it('hides open and aborted transactions under read_committed', async () => {
  const { a, cluster, produce } = await withRecords(1, {
    configs: { 'share.isolation.level': 'read_committed' },
  });
  const producer = await cluster.init('t');
  await cluster.send(producer, 0, 'aborted');
  await produce(1);
  expect(await a.fetch()).toBe('0-0#1');
  await cluster.end(producer, false);
  expect(await a.fetch()).toBe('2-3#1');
});

it('skips deleted records', async () => {
  const { a, ask } = await withRecords(5);
  await a.fetch();
  await a.ack([0, 4, 'release']);
  await ask(deleteRecordsApi, {
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 3 }] }],
    timeoutMs: 1000,
  });
  expect(await a.fetch()).toBe('3-4#2');
});

it('waits for the minimum size, and exceeds the maximum size by one batch at most', async () => {
  const { a, cluster, produce } = await withRecords(1);
  await produce(1);
  expect(await a.fetch({ maxBytes: 1 })).toBe('0-0#1');
  const before = cluster.world.now;
  expect(await a.fetch({ minBytes: 1000 })).toBe('1-1#1');
  expect(cluster.world.now - before).toBeGreaterThan(499_000);
});

it('checks session epochs, and limits the number of sessions', async () => {
  const { a, b } = await withRecords(1, { settings: { groupShareMaxShareSessions: 1 } });
  await a.fetch();
  expect(await a.fetch({ shareSessionEpoch: 7 })).toBe('INVALID_SHARE_SESSION_EPOCH');
  expect([await b.fetch(), await b.fetch()]).toEqual([
    'SHARE_SESSION_LIMIT_REACHED',
    'SHARE_SESSION_NOT_FOUND',
  ]);
  await a.fetch({ shareSessionEpoch: -1 });
  expect(await b.fetch({ shareSessionEpoch: 0 })).toBe('0-0#2');
});

it('starts at the first record within a duration', async () => {
  const { a, cluster, produce } = await withRecords(2, {
    configs: { 'share.auto.offset.reset': 'by_duration:PT1M4.5S' },
  });
  await cluster.run(10);
  await produce(1);
  await cluster.run(60);
  expect(await a.fetch()).toBe('2-2#1');
});

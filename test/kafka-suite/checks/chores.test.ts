import { expect, it } from 'vitest';
import { defaultNodeSettings, defaultTopicSettings } from '../../../src/kafka/config.ts';
import type { Observation } from '../../../src/kafka/observation.ts';
import {
  choresLeft,
  type House,
  stillLeft,
} from '../../../src/kafka-suite/checks/liveness/chores.ts';
import { ClusterView } from '../../../src/kafka-suite/model/cluster-view.ts';
import { Incarnations } from '../../../src/kafka-suite/model/incarnations.ts';
import { MetadataCopies } from '../../../src/kafka-suite/model/metadata-copies.ts';
import { ClusterLogs } from '../../../src/kafka-suite/model/partition-logs.ts';
import { noStorage, type StoredBatch } from '../../../src/kafka-suite/model/stored/storage.ts';
import { partition, topicId } from './scenes.ts';

const second = 1_000;

/** One partition whose preferred leader is node 1, with a record of time 0. */
function house({
  leader = 1,
  retentionMs = 5 * second,
  nowMs = second,
  everyMs = second,
  flushMs = defaultTopicSettings.flushMs,
  isSynced = false,
}): House {
  const view = new ClusterView();
  const copies = new MetadataCopies();
  const batch = { baseOffset: 0, lastOffset: 0, leaderEpoch: 0, crc: 1 };
  const stored = { ...batch, maxTimestamp: 0 } as StoredBatch;
  const logOf = () => ({ batches: [stored], brokenAt: null });
  const unsyncedOf = () =>
    isSynced ? null : ({ offset: 0, file: '0.log', what: 'bytes' } as const);
  const logs = new ClusterLogs(new Incarnations(), { ...noStorage, logOf, unsyncedOf });
  logs.partition(partition, topicId).replica(1).append(batch);
  const settings = { ...defaultTopicSettings, retentionMs, flushMs };
  const seen: readonly Observation[] = [
    { kind: 'metadata-image', node: 1, describe: () => [] },
    { kind: 'settings-used', node: 1, topicId, partition, by: 'log', settings },
  ];
  for (const [id, observation] of seen.entries())
    copies.on[observation.kind]?.({ id, atUs: id, boot: 1, observation } as never);
  view.observe({
    kind: 'partition-committed',
    node: 1,
    offset: 1,
    topicId,
    partition,
    replicas: [1],
    adding: [],
    removing: [],
    isr: [1],
    elr: [],
    leader,
    leaderEpoch: 0,
    partitionEpoch: 0,
    election: 'none',
  });
  const often = { leaderImbalanceCheckIntervalSeconds: 2, logRetentionCheckIntervalMs: everyMs };
  const settingsOf = () => ({ ...defaultNodeSettings, ...often });
  return { view, copies, logs, nowMs, settingsOf };
}

it('records that are kept for a short time are to go', () => {
  expect(choresLeft(house({}))).toMatchObject([
    { node: 1, partition, what: 'delete the records from offset 0 on', withinMs: 7 * second },
  ]);
});

it('nobody waits for those that are kept for long, or that are of the future', () => {
  expect(choresLeft(house({ retentionMs: 60 * second }))).toEqual([]);
  expect(choresLeft(house({ retentionMs: -1 }))).toEqual([]);
  expect(choresLeft(house({ everyMs: 300 * second }))).toEqual([]);
  expect(choresLeft(house({ nowMs: -1 }))).toEqual([]);
});

it('records are to be synced where flush.ms says so', () => {
  const soon = { retentionMs: -1, flushMs: second };
  expect(choresLeft(house(soon))).toMatchObject([
    { what: 'sync the records from offset 0 on', withinMs: second },
  ]);
  expect(choresLeft(house({ ...soon, isSynced: true }))).toEqual([]);
});

it('the preferred replica is to lead again', () => {
  const [chore] = choresLeft(house({ leader: 2, retentionMs: -1 }));
  expect(chore).toEqual({
    kind: 'election',
    node: 1,
    partition,
    what: 'become the leader again',
    withinMs: 4 * second,
  });
});

it('a chore that comes while others are waited for is not late with them', () => {
  const [old] = choresLeft(house({}));
  const further = { ...old!, what: 'delete the next segment' };
  expect(stillLeft([old!], [further, { ...old!, kind: 'election' }])).toEqual([further]);
});

import { describe, expect, it } from 'vitest';
import {
  defaultNodeSettings,
  defaultTopicSettings,
  type TopicSettings,
} from '../../../src/kafka/config.ts';
import { describeImage } from '../../../src/kafka/metadata/describe-image.ts';
import { MetadataImage } from '../../../src/kafka/metadata/image.ts';
import { topicRecord } from '../../../src/kafka/metadata/records/02-topic.ts';
import { configRecord } from '../../../src/kafka/metadata/records/04-config.ts';
import { removeTopicRecord } from '../../../src/kafka/metadata/records/09-remove-topic.ts';
import { decodeRecord } from '../../../src/kafka/metadata/records.ts';
import type { Observation } from '../../../src/kafka/observation.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import { History } from '../../../src/kafka-suite/history/history.ts';
import { noStorage, type Storage } from '../../../src/kafka-suite/model/stored/storage.ts';
import { evidenceInWords, violationInWords } from '../../../src/report/text/words.ts';
import { clusterOf } from '../../../src/trial/scenario/machines.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';
import { Check } from './checks-kit.ts';
import { guarantees, nothingKnown, ordersLog, partition, propertiesOf, topicId } from './scenes.ts';

const set = (resourceType: number, resourceName: string, name: string, value: string | null) =>
  configRecord.encode(0, { resourceType, resourceName, name, value });
const created = topicRecord.encode(0, { name: 'orders', topicId });
const log = [created, set(2, 'orders', 'min.insync.replicas', '2')];

/** The metadata log of every node. */
const disks = (records: readonly Uint8Array[]): Storage => ({
  ...noStorage,
  eachBatch: (_node, _partition, visit) => {
    const all = records.map((value) => ({ timestamp: 0, key: null, value, headers: [] }));
    visit(buildBatch({ records: all, leaderEpoch: 1 }), 0);
  },
});

const imageOf = (records: readonly Uint8Array[]): readonly string[] => {
  const image = new MetadataImage();
  for (const [offset, bytes] of records.entries()) image.apply(decodeRecord(bytes), offset);
  return describeImage(image);
};

/** What is broken where one node has this image and works by these settings. */
function checked(given: {
  logged?: readonly Uint8Array[];
  image?: readonly string[];
  log?: Partial<TopicSettings>;
  partition?: Partial<TopicSettings>;
  isSettled?: boolean;
  /** Shown before the node takes up its settings. */
  before?: readonly Observation[];
  endUs?: number;
}) {
  const logged = given.logged ?? log;
  const checks = new Check([1], guarantees(), { storage: disks(logged) });
  const describe = () => given.image ?? imageOf(logged);
  checks.observe({ kind: 'metadata-image', node: 1, describe }, 0, 3);
  checks.observe({ kind: 'metadata-applied', node: 1, offset: logged.length - 1 }, 1, 3);
  for (const observation of given.before ?? []) checks.observe(observation, 2, 3);
  const right = { ...defaultTopicSettings, minInsyncReplicas: 2 };
  for (const by of ['log', 'partition'] as const) {
    const settings = { ...right, ...given[by] };
    checks.observe({ kind: 'settings-used', node: 1, ...ordersLog, by, settings }, 2, 3);
  }
  const [node] = clusterOf(
    scenario({ name: 'at-rest', description: 'Only its nodes are wanted.' }),
  ).nodes;
  const config = { ...node!.config, settings: defaultNodeSettings };
  const { isSettled = true, endUs = 5 } = given;
  checks.restsWith([{ config, boot: 3 }], isSettled, endUs);
  return checks.conclude(new History(), () => true, endUs);
}

describe('metadata-as-logged', () => {
  it('an image says what the log says, and so does every other node', () => {
    expect(checked({})).toEqual([]);
  });

  it('an image lacks a record, or has one too many', () => {
    const lacking = checked({ image: imageOf([created]) });
    expect(propertiesOf(lacking)).toEqual(['metadata-as-logged']);
    expect(violationInWords(lacking[0]!)).toContain(
      'lacks "config 2 orders min.insync.replicas=2"',
    );
    const others = imageOf([...log, set(2, 'orders', 'retention.ms', '1')]);
    expect(propertiesOf(checked({ image: others }))).toEqual(['metadata-as-logged']);
  });
});

describe('settings-as-committed', () => {
  it('a log, or what the replica does with it, works by other settings', () => {
    const stale = { minInsyncReplicas: 1 };
    expect(propertiesOf(checked({ partition: stale }))).toEqual(['settings-as-committed']);
    const ofLog = checked({ log: { segmentBytes: 5_000 } });
    expect(ofLog.map(violationInWords)).toEqual([
      `the log of ${partition} on node 1 uses segment.bytes=5000 instead of 1073741824`,
    ]);
  });

  it('what has not been carried everywhere yet is not in force', () => {
    expect(checked({ partition: { minInsyncReplicas: 1 }, isSettled: false })).toEqual([]);
  });

  it('a broker’s own values go before those of all brokers, and the topic’s before both', () => {
    const logged = [
      ...log,
      set(4, '', 'log.retention.ms', '5000'),
      set(4, '1', 'log.retention.ms', '7000'),
      set(4, '', 'min.insync.replicas', '3'),
      set(4, '', 'log.segment.bytes', '2000000'),
    ];
    const right = { retentionMs: 7_000, segmentBytes: 2_000_000 };
    expect(checked({ logged, log: right, partition: right })).toEqual([]);
    const ofAll = { ...right, retentionMs: 5_000 };
    expect(propertiesOf(checked({ logged, log: right, partition: ofAll }))).toEqual([
      'settings-as-committed',
    ]);
  });

  it('what was taken back, or set for a removed topic, holds no more', () => {
    const taken = [...log, set(2, 'orders', 'min.insync.replicas', null)];
    const defaults = { minInsyncReplicas: 1 };
    expect(checked({ logged: taken, log: defaults, partition: defaults })).toEqual([]);
    expect(propertiesOf(checked({ logged: taken }))).toEqual(['settings-as-committed']);
    const removed = [...log, removeTopicRecord.encode(0, { topicId })];
    expect(checked({ logged: removed, isSettled: false })).toEqual([]);
  });
});

it('settings-as-committed asks nothing of a topic that is gone, whatever is left of it', () => {
  const gone = 'Zm9ybWVyLXRvcGljLS0wMQ';
  const stale = { ...defaultTopicSettings, minInsyncReplicas: 1 };
  const used = { kind: 'settings-used', node: 1, partition, topicId: gone } as const;
  const about = { kind: 'topic-committed', node: 1, offset: 0, topic: 'orders' } as const;
  const former: Observation = { ...used, by: 'log', settings: stale };
  const deleted: Observation = { ...about, topicId: gone, deleted: true };
  expect(checked({ before: [former, deleted] })).toEqual([]);
  expect(propertiesOf(checked({ before: [former] }))).toEqual(['settings-as-committed']);
});

it('checkpoints-in-time: a broker stores its high watermarks as often as it is told to', () => {
  const replica = { node: 1, ...ordersLog } as const;
  const log = { start: 0, end: 0, clean: true, knowledge: nothingKnown };
  const before: readonly Observation[] = [
    { kind: 'log-opened', ...replica, ...log },
    { kind: 'high-watermark-stored', ...replica, highWatermark: 0 },
  ];
  expect(checked({ before, endUs: 12_000_000 })).toEqual([]);
  const [opened, stored] = before as [Observation, Observation];
  const removed: Observation = { kind: 'log-deleted', ...replica };
  expect(checked({ before: [opened, removed, stored], endUs: 14_000_000 })).toEqual([]);
  const stopped = checked({ before, endUs: 14_000_000 });
  expect(stopped.map(violationInWords)).toEqual([
    `node 1 last checkpointed the high watermark of ${partition} 13999 ms ago; the interval is 5000 ms`,
  ]);
});

it('evidence says which process of a node showed it', () => {
  const checks = new Check([1, 2, 3], guarantees());
  const vote = { kind: 'vote-granted', node: 1, epoch: 7 } as const;
  checks.observe({ ...vote, candidate: 2 }, 0, 1);
  checks.observe({ ...vote, candidate: 3 }, 1, 4);
  const [violation] = checks.conclude(new History(), () => true, 2);
  expect(violation!.evidence.map(evidenceInWords)).toEqual([
    'node 1 (boot 1) votes for node 2 in epoch 7',
    'node 1 (boot 4) votes for node 3 in epoch 7',
  ]);
});

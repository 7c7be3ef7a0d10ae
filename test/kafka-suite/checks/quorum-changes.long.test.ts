import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../src/base/ids.ts';
import { defaultNodeSettings, type NodeSettings } from '../../../src/kafka/config.ts';
import { describeImage } from '../../../src/kafka/metadata/describe-image.ts';
import { MetadataImage } from '../../../src/kafka/metadata/image.ts';
import { topicRecord } from '../../../src/kafka/metadata/records/02-topic.ts';
import { decodeRecord } from '../../../src/kafka/metadata/records.ts';
import type { Observation } from '../../../src/kafka/observation.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import type { Report } from '../../../src/kafka-suite/checks/contract.ts';
import { checkBounded } from '../../../src/kafka-suite/checks/quorum/snapshots.ts';
import { ClusterView } from '../../../src/kafka-suite/model/cluster-view.ts';
import { noStorage, type Storage } from '../../../src/kafka-suite/model/stored/storage.ts';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import { kindOf } from '../../../src/trial/faults/registry.ts';
import { castOf, clusterOf } from '../../../src/trial/scenario/machines.ts';
import { beyondBudget } from '../../../src/trial/scenario/survives.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';
import { Check } from './checks-kit.ts';
import { guarantees, nothingKnown, propertiesOf, topicId } from './scenes.ts';

const log = { topicId: zeroUuid, partition: '__cluster_metadata-0' };
const created = topicRecord.encode(0, { name: 'orders', topicId });
const records = [{ timestamp: 0, key: null, value: created, headers: [] }];
const storage: Storage = {
  ...noStorage,
  eachBatch: (_node, _partition, visit) => visit(buildBatch({ records, leaderEpoch: 1 }), 0),
};

function checkOf(observations: readonly Observation[], disks = storage): Check {
  const checks = new Check([1, 2, 3], guarantees(), { storage: disks });
  for (const observation of observations) checks.observe(observation, 1);
  return checks;
}
const broken = (...observations: Observation[]) => propertiesOf(checkOf(observations).soFar());

const stored = (endOffset: number): Observation => ({
  ...{ kind: 'snapshot-stored', node: 1, origin: 'taken' },
  ...{ endOffset, epoch: 1, size: 10 },
});
const trimmed = (start: number): Observation => ({
  ...{ kind: 'log-start-moved', node: 1, ...log },
  ...{ start, nowMs: 0 },
});

describe('the checks of snapshots', () => {
  it('compare a loaded snapshot with the log', () => {
    const image = new MetadataImage();
    const load = () =>
      broken({ kind: 'metadata-image', node: 2, describe: () => describeImage(image) }, stored(1), {
        ...{ kind: 'snapshot-loaded', node: 2, offset: 0 },
        ...{ brokers: [], partitions: [] },
      });
    expect(load()).toEqual(['snapshot-as-logged']);
    image.apply(decodeRecord(created), 0);
    expect(load()).toEqual([]);
  });

  it('allow a node to delete only what its snapshot contains', () => {
    expect(broken(stored(1), trimmed(1))).toEqual([]);
    expect(broken(stored(1), trimmed(2))).toEqual(['trims-below-snapshot']);
  });

  it('find a log that is overdue for a snapshot or for deletion', () => {
    const batches = [0, 1].map((offset) => ({ baseOffset: offset, lastOffset: offset, size: 100 }));
    const exceeded = (settings: Partial<NodeSettings>, ...more: Observation[]) => {
      const { logs, model } = checkOf(
        [
          { kind: 'metadata-image', node: 1, describe: () => [] },
          { kind: 'metadata-applied', node: 1, offset: 1 },
          ...more,
        ],
        { ...noStorage, logOf: () => ({ batches }) as never },
      );
      const [node] = clusterOf(scenario({ name: 'n', description: 'Its nodes.' })).nodes;
      const config = { ...node!.config, settings: { ...defaultNodeSettings, ...settings } };
      const found: unknown[] = [];
      const report: Report = (_, { about }) => void found.push(Reflect.get(about, 'bytes'));
      const live = [{ config, boot: 1 }];
      checkBounded({ logs, copies: model.copies, live, isSettled: true, endUs: 1e7 }, report);
      return found;
    };
    const between = { metadataLogMaxRecordBytesBetweenSnapshots: 200 };
    expect([exceeded(between), exceeded(between, stored(1))]).toEqual([[200], []]);
    const retention = { metadataMaxRetentionBytes: 50 };
    expect(exceeded(retention, stored(1))).toEqual([210]);
    expect(exceeded(retention, stored(1), trimmed(1))).toEqual([]);
  });
});

/** The nodes append and flush one batch of epoch 1. */
const written = (offset: number, ...nodes: number[]): Observation[] =>
  nodes.flatMap((node) => [
    {
      ...{ kind: 'batch-appended', node, ...log },
      ...{ baseOffset: offset, lastOffset: offset, leaderEpoch: 1, crc: offset },
    },
    { kind: 'log-flushed', node, ...log, end: offset + 1, coversCuts: true },
  ]);
const commits = (highWatermark: number): Observation => ({
  ...{ kind: 'quorum-high-watermark', node: 1, epoch: 1 },
  ...{ role: 'leader', highWatermark },
});
const adds = (offset: number, ...voters: number[]): Observation[] => [
  ...written(offset, 1),
  { kind: 'voters-appended', node: 1, offset, epoch: 1, change: 'add', voter: 4, voters },
];
const opened = [...written(0, 1, 2, 3, 4), commits(1)];
const four = [...opened, ...adds(1, 1, 2, 3, 4)];

describe('the checks of voter changes', () => {
  it('allow one voter at a time, after the epoch and the last change are committed', () => {
    const wrong = ['one-voter-at-a-time'];
    expect(broken(...four, ...written(1, 2, 4), commits(2), ...adds(2, 1, 2, 3, 4, 5))).toEqual([]);
    expect(broken(...four, ...adds(2, 1, 2, 3, 4, 5))).toEqual(wrong);
    expect(broken(...opened, ...adds(1, 1, 2, 4))).toEqual(wrong);
    expect(broken(...adds(0, 1, 2, 3, 4))).toEqual(wrong);
  });

  it('count a majority of the voters in the leader’s log, until that record is cut', () => {
    expect(broken(...four, ...written(1, 2), commits(2))).toContain('high-watermark-replicated');
    const checks = checkOf(four);
    expect([1, 2].map((node) => checks.logs.voters.of(node, []).length)).toEqual([4, 0]);
    const cut = { node: 1, ...log, to: 1, highWatermark: 1, knowledge: nothingKnown };
    checks.observe({ kind: 'log-truncated', ...cut }, 2);
    expect(checks.logs.voters.of(1, [])).toEqual([]);
  });

  it('require a node to know the committed voters', () => {
    const committed = [...four, ...written(1, 2, 4), commits(2)];
    const knows = (...voters: number[]): Observation => ({
      kind: 'voters-committed',
      node: 2,
      offset: 1,
      voters,
    });
    expect(broken(...committed, knows(4, 1, 2, 3))).toEqual([]);
    expect(broken(...committed, knows(1, 2, 3, 5))).toEqual(['voters-as-logged']);
    expect(broken(...four, knows(1, 2, 3, 4))).toEqual(['voters-as-logged']);
  });

  it.each([errorCode.none, errorCode.duplicateVoter])(
    'allow code %i only after the commit',
    (code) => {
      const responded = (...observations: Observation[]) => {
        const checks = checkOf(observations);
        const request = { voterId: 4, ackWhenCommitted: true };
        checks.onResponse.get('AddRaftVoter')({
          atUs: 2,
          node: 1,
          request,
          answer: { errorCode: code },
        });
        return propertiesOf(checks.soFar());
      };
      expect(responded(...four)).toEqual(['voter-change-committed']);
      expect(responded(...four, ...written(1, 2, 4), commits(2))).toEqual([]);
    },
  );
});

describe('a view of the cluster', () => {
  it('begins with the newest snapshot, whatever older states nodes report', () => {
    const state = (offset: number, partition: string, leader: number) =>
      ({ kind: 'partition-committed', offset, partition, topicId: partition, leader }) as never;
    const loaded = (offset: number, ...partitions: never[]): Observation => ({
      ...{ kind: 'snapshot-loaded', node: 1, offset },
      ...{ brokers: [], partitions },
    });
    const view = new ClusterView();
    view.observe(loaded(5, state(5, 'a-0', 1), state(5, 'gone-0', 1)));
    view.observe(loaded(9, state(9, 'a-0', 2)));
    view.observe(state(7, 'brief-0', 1));
    expect([...view.partitions.values()]).toMatchObject([{ partition: 'a-0', leader: 2 }]);
  });
});

it('the budget lets no spare controller be wiped, because it may become a voter', () => {
  const cluster = { spareControllers: 1 };
  const cast = castOf(scenario({ name: 'spare', description: 'One spare controller.', cluster }));
  const wipe = kindOf({ kind: 'wipe' } as never, []);
  expect(beyondBudget(guarantees(), cast, wipe, 'k1')).toMatch(/forgotten its votes/);
});

it.each([
  ['snapshot-fetched', 'no node fetched a snapshot'],
  ['voters-changed', 'no voter change was committed'],
] as const)('a trial that requires %s is inconclusive without it', async (required, reason) => {
  const quiet = scenario({
    ...{ name: 'quiet', description: 'Nothing happens.', requires: [required] },
    ...{ workload: { recordsPerSecond: 5 }, phases: { warmUpMs: 500, chaosMs: 500, calmMs: 500 } },
  });
  const { result } = await runTrial(quiet, '1');
  expect(result.verdict).toBe('inconclusive');
  expect(JSON.stringify(result)).toContain(reason);
});

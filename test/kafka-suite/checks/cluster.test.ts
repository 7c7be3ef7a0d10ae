import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../src/base/ids.ts';
import type { Observation } from '../../../src/kafka/observation.ts';
import type { Guarantees } from '../../../src/kafka-suite/config/guarantees.ts';
import { History } from '../../../src/kafka-suite/history/history.ts';
import { metadataPartition } from '../../../src/kafka-suite/model/partition-logs.ts';
import { noStorage } from '../../../src/kafka-suite/model/stored/storage.ts';
import { evidenceInWords } from '../../../src/report/text/words.ts';
import { Check } from './checks-kit.ts';
import {
  appended,
  checkCluster,
  committed,
  flushed,
  followerMark,
  guarantees,
  nothingKnown as knowledge,
  leaderMark,
  leads,
  metadataLog,
  partition,
  propertiesOf,
  topicId,
  withoutPower,
} from './scenes.ts';

const everywhere = (offset: number, epoch = 1): Observation[] =>
  [1, 2, 3].map((node) => appended(node, offset, epoch));
const quorumState = (node: number, epoch: number, role: 'leader' | 'follower'): Observation => ({
  kind: 'quorum-state',
  node,
  epoch,
  role,
  leader: node,
  votedFor: -1,
});

describe('what the cluster shows', () => {
  it('an orderly replication breaks nothing', () => {
    const scene = [
      leads(1, 1, 0),
      ...everywhere(0),
      leaderMark(1, 1, 1, [1, 2, 3]),
      followerMark(2, 1, 1),
      ...everywhere(1),
      leaderMark(1, 1, 2, [1, 2, 3]),
      leads(2, 2, 2),
      followerMark(1, 2, 1),
    ];
    expect(checkCluster(scene)).toEqual([]);
  });

  it('single-leader: two nodes lead a partition, or the quorum, in one epoch', () => {
    expect(propertiesOf(checkCluster([leads(1, 4, 0), leads(2, 4, 0)]))).toEqual(['single-leader']);
    expect(checkCluster([leads(1, 4, 0), leads(2, 5, 0)])).toEqual([]);
    expect(
      propertiesOf(checkCluster([quorumState(1, 3, 'leader'), quorumState(2, 3, 'leader')])),
    ).toEqual(['single-leader']);
    expect(checkCluster([quorumState(1, 3, 'leader'), quorumState(2, 3, 'follower')])).toEqual([]);
  });

  it('single-vote: a voter votes twice in an epoch', () => {
    const vote = (candidate: number, epoch: number): Observation => ({
      kind: 'vote-granted',
      node: 1,
      epoch,
      candidate,
    });
    expect(propertiesOf(checkCluster([vote(2, 7), vote(3, 7)]))).toEqual(['single-vote']);
    expect(checkCluster([vote(2, 7), vote(2, 7), vote(3, 8)])).toEqual([]);
  });

  it('monotonic-epoch: epochs fall', () => {
    const state = { leader: 1, isr: [1, 2, 3] };
    const falls = (leaderEpoch: number, partitionEpoch: number): string[] =>
      propertiesOf(
        checkCluster([
          committed(10, { ...state, leaderEpoch: 5, partitionEpoch: 5 }),
          committed(11, { ...state, leaderEpoch, partitionEpoch }),
        ]),
      );
    expect(falls(4, 6)).toEqual(['monotonic-epoch']);
    expect(falls(5, 5)).toEqual(['monotonic-epoch']);
    expect(falls(5, 6)).toEqual([]);
    expect(
      propertiesOf(checkCluster([quorumState(1, 3, 'follower'), quorumState(1, 2, 'follower')])),
    ).toEqual(['monotonic-epoch']);
  });

  it('a node that returns with an empty disk is not held to the epochs it knew', () => {
    const decide = new Check([1, 2, 3], guarantees());
    decide.observe(quorumState(1, 3, 'follower'), 0);
    decide.diskReplaced(1);
    decide.observe(quorumState(1, 0, 'follower'), 1);
    expect(decide.conclude(new History(), () => true, 2)).toEqual([]);
  });

  it('monotonic-high-watermark: it falls while one node leads', () => {
    const scene = [
      leads(1, 1, 0),
      ...everywhere(0),
      ...everywhere(1),
      leaderMark(1, 1, 2, [1, 2, 3]),
    ];
    expect(propertiesOf(checkCluster([...scene, leaderMark(1, 1, 1, [1, 2, 3])]))).toEqual([
      'monotonic-high-watermark',
    ]);
    expect(checkCluster([...scene, leads(2, 2, 2), leaderMark(2, 2, 1, [1, 2, 3])])).toEqual([]);
  });

  it('high-watermark-replicated: a member of the ISR lacks what lies below', () => {
    const scene = [leads(1, 1, 0), appended(1, 0, 1), appended(2, 0, 1)];
    expect(propertiesOf(checkCluster([...scene, leaderMark(1, 1, 1, [1, 2, 3])]))).toEqual([
      'high-watermark-replicated',
    ]);
    expect(checkCluster([...scene, leaderMark(1, 1, 1, [1, 2])])).toEqual([]);
  });

  it('high-watermark-replicated: the quorum commits without a majority', () => {
    const metadata = (node: number): Observation => ({
      kind: 'batch-appended',
      node,
      topicId: zeroUuid,
      partition: metadataPartition,
      baseOffset: 0,
      lastOffset: 0,
      leaderEpoch: 1,
      crc: 9,
    });
    const mark: Observation = {
      kind: 'quorum-high-watermark',
      node: 1,
      epoch: 1,
      role: 'leader',
      highWatermark: 1,
    };
    const synced = [1, 2].map((node) => flushed(node, 1, metadataLog));
    expect(propertiesOf(checkCluster([metadata(1), ...synced, mark]))).toEqual([
      'high-watermark-replicated',
    ]);
    expect(checkCluster([metadata(1), metadata(2), ...synced, mark])).toEqual([]);
  });

  it('acked-by-min-isr: fewer replicas hold a record than the topic is configured to have', () => {
    const minimum = (copies: number): Guarantees =>
      guarantees({
        topics: new Map([
          [
            'orders',
            {
              topic: 'orders',
              copies,
              spares: 1,
              flushed: false,
              keepsAll: true,
              cleanElections: true,
            },
          ],
        ]),
      });
    const alone = [leads(1, 1, 0), appended(1, 0, 1), leaderMark(1, 1, 1, [1])];
    expect(propertiesOf(checkCluster(alone, minimum(2)))).toEqual(['acked-by-min-isr']);
    expect(checkCluster(alone, minimum(1))).toEqual([]);
    const both = [
      leads(1, 1, 0),
      appended(1, 0, 1),
      appended(2, 0, 1),
      leaderMark(1, 1, 1, [1, 2]),
    ];
    expect(checkCluster(both, minimum(2))).toEqual([]);
  });

  it('synced-when-acknowledged: a replica that was counted on had not synced the record', () => {
    const topic = (isFlushed: boolean): Guarantees =>
      guarantees({
        topics: new Map([
          [
            'orders',
            {
              topic: 'orders',
              copies: 2,
              spares: 1,
              flushed: isFlushed,
              keepsAll: true,
              cleanElections: true,
            },
          ],
        ]),
      });
    const appends = [leads(1, 1, 0), appended(1, 0, 1), appended(2, 0, 1), flushed(1, 1)];
    const mark = leaderMark(1, 1, 1, [1, 2]);
    expect(propertiesOf(checkCluster([...appends, mark], topic(true)))).toEqual([
      'synced-when-acknowledged',
    ]);
    expect(checkCluster([...appends, mark], topic(false))).toEqual([]);
    expect(checkCluster([...appends, flushed(2, 1), mark], topic(true))).toEqual([]);
  });

  it('synced-when-acknowledged: the quorum counts a voter that has not synced', () => {
    const append = (node: number): Observation => ({
      kind: 'batch-appended',
      node,
      ...metadataLog,
      baseOffset: 0,
      lastOffset: 0,
      leaderEpoch: 1,
      crc: 9,
    });
    const commit: Observation = {
      kind: 'quorum-high-watermark',
      node: 1,
      epoch: 1,
      role: 'leader',
      highWatermark: 1,
    };
    const scene = [append(1), append(2), flushed(1, 1, metadataLog)];
    expect(propertiesOf(checkCluster([...scene, commit]))).toEqual(['synced-when-acknowledged']);
    expect(checkCluster([...scene, flushed(2, 1, metadataLog), commit])).toEqual([]);
  });

  it('synced-when-acknowledged: what was synced before a loss says nothing once that is back', () => {
    const append = (node: number, offset: number): Observation => {
      const place = { baseOffset: offset, lastOffset: offset, leaderEpoch: 1, crc: offset };
      return { kind: 'batch-appended', node, ...metadataLog, ...place };
    };
    const replica = { node: 2, ...metadataLog, knowledge };
    const commit: Observation = {
      kind: 'quorum-high-watermark',
      node: 1,
      epoch: 1,
      role: 'leader',
      highWatermark: 2,
    };
    const both = (node: number) => [
      append(node, 0),
      append(node, 1),
      flushed(node, 2, metadataLog),
    ];
    const scene: Observation[] = [
      ...both(1),
      ...both(2),
      { kind: 'log-opened', ...replica, start: 0, end: 0, clean: false },
      ...both(2),
      { kind: 'log-truncated', ...replica, to: 1, highWatermark: 0 },
      append(2, 1),
    ];
    const replaced = { ...noStorage, pastOf: () => ({ losses: 0, damages: 0, replacements: 1 }) };
    const decide = (...last: Observation[]) =>
      propertiesOf(checkCluster([...scene, ...last], guarantees(), new History(), replaced));
    expect(decide(commit)).toEqual(['synced-when-acknowledged']);
    expect(decide(flushed(2, 2, metadataLog), commit)).toEqual([]);
  });

  it('retention-safe: what is not committed, or what the topic keeps, is deleted', () => {
    const topic = (keepsAll: boolean): Guarantees =>
      guarantees({
        topics: new Map([
          [
            'orders',
            {
              topic: 'orders',
              copies: 2,
              spares: 1,
              flushed: false,
              keepsAll,
              cleanElections: true,
            },
          ],
        ]),
      });
    const moved = (start: number): Observation => {
      return { kind: 'log-start-moved', node: 1, topicId, partition, start, nowMs: 0 };
    };
    const scene = [
      leads(1, 1, 0),
      ...everywhere(0),
      ...everywhere(1),
      leaderMark(1, 1, 1, [1, 2, 3]),
    ];
    expect(checkCluster([...scene, moved(1)], topic(false))).toEqual([]);
    const gone = { node: 1, offset: 9, topic: 'orders', topicId, deleted: true };
    const goes: Observation = { kind: 'topic-committed', ...gone };
    expect(checkCluster([...scene, goes, moved(2)], topic(false))).toEqual([]);
    expect(propertiesOf(checkCluster([...scene, moved(2)], topic(false)))).toEqual([
      'retention-safe',
    ]);
    expect(propertiesOf(checkCluster([...scene, moved(1)], topic(true)))).toEqual([
      'retention-safe',
    ]);
    const asked = (below: number): History => {
      const history = new History();
      const change = { does: 'delete-records', topic: 'orders', partition: 0, below } as const;
      const from = { kind: 'delete-records', by: 'a1', about: {}, change, invokedUs: 0 };
      history.operations.complete(history.operations.invoke(from), 'ok', 1);
      return history;
    };
    expect(checkCluster([...scene, moved(1)], topic(true), asked(1))).toEqual([]);
    const notAsked = checkCluster([...scene, moved(1)], topic(true), asked(0));
    expect(propertiesOf(notAsked)).toEqual(['retention-safe']);
    const uncommitted = checkCluster([...scene, moved(2)], topic(true), asked(5));
    expect(propertiesOf(uncommitted)).toEqual(['retention-safe']);
  });

  it('log-matching: a follower differs below its own high watermark', () => {
    const scene = [
      leads(1, 1, 0),
      appended(1, 0, 1),
      appended(2, 0, 1, 99),
      leaderMark(1, 1, 1, [1, 2]),
    ];
    const violations = checkCluster([...scene, followerMark(2, 1, 1)]);
    expect(propertiesOf(violations)).toEqual(['log-matching']);
    expect(violations[0]!.evidence.map(evidenceInWords).join()).toContain('crc 63');
    expect(checkCluster([...scene, followerMark(2, 1, 0)])).toEqual([]);
  });

  it('metadata-log-matching: a node applied another record', () => {
    const metadata = (node: number, crc: number): Observation => ({
      kind: 'batch-appended',
      node,
      topicId: zeroUuid,
      partition: metadataPartition,
      baseOffset: 0,
      lastOffset: 0,
      leaderEpoch: 1,
      crc,
    });
    const mark = (node: number, role: 'leader' | 'follower'): Observation => ({
      kind: 'quorum-high-watermark',
      node,
      epoch: 1,
      role,
      highWatermark: 1,
    });
    const scene = (crc: number): Observation[] => [
      metadata(1, 9),
      metadata(2, 9),
      metadata(3, crc),
      flushed(1, 1, metadataLog),
      flushed(2, 1, metadataLog),
      mark(1, 'leader'),
      mark(3, 'follower'),
    ];
    expect(propertiesOf(checkCluster(scene(8)))).toEqual(['metadata-log-matching']);
    expect(checkCluster(scene(9))).toEqual([]);
  });

  it('leader-completeness: a new leader lacks a committed record, or has another in its place', () => {
    const scene = [
      leads(1, 1, 0),
      ...everywhere(0),
      appended(1, 1, 1),
      appended(2, 1, 1),
      leaderMark(1, 1, 2, [1, 2]),
    ];
    expect(propertiesOf(checkCluster([...scene, leads(3, 2, 1)]))).toEqual(['leader-completeness']);
    expect(checkCluster([...scene, leads(2, 2, 2)])).toEqual([]);
    expect(propertiesOf(checkCluster([...scene, appended(3, 1, 1, 55), leads(3, 2, 2)]))).toEqual([
      'leader-completeness',
    ]);
  });

  it('a leader that learns late of its election owes nothing that later ones committed', () => {
    const scene = [
      leads(2, 3, 0),
      appended(2, 0, 3),
      appended(3, 0, 3),
      leaderMark(2, 3, 1, [2, 3]),
    ];
    expect(checkCluster([...scene, leads(1, 2, 0)])).toEqual([]);
    expect(propertiesOf(checkCluster([...scene, leads(1, 4, 0)]))).toEqual(['leader-completeness']);
  });

  it('candidate-completeness: a member of ISR or ELR lacks a committed record', () => {
    const scene = [
      leads(1, 1, 0),
      appended(1, 0, 1),
      appended(2, 0, 1),
      leaderMark(1, 1, 1, [1, 2]),
    ];
    const state = { leader: 1, leaderEpoch: 1, partitionEpoch: 1 };
    expect(
      propertiesOf(checkCluster([...scene, committed(5, { ...state, isr: [1, 2, 3] })])),
    ).toEqual(['candidate-completeness']);
    expect(
      propertiesOf(checkCluster([...scene, committed(5, { ...state, isr: [1], elr: [3] })])),
    ).toEqual(['candidate-completeness']);
    expect(checkCluster([...scene, committed(5, { ...state, isr: [1, 2] })])).toEqual([]);
  });

  it('candidates that lost writes with their machine are not held to them until they are back', () => {
    const opened: Observation = {
      kind: 'log-opened',
      node: 2,
      topicId,
      partition,
      start: 0,
      end: 0,
      clean: false,
      knowledge,
    };
    const scene = [leads(1, 1, 0), ...everywhere(0), leaderMark(1, 1, 1, [1, 2, 3]), opened];
    const state = { leader: 1, leaderEpoch: 1, partitionEpoch: 1, isr: [1, 2, 3] };
    const decide = (last: Observation) =>
      checkCluster([...scene, last], guarantees(), new History(), withoutPower);
    expect(decide(committed(5, state))).toEqual([]);
    expect(propertiesOf(decide(leads(2, 2, 0)))).toEqual(['leader-completeness']);
  });

  it('a replica that got back what it had lost is held to it again', () => {
    const replica = { node: 2, topicId, partition, knowledge };
    const opened: Observation = { kind: 'log-opened', ...replica, start: 0, end: 0, clean: false };
    const cut: Observation = { kind: 'log-truncated', ...replica, to: 1, highWatermark: 0 };
    const scene = [leads(1, 1, 0), ...everywhere(0), ...everywhere(1), opened];
    const refetched = [appended(2, 0, 1), appended(2, 1, 1)];
    const decide = (...rest: Observation[]) =>
      propertiesOf(checkCluster([...scene, ...rest], guarantees(), new History(), withoutPower));
    const mark = leaderMark(1, 1, 2, [1, 2, 3]);
    expect(decide(mark)).toEqual([]);
    expect(decide(...refetched, mark)).toEqual([]);
    expect(decide(...refetched, cut, mark)).toEqual(['high-watermark-replicated']);
  });

  it("isr-superset: the leader counts on fewer than the controller's ISR", () => {
    const state = { leader: 1, leaderEpoch: 1, partitionEpoch: 2, isr: [1, 2, 3] };
    const view = (maximalIsr: number[], node = 1, leaderEpoch = 1): Observation => ({
      kind: 'isr-changed',
      node,
      topicId,
      partition,
      leaderEpoch,
      partitionEpoch: 2,
      committedIsr: maximalIsr,
      maximalIsr,
    });
    expect(propertiesOf(checkCluster([committed(5, state), view([1, 2])]))).toEqual([
      'isr-superset',
    ]);
    expect(checkCluster([committed(5, state), view([1, 2, 3])])).toEqual([]);
    // What one says that was deposed and has not heard of it changes nothing.
    const deposed = view([2, 3], 2, 0);
    expect(propertiesOf(checkCluster([view([1, 2]), deposed, committed(5, state)]))).toEqual([
      'isr-superset',
    ]);
  });

  it('no-truncation-below-hw: a replica cuts what it knew to be committed', () => {
    const cut = (to: number): Observation => ({
      kind: 'log-truncated',
      node: 2,
      topicId,
      partition,
      to,
      highWatermark: 3,
      knowledge,
    });
    expect(propertiesOf(checkCluster([cut(2)]))).toEqual(['no-truncation-below-hw']);
    expect(checkCluster([cut(3)])).toEqual([]);
  });

  it('acked-not-lost: no live replica holds an acknowledged record', () => {
    const history = new History();
    const send = history.invokeSend({
      producer: 0,
      incarnation: 0,
      topic: 'orders',
      key: null,
      acks: 'all',
      invokedUs: 0,
    });
    history.acknowledge(send, 1, partition, 1);
    const read = (): void =>
      history.poll({
        consumer: 0,
        stay: null,
        session: 0,
        phase: 'final',
        partition,
        atUs: 2,
        offsets: [1],
        values: [0],
      });
    read();
    expect(propertiesOf(checkCluster([appended(1, 0, 1)], guarantees(), history))).toEqual([
      'acked-not-lost',
    ]);
    expect(checkCluster([appended(1, 0, 1), appended(1, 1, 1)], guarantees(), history)).toEqual([]);
  });
});

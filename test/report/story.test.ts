import { describe, expect, it } from 'vitest';
import type { TraceRecord } from '../../src/harness/trace/record.ts';
import type { Evidence } from '../../src/kafka-suite/checks/evidence.ts';
import { partsAt } from '../../src/report/cluster/replica.ts';
import { ClusterState } from '../../src/report/cluster/state.ts';
import { clusterInWords } from '../../src/report/cluster/words.ts';
import { storyOf } from '../../src/report/story/story.ts';
import { momentInWords } from '../../src/report/story/words.ts';
import type { ViolationReport } from '../../src/trial/run/result.ts';

const replica = { topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 'orders-0' };

/** A node of machine `b<node>` shows something of its replica. */
const seen = (atUs: number, node: number, kind: string, facts: object): TraceRecord => ({
  event: atUs,
  atUs,
  machine: `b${node}`,
  is: 'observation',
  observation: { kind, node, ...replica, ...facts },
});

const appended = (atUs: number, node: number, offset: number, epoch: number, crc: number) =>
  seen(atUs, node, 'batch-appended', {
    baseOffset: offset,
    lastOffset: offset,
    leaderEpoch: epoch,
    crc,
  });

const fault = (atUs: number, step: 'begins' | 'ends'): TraceRecord => ({
  event: atUs,
  atUs,
  machine: '',
  is: 'fault',
  step,
  id: 0,
  kind: 'isolate',
  target: 'leader of orders-0',
  machines: ['b1'],
  durationMs: 4,
});

/** b1 acknowledges value 7 alone, b2 leads without it, and b1 cuts it off. */
const trace: TraceRecord[] = [
  seen(10, 1, 'leader-started', { leaderEpoch: 0, epochStart: 0, highWatermark: 0, isr: [1, 2] }),
  appended(20, 1, 0, 0, 111),
  appended(30, 2, 0, 0, 111),
  fault(1_000, 'begins'),
  appended(1_500, 1, 1, 0, 222),
  seen(3_000, 2, 'leader-started', { leaderEpoch: 1, epochStart: 1, highWatermark: 1, isr: [2] }),
  appended(4_000, 2, 1, 1, 333),
  fault(5_000, 'ends'),
  seen(6_000, 1, 'follower-started', { leaderEpoch: 1, leader: 2 }),
  seen(6_100, 1, 'log-truncated', { to: 1, highWatermark: 1 }),
];

const violation: ViolationReport = {
  property: 'lost-write',
  about: { value: 7, partition: 'orders-0', offset: 1, acks: '1', highest: 9 },
  at: 10,
  evidence: [
    {
      is: 'send',
      value: 7,
      producer: 1,
      atUs: 1_400,
      completedUs: 1_600,
      outcome: 'ok',
      partition: 'orders-0',
      offset: 1,
      error: null,
    },
  ],
  brokeWith: [],
};

describe('the story of a lost write', () => {
  const story = storyOf(violation, trace);

  it('names who was cut off, who had the record, who led without it, and how it went', () => {
    expect(story.moments.map(momentInWords)).toEqual([
      'b1, leader of orders-0, is cut off for 4 ms.',
      'b1 stores value 7 at offset 1 of orders-0.',
      'b1 acknowledges value 7 to p1 as offset 1 of orders-0. Only b1 has it, not b2.',
      'b2 becomes leader of orders-0 in epoch 1. Its log ends at offset 1, without value 7.',
      'b1 follows another leader and truncates its log of orders-0 to offset 1. The last copy of value 7 is gone.',
    ]);
  });

  it('marks the first moment after which the promise could not be kept', () => {
    expect(story.moments[story.turn!]!.atUs).toBe(3_000);
  });

  it('shows who had the record and who led, all along', () => {
    const bars = story.lanes.flatMap(({ machine, bars }) =>
      bars.map(({ is, fromUs, toUs }) => `${machine} ${is} ${fromUs} to ${toUs}`),
    );
    expect(bars).toEqual([
      'b1 leads 10 to 6000',
      'b1 affected 1000 to 5000',
      'b1 has 1500 to 6100',
      'b2 leads 3000 to Infinity',
    ]);
  });
});

describe('the story of records in the wrong order', () => {
  const send = (value: number, atUs: number, offset: number): Evidence => ({
    ...(violation.evidence[0] as Extract<Evidence, { is: 'send' }>),
    ...{ value, atUs, completedUs: 6_500, offset },
  });
  const evidence = [send(7, 400, 2), send(8, 500, 1)];
  const story = storyOf({ ...violation, property: 'record-order', evidence }, [
    seen(10, 1, 'leader-started', { leaderEpoch: 0, epochStart: 0, highWatermark: 0, isr: [1] }),
    appended(1_000, 1, 1, 0, 222),
    appended(2_000, 1, 2, 0, 333),
  ]);

  it('cannot end well once what was sent later stands first', () => {
    expect(momentInWords(story.moments[story.turn!]!)).toBe(
      'b1 stores value 8 at offset 1 of orders-0, before value 7, which was sent first.',
    );
  });
});

describe('the cluster at a moment', () => {
  const stateAt = (atUs: number): ClusterState => {
    const state = new ClusterState();
    for (const record of trace) if (record.atUs <= atUs) state.apply(record);
    return state;
  };

  it('knows where two logs part, and that they agree again', () => {
    const logs = (atUs: number) => [...stateAt(atUs).partitions.get('orders-0')!.replicas.values()];
    const [one, other] = logs(4_500);
    expect(partsAt(one!, other!)).toBe(1);
    const [again, leader] = logs(7_000);
    expect(partsAt(again!, leader!)).toBeNull();
  });

  it('is told with what differs, and what is in force', () => {
    const told = clusterInWords(stateAt(4_500));
    expect(told).toContain('b1 2 (0), diverges at offset 1; b2 2 (0)');
    expect(told).toContain('active faults: isolate on leader of orders-0');
  });
});

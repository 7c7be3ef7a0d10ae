/** Stories of groups: who had a record in hand, and what became of it. */
import { describe, expect, it } from 'vitest';
import type { TraceRecord } from '../../src/harness/trace/record.ts';
import type { Evidence } from '../../src/kafka-suite/checks/evidence.ts';
import { storyOf } from '../../src/report/story/story.ts';
import { momentInWords } from '../../src/report/story/words.ts';
import type { ViolationReport } from '../../src/trial/run/result.ts';

const partition = 'orders-0';
const memberId = 'm1-1334f348-afd7-46b3-a9c8-740feddb2a62';

const seen = (atUs: number, machine: string, kind: string, facts: object): TraceRecord => {
  const observation = { kind, node: Number(machine.slice(1)), group: 'billing', ...facts };
  return { event: atUs, atUs, machine, is: 'observation', observation };
};

const generation = (atUs: number, coordinator: string, number: number): TraceRecord => {
  const shares = [{ memberId, assigned: [partition] }];
  const facts = { generation: number, members: [memberId], protocol: 'range', shares };
  return seen(atUs, coordinator, 'group-generation', facts);
};

const committed = (atUs: number, offset: number): TraceRecord =>
  seen(atUs, 'b2', 'offset-committed', { partition, offset, memberId });

const crashed = (atUs: number, machine: string): TraceRecord[] => [
  {
    ...{ event: atUs, atUs, machine: '', is: 'fault', step: 'begins', id: 0, kind: 'crash' },
    ...{ target: 'somebody', machines: [machine], durationMs: 0 },
  },
  { event: atUs, atUs, machine, is: 'process', change: 'crash' },
  { event: atUs, atUs, machine, is: 'process', change: 'start' },
];

const tellsOf = (evidence: [Evidence, ...Evidence[]], trace: TraceRecord[]) => {
  const about = { group: 'billing', partition, offset: 0 };
  const violation: ViolationReport = {
    ...{ property: 'processed-at-least-once', about, at: 3, evidence, brokeWith: [] },
    subject: about,
  };
  const { moments, turn } = storyOf(violation, trace);
  return moments.map((moment, at) => `${at === turn ? '! ' : ''}${momentInWords(moment)}`);
};

const read = { is: 'read', atUs: 2_000, consumer: 1, partition, offset: 0, value: 5 } as const;

describe('the story of a group', () => {
  it('goes on to who begins behind a record that died with its reader', () => {
    const trace = [
      ...[generation(1_000, 'b2', 1), committed(3_000, 1)],
      ...[...crashed(9_000, 'm1'), generation(9_500, 'b2', 2), generation(9_900, 'b2', 3)],
    ];
    expect(tellsOf([read], trace)).toEqual([
      'm1 is assigned orders-0, in generation 1 of group billing.',
      'm1 reads value 5 at offset 0 of orders-0.',
      'm1 commits offset 1 of orders-0 for group billing, which marks offset 0 as processed.',
      'm1 crashes, and is back after a moment.',
      '! m1 crashes. Offset 0 of orders-0 is committed, so the group will not read it again.',
      'm1 is assigned orders-0, in generation 2 of group billing. It resumes from the committed offset 1.',
    ]);
  });

  it('turns where a member begins again at what it has written a result of', () => {
    const resultOf = 'offset 0 of orders-0';
    const result = (offset: number): Evidence => {
      return { ...read, atUs: 9_000, partition: 'results-0', offset, value: offset, resultOf };
    };
    const stored = (atUs: number, offset: number): TraceRecord => {
      const batch = { baseOffset: offset, lastOffset: offset, leaderEpoch: 0, crc: offset };
      return seen(atUs, 'b3', 'batch-appended', { topicId: 'R', partition: 'results-0', ...batch });
    };
    const trace = [
      ...[generation(1_000, 'b2', 1), stored(2_000, 0), ...crashed(3_000, 'b2')],
      ...[generation(5_000, 'b1', 2), stored(6_000, 1)],
    ];
    expect(tellsOf([result(0), result(1)], trace).slice(0, -2)).toEqual([
      'm1 is assigned orders-0, in generation 1 of group billing.',
      'b3 stores the result of offset 0 of orders-0 at offset 0 of results-0.',
      'b2, coordinator of billing, crashes, and is back after a moment.',
      '! m1 is assigned orders-0, in generation 2 of group billing. No offset is committed, so it uses the reset policy.',
      'b3 stores the result of offset 0 of orders-0 a second time, at offset 1 of results-0.',
    ]);
  });
});

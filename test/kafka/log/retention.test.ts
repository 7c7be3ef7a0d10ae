import { describe, expect, it } from 'vitest';
import { defaultTopicSettings, type TopicSettings } from '../../../src/kafka/config.ts';
import { findDirt, groupSegments } from '../../../src/kafka/log/compaction/dirt.ts';
import { countDeletable, isFull } from '../../../src/kafka/log/retention.ts';

type Settings = Partial<TopicSettings>;
type Changes = Partial<ReturnType<typeof segment>>;

const topic = (settings: Settings): TopicSettings => ({ ...defaultTopicSettings, ...settings });
const nowMs = 1000;

/** Ten offsets, 100 bytes and 100 ms each. */
const segment = (place: number) => ({
  baseOffset: place * 10,
  endOffset: place * 10 + 10,
  size: 100,
  firstTimestamp: place * 100,
  maxTimestamp: place * 100,
  createdMs: 950,
  modifiedMs: 950,
  jitterMs: 0,
  compactedTo: null as number | null,
  index: { length: 1 },
});
const four = (first: Changes = {}) => [{ ...segment(0), ...first }, ...[1, 2, 3].map(segment)];

it.each<[Settings, number, number]>([
  [{ retentionMs: 900 }, 0, 1],
  [{ retentionMs: 899 }, 0, 2],
  [{ retentionMs: 0 }, 0, 3],
  [{ retentionMs: -1 }, 0, 0],
  [{ retentionBytes: 200 }, 0, 2],
  [{ retentionBytes: 201 }, 0, 1],
  [{ retentionBytes: 0 }, 0, 3],
  [{ retentionMs: 0, retentionBytes: 0, cleanupPolicy: 'compact' }, 19, 1],
  [{ retentionMs: 0, cleanupPolicy: 'compact,delete' }, 0, 3],
])(
  'retention by %j, from start %i, deletes %i of the committed segments',
  (settings, start, count) => {
    expect(countDeletable(four(), topic(settings), start, 30, nowMs)).toBe(count);
  },
);

it('retention leaves an empty segment', () => {
  expect(countDeletable(four({ size: 0 }), topic({ retentionMs: 0 }), 0, 40, nowMs)).toBe(0);
});

it.each<[Settings, Changes, object, boolean]>([
  [{ segmentBytes: 150 }, {}, {}, false],
  [{ segmentBytes: 149 }, {}, {}, true],
  [{ segmentIndexBytes: 48 }, {}, {}, false],
  [{ segmentIndexBytes: 47 }, {}, {}, true],
  [{}, {}, { lastOffset: 2 ** 31 + 9 }, false],
  [{}, {}, { lastOffset: 2 ** 31 + 10 }, true],
  [{ segmentMs: 100, maxCompactionLagMs: 1 }, {}, {}, false],
  [{ segmentMs: 99 }, {}, {}, true],
  [{ segmentMs: 99 }, { firstTimestamp: 0 }, {}, true],
  [{ segmentMs: 49 }, {}, { timestamp: 0 }, false],
  [{ segmentMs: 49 }, {}, { timestamp: -1 }, true],
  [{ segmentMs: 50 }, { firstTimestamp: -1 }, {}, false],
])('by %j, for a segment %j and a batch %j, to be full is %s', (settings, own, batch, expected) => {
  const incoming = { bytes: 50, timestamp: 200, lastOffset: 20, ...batch };
  expect(isFull({ ...segment(1), ...own }, incoming, topic(settings), nowMs)).toBe(expected);
});

describe('compaction', () => {
  const half = { first: 1, end: 2, ratio: 0.5 };
  const one = { first: 0, end: 1, ratio: 1 };
  const never = { minCleanableDirtyRatio: 1, maxCompactionLagMs: 999 };

  it.each<[Settings, Changes, number, object | null]>([
    [{}, { compactedTo: 10 }, 19, null],
    [{}, { compactedTo: 10 }, 20, { ...half, isDue: false }],
    [{}, { compactedTo: 10 }, 40, { first: 1, end: 3, ratio: 2 / 3, isDue: true }],
    [{ maxCompactionLagMs: 900 }, { compactedTo: 10 }, 20, { ...half, isDue: false }],
    [{ maxCompactionLagMs: 899 }, { compactedTo: 10 }, 20, { ...half, isDue: true }],
    [never, {}, 10, { ...one, isDue: true }],
    [never, { firstTimestamp: -1 }, 10, { ...one, isDue: false }],
    [{}, { maxTimestamp: nowMs + 1 }, 10, { ...one, isDue: true }],
    [{}, { size: 0 }, 10, null],
  ])('by %j, with a first segment %j, finds below %i: %j', (settings, first, limit, dirt) => {
    expect(findDirt(four(first), topic(settings), limit, nowMs)).toEqual(dirt);
  });

  it.each<[Settings, Changes, number[]]>([
    [{ segmentBytes: 200 }, {}, [2, 2]],
    [{ segmentBytes: 199 }, {}, [1, 1, 1, 1]],
    [{ segmentIndexBytes: 96 }, {}, [2, 2]],
    [{ segmentIndexBytes: 95 }, {}, [1, 1, 1, 1]],
    [{}, { baseOffset: 31 - 2 ** 31 }, [3, 1]],
  ])('by %j, with a first segment %j, joins neighbours to %j', (settings, first, sizes) => {
    expect(groupSegments(four(first), topic(settings)).map(({ length }) => length)).toEqual(sizes);
  });
});

import { describe, expect, it } from 'vitest';
import { atLeastOnce, compare, verdict } from './records.ts';

const value = (record) => record.value;
const [count, sum] = [{ compute: 'count' }, { compute: { sum: value } }];
const rekeyed = { key: () => 'k' };
const at = (...times) => times.map((time) => ({ time }));
const span = (start, end, value) => ({ start, end, value });

describe('without windows', () => {
  const inputs = [{ value: 1 }, { value: 10, redeliveries: 1 }, { value: 100 }];
  const average = { compute: { average: value } };

  it.each([
    [count, [1, 3], 'exact'],
    [count, [3, 2], 'undercounted'],
    [count, [4], 'overcounted'],
    [count, [], 'missing'],
    [count, [3, { key: 'other', value: 1 }], 'unexpected'],
    [average, [37], 'exact'],
    [average, [37.001], 'wrong-value'],
    [{ ...count, ...atLeastOnce }, [4], 'recounted-at-least-once'],
    [{ ...count, ...atLeastOnce }, [5], 'overcounted'],
    [{ ...count, ...atLeastOnce }, [2], 'undercounted'],
    [{ ...sum, ...atLeastOnce }, [121], 'recounted-at-least-once'],
    [{ ...sum, ...atLeastOnce }, [112], 'overcounted'],
    [{ ...average, ...atLeastOnce }, [30.25], 'recounted-at-least-once'],
    [{ ...average, ...atLeastOnce }, [28], 'overcounted'],
  ])('%j with outputs %j: %s', (declared, outputs, expected) => {
    expect(verdict(declared, inputs, outputs)).toBe(expected);
  });

  it('allows for redeliveries from a repartition topic only under at-least-once', () => {
    expect(verdict({ ...count, ...atLeastOnce }, inputs, [6], 2)).toBe('recounted-at-least-once');
    expect(verdict({ ...count, ...atLeastOnce }, inputs, [7], 2)).toBe('overcounted');
    expect(verdict(count, inputs, [4], 2)).toBe('overcounted');
  });

  it('names the records that were counted twice or never', () => {
    const named = (actual) =>
      compare(sum, inputs, [actual]).mismatches[0]!.inputs.map(({ record }) => record.value);
    expect([named(211), named(100)]).toEqual([[100], [1, 10]]);
  });

  const concat = { compute: { initial: () => '', add: (text, record) => text + record.value } };

  it.each([
    [{}, 'abc', 'exact'],
    [{}, 'acb', 'partitions-interleaved'],
    [{}, 'bac', 'wrong-value'],
    [atLeastOnce, 'ababc', 'recounted-at-least-once'],
    [atLeastOnce, 'abcc', 'overcounted'],
  ])('a custom fold %j that gives %s: %s', (more, actual, expected) => {
    const letters = [
      ...[...'ab'].map((value) => ({ value, redeliveries: 1 })),
      { value: 'c', partition: 1 },
    ];
    expect(verdict({ ...concat, ...more }, letters, [actual])).toBe(expected);
  });

  it('does not decide a fold with too many orders', () => {
    const many = Array.from({ length: 60 }, (_, n) => ({
      value: `${n}`.repeat(50),
      partition: n % 3,
    }));
    expect(verdict(concat, many, ['x'])).toBe('undecided');
  });
});

describe('with windows', () => {
  const tumbling = { ...count, window: { sizeMs: 10, graceMs: 5 } };
  const sessions = { ...count, window: { gapMs: 10, graceMs: 10 } };

  it('counts a record within the grace period, and none after it', () => {
    const of = (time, first) =>
      verdict(tumbling, at(1, time, 2), [span(0, 10, first), span(10, 20, 1)]);
    expect([of(14, 2), of(14, 1), of(15, 1), of(15, 2)]).toEqual([
      'exact',
      'undercounted',
      'exact',
      'overcounted',
    ]);
  });

  it('excuses a record only if another partition can have closed its window first', () => {
    const of = (doneUs, total) =>
      verdict(
        { ...tumbling, ...sum, ...rekeyed },
        [{ doneUs }, { value: 10, doneUs }, { time: 15, partition: 1 }],
        [span(0, 10, total), span(10, 20, 1)],
      );
    expect([of(2, 1), of(1, 1), of(2, 10)]).toEqual([
      'possibly-late',
      'undercounted',
      'undercounted',
    ]);
  });

  it('wants one result of a closed window, and none of an open one', () => {
    const [final, result] = [{ ...tumbling, emit: 'on-close' }, span(0, 10, 1)];
    expect(verdict(final, at(1, 15), [result])).toBe('exact');
    expect(verdict(final, at(1, 14), [result])).toBe('early');
    expect(verdict(final, at(1, 15), [result, result])).toBe('repeated');
    expect(verdict({ ...final, ...rekeyed }, at(1, 15), [])).toBe('missing');
    expect(verdict({ ...final, ...rekeyed }, [{}, { time: 15, key: 'b' }], [])).toBe(
      'window-possibly-open',
    );
  });

  it('merges sessions, and wants the old ones deleted', () => {
    const old = [span(0, 0, 1), span(20, 20, 1)];
    const deleted = old.map((one) => ({ ...one, value: null }));
    expect(verdict(sessions, at(0, 20, 10), [...old, ...deleted, span(0, 20, 3)])).toBe('exact');
    expect(verdict(sessions, at(0, 20, 10), [...old, span(0, 20, 3)])).toBe('unexpected');
    expect(verdict(sessions, at(0, 11), [span(0, 11, 2)])).toBe('missing,unexpected');
    expect(verdict(sessions, at(21, 0), [span(21, 21, 1)])).toBe('exact');
    expect(verdict(sessions, at(20, 0), [span(20, 20, 1)])).toBe('missing');
  });

  it.each([
    { sizeMs: 10, advanceMs: 5, graceMs: 3 },
    { gapMs: 4, graceMs: 3 },
  ])('accepts every interleaving of %j, and no changed result', (window) => {
    let state = 1;
    const below = (limit) => {
      state = (state * 48_271) % 2_147_483_647;
      return state % limit;
    };
    for (let round = 0; round < 300; round++) {
      const inputs = Array.from({ length: 12 }, (_, n) => ({
        time: 20 + n * 3 - below(15),
        value: 2 ** n,
        partition: below(1 + (round % 3)),
      }));
      let [now, results] = [0, [] as ReturnType<typeof span>[]];
      for (const rest = [...inputs]; rest.length > 0;) {
        const { partition } = rest[below(rest.length)]!;
        const { time, value } = rest.splice(
          rest.findIndex((one) => one.partition === partition),
          1,
        )[0]!;
        now = Math.max(now, time);
        if ('gapMs' in window) {
          const near = results.filter(({ start, end }) => time >= start - 4 && time <= end + 4);
          const merged = near.reduce(
            (a, b) => span(Math.min(a.start, b.start), Math.max(a.end, b.end), a.value + b.value),
            span(time, time, value),
          );
          if (merged.end >= now - 7)
            results = [...results.filter((one) => !near.includes(one)), merged];
          continue;
        }
        for (const start of [0, 5].map((back) => time - (time % 5) - back))
          if (start + 13 > now)
            results.push(
              span(
                start,
                start + 10,
                value + (results.findLast((one) => one.start === start)?.value ?? 0),
              ),
            );
      }
      const wrong = () => compare({ ...sum, ...rekeyed, window }, inputs, results).mismatches;
      expect(wrong(), JSON.stringify({ inputs, results })).toEqual([]);
      results.at(-1)!.value -= 0.5;
      expect(wrong()).toHaveLength(1);
    }
  });
});

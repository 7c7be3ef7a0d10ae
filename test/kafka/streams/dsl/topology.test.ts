import { describe, expect, it } from 'vitest';
import {
  JoinWindows,
  type KStream,
  Serdes,
  SessionWindows,
  StreamsBuilder,
  TimeWindows,
} from '../../../../src/kafka/streams/dsl/index.ts';
import { runCase } from './cases.ts';
import { Task, text } from './task.ts';

type Define = (input: KStream<string, number>, builder: StreamsBuilder) => unknown;

function build(define: Define) {
  const builder = new StreamsBuilder();
  define(builder.stream('in'), builder);
  return builder.build();
}

function run(define: Define, ...values: number[]): Task {
  const task = new Task(build(define));
  for (const value of values) {
    task.pipe('in', 'a b', String(value), value);
    task.restart();
  }
  return task;
}

const pair = (l: unknown, r: unknown) => [l, r];
const tens = TimeWindows.ofSizeWithNoGrace(10);
const sessions = SessionWindows.ofInactivityGapWithNoGrace(5);

describe('a topology', () => {
  it('is split after a key change, upstream first, with tables before streams', () => {
    const { subtopologies } = build((s, b) => {
      s.selectKey((_, v) => `${v}`)
        .join(b.table('t'), pair, { name: 'rich' })
        .to('out');
      s.mapValues(String).groupByKey().count();
    });
    const internal = { name: 'rich-left-repartition', isInternal: true };
    expect(subtopologies).toMatchObject([
      { sinks: [internal], stores: ['count-1'], copartitioned: [] },
      {
        sources: [{ topic: { name: 't' } }, { topic: internal }],
        stores: ['rich'],
        copartitioned: [[0, 1]],
      },
    ]);
  });

  it('reads the input of a lookup table first, even if the stream is aggregated too', () => {
    const { subtopologies } = build((s, b) => {
      s.groupByKey().count();
      s.join(b.stream('t').groupByKey().count(), pair);
    });
    expect(subtopologies[0]!.sources.map(({ topic }) => topic.name)).toEqual(['t', 'in']);
  });

  it('needs merged inputs to be co-partitioned only if they are aggregated', () => {
    const groups = (define: Define) => build(define).subtopologies[0]!.copartitioned;
    expect(groups((s, b) => s.merge(b.stream('x')).to('out'))).toEqual([]);
    expect(groups((s, b) => s.merge(b.stream('x')).groupByKey().count())).toEqual([[0, 1]]);
  });

  it.each<[string, Define]>([
    ['read twice', (_, b) => b.table('in')],
    ['The topic of to()', (s) => s.to('a b')],
    ['must be a serde', (s) => s.to('out', { value: Serdes.json as never })],
    ['"store" of count() does not exist', (s) => s.groupByKey().count({ store: 'x' } as never)],
    ['used twice', (s) => [1, 2].map(() => s.groupByKey().count({ name: 'x' }))],
    ['same StreamsBuilder', (s) => s.merge(new StreamsBuilder().stream('x'))],
    ['JoinWindows', (s) => s.join(s as never, pair)],
    ['different key serdes', (s, b) => s.join(b.table('t', { key: Serdes.json<string>() }), pair)],
    ['windowed table', (s) => s.join(s.groupByKey().windowedBy(tens).count() as never, pair)],
    [
      'merger',
      (s) =>
        s
          .groupByKey()
          .windowedBy(sessions)
          .aggregate(
            () => 0,
            () => 1,
          ),
    ],
    ['must not exceed', () => tens.advanceBy(11)],
    ['The grace period', () => TimeWindows.ofSizeAndGrace(1, -1)],
    ['before calling build()', (s, b) => b.build() && s.to('out')],
  ])('is rejected with "%s"', (message, define) => {
    expect(() => build(define)).toThrow(message);
  });
});

describe('records', () => {
  it('are partitioned by the plain key when repartitioned and when windowed', () => {
    const task = run(
      (s) =>
        s
          .groupBy(() => 'k')
          .windowedBy(tens)
          .count()
          .toStream()
          .to('out'),
      3,
    );
    expect(task.sent.map(({ partitionKey }) => text(partitionKey))).toEqual(['k', 'k']);
    expect(task.output).toEqual(['{"key":"k","start":0,"end":10},1,3']);
  });

  it('keep the type of their key through a repartition topic', () => {
    const task = run(
      (s) =>
        s
          .groupBy((_, v) => v)
          .count()
          .mapValues((_, k) => typeof k)
          .toStream()
          .to('out'),
      3,
    );
    expect(task.output).toEqual(['3,"number",3']);
  });

  it('merge sessions, stored with the given serde', () => {
    const task = run(
      (s) =>
        s
          .groupByKey()
          .windowedBy(SessionWindows.ofInactivityGapAndGrace(5, 10))
          .emitStrategy('on-window-close')
          .aggregate(
            () => 0,
            (_, v, a) => a + 1 / v,
            (_, a, b) => a + b,
            { value: Serdes.double },
          )
          .mapValues(String)
          .toStream()
          .to('out'),
      0,
      10,
      5,
      99,
    );
    expect(task.output).toEqual(['{"key":"a b","start":0,"end":10},"Infinity",10']);
  });

  it('are reported when dropped', () => {
    const inputs = ['l,null,1,0', 'l,k,null,0', 'l,k,1,99', 'l,k,1,0'];
    for (const name of ['tumbling-update', 'session-close', 'stream-stream-inner']) {
      expect(runCase(name, inputs).dropped).toEqual(['null-key', 'null-value', 'late']);
    }
  });

  it('wait for a match during the whole grace period', () => {
    const { output } = runCase('stream-stream-left', ['r,x,0,20', 'l,k,1,15', 'r,k,2,16']);
    expect(output).toEqual(['k,1+2,16']);
  });

  it('join at equal times in a window of zero', () => {
    const task = run(
      (s) => s.join(s, pair, JoinWindows.ofTimeDifferenceWithNoGrace(0)).to('out'),
      1,
      2,
    );
    expect(task.output).toEqual(['a b,[1,1],1', 'a b,[2,2],2']);
  });

  it('take their event time from the timestamp option', () => {
    const task = run((_, b) => b.stream('t', { timestamp: Number }).to('out'));
    task.pipe('t', 'k', '7', 1);
    task.pipe('t', 'k', null, 2);
    expect(task.output).toEqual(['k,7,7', 'k,null,2']);
    expect(() => task.pipe('t', 'k', '"soon"')).toThrow('The event time is NaN');
  });

  const cycle: unknown[] = [];
  cycle.push(cycle);
  it.each<[string, unknown]>([
    ['an instance of Set (at $.seen)', { seen: new Set() }],
    ['an instance of Date', new Date(0)],
    ['NaN (at $[0])', [NaN]],
    ['undefined', undefined],
    ['a bigint', 1n],
    ['a cycle', cycle],
  ])('fail if the aggregate holds %s', (message, value) => {
    expect(() =>
      run(
        (s) =>
          s.groupByKey().aggregate(
            () => value,
            () => value,
          ),
        1,
      ),
    ).toThrow(`JSON cannot store ${message}`);
  });

  it.each<[string, Define]>([
    ['must be synchronous', (s) => s.filter((async () => false) as never)],
    ['must return [key, value]', (s) => s.map(() => 'ab' as never)],
    ['must return a finite number', (s) => s.groupByKey().sum(() => '1' as never)],
    ['needs a safe integer', (s) => s.mapValues(() => 0.5).to('out', { value: Serdes.long })],
  ])('fail with "%s"', (message, define) => {
    expect(() => run(define, 1)).toThrow(message);
  });
});

it('writes a long as 8 big-endian bytes', () => {
  expect([...Serdes.long.serialize(258)]).toEqual([0, 0, 0, 0, 0, 0, 1, 2]);
  expect(Serdes.long.deserialize(new Uint8Array(9).fill(255, 1).subarray(1))).toBe(-1);
});

it.each(['', 'plain', 'café', '\ufeff😀', 'x'.repeat(65)])('writes %j as UTF-8', (value) => {
  expect(Serdes.string.serialize(value)).toEqual(new TextEncoder().encode(value));
  expect(Serdes.string.deserialize(Serdes.string.serialize(value))).toBe(value);
});

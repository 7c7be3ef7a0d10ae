import { join } from 'node:path';
import { expect, it } from 'vitest';
import { recordOfLine, recordsOfFile } from '../../src/kafka-services/load/file.ts';
import { encodeRecord } from '../../src/kafka-services/load/load.ts';
import { writePackage } from '../node-runtime/stage.ts';

const text = (bytes) => bytes && Buffer.from(bytes).toString();

function read(content: string | Buffer): string[] {
  return recordsOfFile(join(writePackage({ load: content }), 'load')).map((line) => {
    const { key, value, headers } = encodeRecord(recordOfLine(line, false));
    return [text(key), text(value), ...headers.map((one) => `${one.key}=${text(one.value)}`)].join(
      ' ',
    );
  });
}

const [key, value, trace] = ['9007199254740993', '{"id":1541815603606036481,"é":1.10}', '1e400'];
const quoted = JSON.stringify(value);
const line = `{"key":${key},"value":${value},"headers":{"trace":${trace}}}`;
const listed = `[{"key":"trace","value":"${trace}"}]`;
const twice = (one: string): string => `${one}\n${one}\n`;

it.each([
  ['JSON Lines', twice(line)],
  ['UTF-16 without a mark', Buffer.from(twice(line), 'utf16le')],
  ['big-endian UTF-16', Buffer.from(`\ufeff${twice(line)}`, 'utf16le').swap16()],
  ['an array', `[${line},${line}]`],
  ['an array on several lines', `[\n  ${line},\n  ${line}\n]\n`],
  ['kafka-console-consumer', `${twice(line)}Processed a total of 2 messages\n`],
  [
    'kcat -J',
    twice(
      `{"topic":"t","partition":7,"offset":1,"tstype":"create","ts":1,"broker":1,"headers":["trace","${trace}"],"key":"${key}","payload":${quoted}}`,
    ),
  ],
  [
    'rpk',
    twice(
      `{\n"topic": "t",\n"key": "${key}",\n"value": ${quoted},\n"headers": ${listed},\n"timestamp": 1,\n"partition": 7,\n"offset": 1\n}`,
    ),
  ],
  [
    'Kafka UI',
    twice(
      `{"Value":${quoted},"Offset":1,"Key":"${key}","Partition":7,"Headers":{"trace":"${trace}"},"Timestamp":"x"}`,
    ),
  ],
  [
    'kafkajs',
    twice(
      JSON.stringify({
        ...{ magicByte: 2, attributes: 0, timestamp: '1', offset: '5', isControlRecord: false },
        ...{ key: Buffer.from(key), value: Buffer.from(value), batchContext: {} },
        headers: { trace: Buffer.from(trace) },
      }),
    ),
  ],
  [
    'a client that names the place',
    twice(`${line.slice(0, -1)},"topic":"t","partition":0,"offset":"5","attributes":0}`),
  ],
  [
    'Redpanda Console',
    twice(
      `{"partitionID":7,"offset":1,"key":{"payload":${key}},"value":{"payload":${value},"encoding":"json"},"headers":${listed}}`,
    ),
  ],
])('reads %s, with the digits of each number', (_, content) => {
  expect(read(content)).toEqual(Array(2).fill(`${key} ${value} trace=${trace}`));
});

const nested = (levels: number): string => `${'{"a":'.repeat(levels)}1${'}'.repeat(levels)}`;

it('sends an object with key, value and more whole if it is wrapped', () => {
  const whole = '{"key":"a","value":1,"unit":"kg"}';
  expect(read(`{"value":${whole}}`)).toEqual([` ${whole}`]);
});

it.each([
  '[1,2]',
  '{"value":1,"unit":"kg"}',
  nested(200),
  '{"partition":1,"offset":2,"payload":3,"error":"x"}',
])('sends value %# as it is', (json) => {
  expect(read(json)).toEqual([` ${json}`]);
});

it.each([
  ['a\t{"id":1}', /line 1: .*kafka-console-consumer/],
  ['1\n{"id":1\n2', /line 2: .*one JSON value/s],
  ['{"id":1}\n{"id":\n\n{"id":3}\n{"id":4}', /^line 2: invalid JSON: the line is incomplete/],
  ['[\n{"id":1},\n\n{"id":2,,},\n{"id":3}\n]', /^line 4: invalid JSON/],
  ['[\n{"id":1},\n{"id":2}\n{"id":3}\n]', /^line 3: invalid JSON: comma expected/],
  ['[\n{"id":1},\n{"id":2},\n]', /^line 3: invalid JSON: value expected/],
  ['[{"id":1},\n{"id":2}\n,{id:3}]', /^line 3: invalid JSON: invalid symbol/],
  ['{\n"a":1\n}\n{\n"a":"b\n}', /^line 5: invalid JSON: unexpected end of string/],
  ['[\n{"value":1},\n{"value":1,"partition":-1}\n]', /^line 3: partition must be/],
  [Buffer.from('[\n{"a":1},\n{"a":"é"}]', 'latin1'), /line 3 is not valid UTF-8/],
  [`1\n${nested(201)}`, /^line 2: it is nested deeper than the limit of 200 levels$/],
  [`1\n${'['.repeat(100_000)}`, /^line 2: it is nested deeper/],
  [
    '1\n{"key":"a","value":1,"timestamp":5}',
    /^line 2: it looks like a record, but has "timestamp"/,
  ],
  ['{"Key":"a","Value":1}', /but has "Key", "Value"/],
  ['{"key":"a","value":1,"partition":0,"offset":1,"error":"x"}', /but has "offset", "error"/],
  ['{"value":1,"headers":["a","1","a","2"]}', /two headers have the same name/],
  [Buffer.from('1\n"é"', 'latin1'), /line 2 is not valid UTF-8/],
])('names the line of wrong input %#', (content, message) => {
  expect(() => read(content)).toThrow(message);
});

it('reads a deeply nested value', () => {
  const deep = `{"a":${'['.repeat(10_000)}1${']'.repeat(10_000)}}`;
  expect(recordOfLine(deep, false)).toEqual({ value: deep });
});

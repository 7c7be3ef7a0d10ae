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
    'Redpanda Console',
    twice(
      `{"partitionID":7,"offset":1,"key":{"payload":${key}},"value":{"payload":${value},"encoding":"json"},"headers":${listed}}`,
    ),
  ],
])('reads %s, with the digits of each number', (_, content) => {
  expect(read(content)).toEqual(Array(2).fill(`${key} ${value} trace=${trace}`));
});

it.each(['[1,2]', '{"partition":1,"offset":2,"payload":3,"error":"x"}'])(
  'sends %s as a value',
  (json) => {
    expect(read(json)).toEqual([` ${json}`]);
  },
);

it.each([
  ['a\t{"id":1}', /line 1: .*kafka-console-consumer/],
  ['1\n{"id":1\n2', /line 2: .*one JSON value/s],
  ['{"value":1,"headers":["a","1","a","2"]}', /two headers have the same name/],
  [Buffer.from('1\n"é"', 'latin1'), /line 2 is not valid UTF-8/],
])('names what is wrong with %s', (content, message) => {
  expect(() => read(content)).toThrow(message);
});

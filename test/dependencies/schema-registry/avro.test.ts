/** Which schemas are valid and compatible was compared with Apache Avro 1.12.0 for Java. */
import { expect, it } from 'vitest';
import { Digits } from '../../../src/services/load/exact-json.ts';
import { bodyOf, open, record } from './kit.ts';

const withDefault = (type, json: string): string =>
  JSON.stringify(record({ name: 'a', type, default: '?' })).replace('"?"', json);
const optional = ['null', 'string'];
const inner = { type: 'record', name: 'Inner', fields: [{ name: 'b', type: optional }] };
const decimal = { type: 'fixed', name: 'Money', size: 1, logicalType: 'decimal', precision: 2 };

it.each([
  [['string', 'null'], 'null'],
  [optional, '"x"'],
  [['int', 'long'], '5000000000', '{"long":5000000000}'],
  ['long', '9223372036854775807'],
  [{ type: 'long', logicalType: 'timestamp-nanos' }, '-9223372036854775808'],
  [{ type: 'array', items: optional }, '[null,"x"]'],
  [{ type: 'map', values: ['null', 'long'] }, '{"k":4611686018427387905}'],
  [['null', inner], '{"b":"x"}'],
  [['null', { type: 'Order' }], 'null'],
  ['double', '"1.5"', '1.5'],
  [decimal, '"\\u00ff"', '{"type":"Buffer","data":[255]}'],
  [{ type: 'enum', name: 'Member', symbols: ['valueOf', 'toString'] }, '"toString"'],
])('a new field of type %j has the default %s', async (type, json, decoded = json) => {
  const schemas = [record(), withDefault(type, json)].map((schema) => ({ subject: 's', schema }));
  const { codec } = await open({ schemas });
  expect(codec.decode(codec.encode({ subject: 's' }, {}))).toBe(`{"a":${decoded}}`);
});

it.each([
  ['string', 'null'],
  [optional, '1'],
  ['int', '2147483648'],
  ['long', '9223372036854775808'],
  ['long', '1.5'],
  [inner, '{}'],
  [{ type: 'array', items: 'int' }, '["x"]'],
])('a field of type %j cannot have the default %s', async (type, json) => {
  const { ask } = await open();
  expect(ask('POST /subjects/s/versions', bodyOf(withDefault(type, json)))).toMatchObject({
    error_code: 42201,
    message: expect.stringContaining('the default of a must be'),
  });
});

it('treats the names of members of Object as other names', async () => {
  const schemas = [record(), record({ name: 'constructor', type: 'string', default: 'c' })];
  const { codec } = await open({ schemas: schemas.map((schema) => ({ subject: 's', schema })) });
  expect(codec.decode(codec.encode({ subject: 's' }, {}))).toBe('{"constructor":"c"}');
});

it.each([
  ['AVRO', record({ name: 'id', type: ['null', 'long'] })],
  ['JSON', { type: 'object' }],
  ['PROTOBUF', 'syntax = "proto3"; message A { int64 id = 1; }'],
])('%s encodes the digits of a load file', async (type, schema) => {
  const { codec } = await open({ schemas: [{ subject: 's', type, schema }] });
  const bytes = codec.encode({ subject: 's' }, { id: new Digits('1541815603606036481') });
  expect(codec.decode(bytes)).toMatch(/^\{"id":"?1541815603606036481"?\}$/);
});

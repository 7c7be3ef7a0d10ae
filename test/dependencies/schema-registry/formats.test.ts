import { expect, it } from 'vitest';
import { bodyOf, idField, open, protos, record } from './kit.ts';

const suit = (symbols, more = {}) => ({ type: 'enum', name: 'Suit', symbols, ...more });
const text = { type: 'string' };
const object = (properties, more = {}) => ({ type: 'object', properties, ...more });
const closed = (properties, required = []) =>
  object(properties, { additionalProperties: false, required });
const tree = (type) => object({ n: { type }, next: { $ref: '#' } });
const proto = (body, syntax = 3) => `syntax = "proto${syntax}"; message A { ${body} }`;

it.each([
  ['AVRO', record(), record(idField), 'FORWARD'],
  ['AVRO', record(), record({ ...idField, default: '' }), 'BACKWARD FORWARD FULL'],
  ['AVRO', record(idField), record({ ...idField, name: 'key', aliases: ['id'] }), 'BACKWARD'],
  ['AVRO', record(), { ...record(), name: 'other.Order' }, 'BACKWARD FORWARD FULL'],
  ['AVRO', record(), { ...record(), name: 'shop.Other' }, ''],
  ['AVRO', '"int"', '"long"', 'BACKWARD'],
  ['AVRO', '"int"', ['null', 'int'], 'BACKWARD'],
  ['AVRO', ['null', 'int'], ['null', 'int', 'string'], 'BACKWARD'],
  ['AVRO', ['null', 'int'], ['null', 'string'], ''],
  ['AVRO', ['int', 'long'], ['int', 'long', 'null'], 'BACKWARD'],
  ['AVRO', suit(['A']), suit(['A', 'B']), 'BACKWARD'],
  ['AVRO', suit(['A'], { default: 'A' }), suit(['A', 'B']), 'BACKWARD FORWARD FULL'],
  ['JSON', object({}), object({ a: text }), 'FORWARD'],
  ['JSON', closed({}), closed({ a: text }), 'BACKWARD'],
  ['JSON', closed({}), closed({ a: text }, ['a']), ''],
  ['JSON', closed({}), closed({ a: { ...text, default: '' } }, ['a']), 'BACKWARD'],
  ['JSON', text, { ...text, maxLength: 3 }, 'FORWARD'],
  ['JSON', text, { type: ['string', 'null'] }, 'BACKWARD'],
  ['JSON', { enum: [1] }, { enum: [1, 2] }, 'BACKWARD'],
  ['JSON', tree('integer'), tree('number'), 'BACKWARD'],
  ['PROTOBUF', proto('int32 a = 1;'), proto('int64 b = 1; bool c = 2;'), 'BACKWARD FORWARD FULL'],
  ['PROTOBUF', proto('int32 a = 1;'), proto('string a = 1;'), ''],
  ['PROTOBUF', proto(''), proto('message B {}'), 'BACKWARD'],
  ['PROTOBUF', proto('', 2), proto('required int32 a = 1;', 2), ''],
  ['PROTOBUF', proto('optional int32 a = 1;'), proto('repeated int32 a = 1;'), ''],
  [
    'PROTOBUF',
    proto('oneof o { bool a = 1; }'),
    proto('oneof o { bool a = 1; bool b = 2; }'),
    'BACKWARD',
  ],
  [
    'PROTOBUF',
    proto('bool a = 1; bool b = 2;'),
    proto('oneof o { bool a = 1; bool b = 2; }'),
    'FORWARD',
  ],
])('%s: %j to %j is allowed by [%s]', async (type, schema, next, expected) => {
  const { ask } = await open({ schemas: [{ subject: 's', type, schema }] });
  const allowing = ['BACKWARD', 'FORWARD', 'FULL'].filter((compatibility) => {
    ask('PUT /config', { compatibility });
    const response = ask('POST /compatibility/subjects/s/versions/latest', bodyOf(next, type));
    expect(response).toHaveProperty('is_compatible');
    return response.is_compatible;
  });
  expect(allowing.join(' ')).toBe(expected);
});

it('refuses a JSON Schema comparison only where an undecided part changed', async () => {
  const a = { allOf: [text] };
  const { ask } = await open({ schemas: [{ subject: 's', type: 'JSON', schema: closed({ a }) }] });
  const register = (properties) =>
    ask('POST /subjects/s/versions', bodyOf(closed(properties), 'JSON'));
  expect(register({ a: text }).message).toMatch(/ERR_ORDEAL_REFUSED.*allOf/);
  expect(register({ a, b: text })).toEqual({ id: 2 });
});

const schemas = [
  ...protos,
  { subject: 'avro', schema: record(idField) },
  { subject: 'json', type: 'JSON', schema: text },
];

it.each([
  [{ subject: 'money.proto' }, { cents: '9007199254740993' }, '0000000001 00 088180808080808010'],
  [{ subject: 'order', message: 'shop.Refund' }, { orderId: 'a' }, '0000000002 0202 0a0161'],
  [{ subject: 'order', message: 'shop.Order.Line' }, { sizes: [3] }, '0000000002 040000 0a0103'],
  [{ subject: 'avro', version: 1 }, { id: 'a' }, '0000000003 0261'],
  [{ subject: 'json' }, 'a', '0000000004 226122'],
])('encodes and decodes with %j', async (choice, value, hex) => {
  const { codec } = await open({ schemas });
  const bytes = codec.encode(choice, value);
  expect(Buffer.from(bytes).toString('hex')).toBe(hex.replaceAll(' ', ''));
  expect(JSON.parse(codec.decode(bytes))).toEqual(value);
});

it.each(['', '01000000030261', '00000000090261', '000000000308', '00000000047b', '000000000200ff'])(
  'does not decode %j',
  async (hex) => {
    expect((await open({ schemas })).codec.decode(Buffer.from(hex, 'hex'))).toBeNull();
  },
);

it('decodes nested Avro maps, arrays and unions', async () => {
  const type = { type: 'map', values: ['null', { type: 'array', items: 'shop.Order' }] };
  const schema = record({ name: 'parts', type }, idField);
  const { codec } = await open({ schemas: [{ subject: 's', schema }] });
  const value = { parts: { é: [{ parts: {}, id: 'b' }], none: null }, id: 'a' };
  expect(JSON.parse(codec.decode(codec.encode({ subject: 's' }, value)))).toEqual(value);
});

it('does not decode an Avro array that claims more items than it has bytes', async () => {
  const { codec } = await open({
    schemas: [{ subject: 's', schema: { type: 'array', items: 'int' } }],
  });
  expect(codec.decode(Buffer.from('0000000001020200', 'hex'))).toBe('[1]');
  expect(codec.decode(Buffer.from('0000000001feffffff0f', 'hex'))).toBeNull();
});

it.each([
  [{ subject: 'avro' }, { id: 1 }, 'id must be "string", not 1'],
  [{ subject: 'avro', version: 2 }, {}, 'version 2 of avro is not registered'],
  [{ subject: 'avro', message: 'A' }, {}, 'remove message'],
  [{ subject: 'order', message: 'A' }, {}, 'one of [shop.Order, shop.Order.Line, shop.Refund]'],
  [{ subject: 'order' }, { orderID: 'a' }, 'Order.orderID is not a field: use orderId'],
  [{ subject: 'order' }, { total: { cents: 1.5 } }, 'Order.total.cents must be int64'],
  [{ subject: 'order' }, { status: 'LOST' }, 'Order.status must be Status'],
])('%j rejects %j', async (choice, value, message) => {
  const { codec } = await open({ schemas });
  expect(() => codec.encode(choice, value)).toThrow(message);
});

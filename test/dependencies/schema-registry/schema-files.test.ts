import { describe, expect, it } from 'vitest';
import { codecOfFile } from '../../../src/dependencies/registry.ts';
import { decoded } from '../../../src/init/samples/schema-files.ts';
import { Digits } from '../../../src/services/load/exact-json.ts';
import { writePackage } from '../../node-runtime/stage.ts';
import { record } from './kit.ts';

const hexOf = (bytes) => Buffer.from(bytes).toString('hex');
const bytesOf = (hex) => Buffer.from(hex.replaceAll(' ', ''), 'hex');
const open = (name, text, message?) =>
  codecOfFile(`${writePackage({ [name]: text })}/${name}`, message);

describe('Protobuf', () => {
  const imports = ['any', 'duration', 'field_mask', 'struct', 'timestamp', 'wrappers']
    .map((name) => `import "google/protobuf/${name}.proto";`)
    .join('');
  const withFields = (fields, head = 'syntax = "proto3";') =>
    open('a.proto', `${head} ${imports} message B { int32 n = 1; } message A { ${fields} }`, 'A');
  const withType = (type) => withFields(`${type.replace('.', 'google.protobuf.')} a = 1;`);

  it.each([
    ['.Timestamp', '1970-01-01T01:00:05.000000001+01:00', '0a04 0805 1001'],
    ['.Timestamp', { seconds: 5, nanos: 1 }, '0a04 0805 1001'],
    ['.Timestamp', new Date(5000), '0a02 0805'],
    ['.Duration', '5.000000001s', '0a04 0805 1001'],
    ['.FieldMask', 'aB', '0a05 0a03615f62'],
    ['.Int64Value', 5n, '0a02 0805'],
    ['.Int64Value', { value: 5 }, '0a02 0805'],
    ['.Int64Value', 0, '0a00'],
    ['.StringValue', '0', '0a03 0a0130'],
    ['.Struct', { k: true }, '0a09 0a07 0a016b 12022001'],
    ['.Struct', { fields: { k: { boolValue: true } } }, '0a09 0a07 0a016b 12022001'],
    ['.Struct', { fields: true }, '0a0e 0a0c 0a066669656c6473 12022001'],
    ['.Struct', { fields: { k: { stringValue: undefined } } }, '0a07 0a05 0a016b 1200'],
    ['.Struct', { fields: { k: {} } }, '0a07 0a05 0a016b 1200'],
    ['.ListValue', { values: [{}] }, '0a02 0a00'],
    ['.Value', { stringValue: null }, '0a00'],
    ['.Value', [null], '0a06 3204 0a020800'],
    ['.Value', {}, '0a02 2a00'],
    ['.Value', null, '0a02 0800'],
    ['.Any', { '@type': 't/B', n: 1 }, '0a09 0a03742f42 12020801'],
    ['.Any', { type_url: 't/B', value: 'CAE=' }, '0a09 0a03742f42 12020801'],
    ['int64', 9007199254740993n, '08 8180808080808010'],
    ['int64', new Digits('9007199254740993'), '08 8180808080808010'],
    ['int32', '1e2', '0864'],
    ['int32', 0, '0800'],
    ['float', '-Infinity', '0d 000080ff'],
    ['bytes', '-_8', '0a02 fbff'],
    ['bytes', 'aGk=\n', '0a02 6869'],
    ['repeated string', false, ''],
    ['map<int32, int32>', false, ''],
    ['bytes', Uint8Array.of(1), '0a01 01'],
    ['map<bool, int32>', { false: 1 }, '0a04 0800 1001'],
    ['map<int32, int32>', new Map([[2, 1]]), '0a04 0802 1001'],
  ])('encodes a field of type %s (%#)', async (type, a, hex) => {
    expect(hexOf((await withType(type)).encode({ a }))).toBe(hexOf(bytesOf(hex)));
  });

  it.each(['local', 'export'])(
    'accepts a message named %s as the type of a field',
    async (name) => {
      const codec = await withFields(`message ${name} { int32 n = 1; } /**/ ${name} a = 1;`);
      expect(codec.decode(codec.encode({ a: { n: 2 } }))).toBe('{"a":{"n":2}}');
    },
  );

  it.each(['order_id', 'orderId', 'ID'])('accepts the field name %s', async (name) => {
    const codec = await withFields('string order_id = 1 [json_name = "ID"];');
    expect(codec.decode(codec.encode({ [name]: 'a' }))).toBe('{"orderId":"a"}');
  });

  it.each([
    ['map<int64, int32>', { '-5': 1, 12345678: 2 }, { '-5': 1, 12345678: 2 }],
    ['.Timestamp', '1970-01-01T00:00:05Z', { seconds: '5', nanos: 0 }],
  ])('decodes a field of type %s', async (type, a, expected) => {
    const codec = await withType(type);
    expect(JSON.parse(codec.decode(codec.encode({ a })))).toEqual({ a: expected });
  });

  const cycle = { a: {} };
  cycle.a = cycle;
  it.each([
    ['.Timestamp', 'today', 'A.a must be a time such as "2026-01-01T00:00:00Z", not "today"'],
    ['.Any', { '@type': 't/C' }, 'A.a.@type must be a message of the file or of its imports'],
    ['repeated B', [{}, { m: 1 }], 'A.a.1.m is not a field: use n'],
    ['repeated int32', [null], 'A.a.0 must be int32, not null'],
    ['map<int32, int32>', { x: 1 }, 'a key of A.a must be int32, not "x"'],
    ['bytes', 'hello world', 'A.a must be bytes or base64'],
    ['uint64', -1n, 'A.a must be uint64, not -1'],
    ['A', cycle, 'is nested more than 100 deep'],
  ])('names the field of type %s that does not fit', async (type, a, message) => {
    const codec = await withType(type);
    expect(() => codec.encode({ a })).toThrow(message);
  });

  it('names the member of a oneof that a later one replaces, and rejects two names', async () => {
    const codec = await withFields('oneof pay { int32 by_card = 1; int32 cash = 2; }');
    const dropped = [];
    const encode = (value) => hexOf(codec.encode(value, (field) => dropped.push(field)));
    expect([encode({ byCard: null, cash: 0 }), dropped]).toEqual(['1000', []]);
    expect([encode({ cash: 2, byCard: 1 }), dropped]).toEqual(['08011002', ['A.byCard']]);
    expect(() => codec.encode({ byCard: 1, by_card: 2 })).toThrow('A.by_card and byCard both set');
  });

  it.each([
    ['edition = "2023";', 'int32 a = 1 [features.field_presence = IMPLICIT];', { a: 0 }, ''],
    ['edition = "2024";', 'B a = 1 [features.message_encoding = DELIMITED];', { a: {} }, '0b0c'],
    [
      'syntax = "proto3"; import "google/type/datetime.proto";',
      'google.type.DateTime a = 1;',
      { a: { utc_offset: '5s' } },
      '0a0442020805',
    ],
    [
      `syntax = "proto3"; import "google/protobuf/descriptor.proto"; import "absent/rules.proto";
       extend google.protobuf.FieldOptions { bool personal = 50001; }`,
      'int32 a = 1 [(personal) = true, (rules).int32 = { gt: 0 }];',
      { a: 1 },
      '0801',
    ],
  ])('reads a file that begins with %s', async (head, fields, value, hex) => {
    expect(hexOf((await withFields(fields, head)).encode(value))).toBe(hex);
  });

  it('names the import that may have a missing type', async () => {
    await expect(
      withFields(
        'confluent.type.Decimal a = 1;',
        'syntax = "proto3"; import "confluent/type/decimal.proto";',
      ),
    ).rejects.toThrow('confluent/type/decimal.proto was not found: put it in the folder');
  });

  it('decodes a number that a proto2 enum lacks', async () => {
    const codec = await open('a.proto', 'enum E { X = 1; } message A { optional E a = 1; }');
    expect(codec.decode(bytesOf('0805'))).toBe('{"a":5}');
  });

  it.each([
    ['no header', '0a020805'],
    ["Confluent's header", '00 00000007 0202 0a020805'],
    ['a header without a path', '00 00000007 0a020805'],
  ])('decodes a record with %s', async (_, hex) => {
    expect((await withType('B')).decode(bytesOf(hex))).toBe('{"a":{"n":5}}');
  });

  it.each([
    ['00 00000007 00 0a020805', 'the header names B, not A'],
    ['0a03 0a0161', 'B.n is not int32'],
  ])('does not decode %s, because %s', async (hex, message) => {
    const codec = await withType('B');
    expect(() => codec.decode(bytesOf(hex))).toThrow(message);
  });
});

describe('Avro', () => {
  const withFields = (...fields) => open('a.avsc', JSON.stringify(record(...fields)));
  const optional = (name, type) => ({ name, type: ['null', type], default: null });
  const named = (name, ...fields) => ({ type: 'record', name, fields });
  const address = named('Address', optional('city', 'string'));
  const mapOf = (values) => ({ type: 'map', values });
  const decimal = { type: 'bytes', logicalType: 'decimal', precision: 4, scale: 2 };

  it.each([
    ['string', { string: 'x' }, '02 0278'],
    ['string', 'x', '02 0278'],
    ['long', { long: new Digits('9007199254740993') }, '02 8280808080808020'],
    ['float', { float: '-Infinity' }, '02 000080ff'],
    [address, { 'shop.Address': { city: { string: 'x' } } }, '02 02 0278'],
    [address, { Address: { city: 'x' } }, '02 02 0278'],
    [address, { city: 'x' }, '02 02 0278'],
    [named('Tag', optional('Tag', 'int')), { Tag: 1 }, '02 02 02'],
    [mapOf('int'), { map: { k: 1 } }, '02 02 026b 02 00'],
    [mapOf('int'), { map: 1 }, '02 02 066d6170 02 00'],
    [mapOf('int'), new Map([['k', 1]]), '02 02 026b 02 00'],
    [mapOf(address), { map: { k: {} } }, '02 02 026b 00 00'],
    [mapOf(address), { map: { city: null } }, '02 02 066d6170 00 00'],
    [decimal, { bytes: '\u0004\u00d2' }, '02 0404d2'],
    [decimal, '\u0004\u00d2', '02 0404d2'],
    [decimal, { type: 'Buffer', data: [4, 210] }, '02 0404d2'],
    [{ type: 'fixed', name: 'One', size: 1 }, { 'shop.One': '\u00ff' }, '02 ff'],
  ])('encodes an optional %j (%#)', async (type, a, hex) => {
    const dropped = [];
    const bytes = (await withFields(optional('a', type))).encode({ a }, (one) => dropped.push(one));
    expect([hexOf(bytes), dropped]).toEqual([hexOf(bytesOf(hex)), []]);
  });

  it.each([
    [address, { 'shop.Address': { city: 5 } }, 'a.city must be ["null","string"], not 5'],
    ['bytes', '€', 'a must be "bytes", not "€"'],
    [
      named('Id', { name: 'id', type: 'int' }),
      { di: 1 },
      'a.id is required, and di is not a field',
    ],
  ])('names the optional %j that does not fit', async (type, a, message) => {
    const codec = await withFields(optional('a', type));
    expect(() => codec.encode({ a })).toThrow(message);
  });

  it('reports each field that the schema lacks, at any depth', async () => {
    const codec = await withFields(optional('to', { type: 'array', items: address }));
    const dropped = [];
    codec.encode({ nte: 1, to: { array: [{ cty: 'x' }] } }, (one) => dropped.push(one));
    expect(dropped).toEqual(['shop.Order.nte', 'shop.Address.cty']);
  });

  it.each([
    ['no header', '0278', false],
    ["Confluent's header", '00 00000007 0278', true],
    ['a single-object header', 'c301 0102030405060708 0278', true],
  ])('decodes a record with %s', async (_, hex, hasHeader) => {
    const codec = await withFields({ name: 'id', type: 'string' });
    expect(codec.decode(bytesOf(hex))).toBe('{"id":"x"}');
    expect(codec.hasHeader(bytesOf(hex))).toBe(hasHeader);
  });

  it('does not take data for a header, if the data fits as it is', async () => {
    const codec = await withFields(...[...'abcde'].map((name) => ({ name, type: 'int' })));
    expect(codec.decode(bytesOf('00 00000002'))).toBe('{"a":0,"b":0,"c":0,"d":0,"e":1}');
  });

  it('rejects a sample for init that has a header, which the load would not send', async () => {
    const codec = await withFields({ name: 'id', type: 'string' });
    expect(() => decoded({ value: '\0\0\0\0\x07\x02x' }, codec)).toThrow('begins with a header');
  });
});

/** The URLs have the form in which @confluentinc/schemaregistry 1.10 sends them. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { bodyOf, idField, money, open, protos, record } from './kit.ts';

const v1 = record(idField);
const v2 = record(idField, { name: 'note', type: 'string', default: 'a "b" c' });
const schemas = [v1, v2].map((schema) => ({ subject: 's', schema }));

it('gives a schema one id in every subject and spelling', async () => {
  const { ask } = await open({ schemas });
  const fields = [{ type: { type: 'string' }, name: 'id' }];
  const respelled = bodyOf({ fields, name: 'Order', namespace: 'shop', type: 'record' });
  expect(ask('POST /subjects/s/versions?normalize=false', respelled)).toEqual({ id: 1 });
  expect(ask('POST /subjects/a%2Fb/versions', bodyOf(v2))).toEqual({ id: 2 });
  expect(ask('POST /subjects/s/versions', bodyOf({ ...v2, doc: 'new' }))).toEqual({ id: 3 });
  expect(ask('GET /subjects')).toEqual(['a/b', 's']);
  expect(ask('GET /subjects/s/versions')).toEqual([1, 2, 3]);
  expect(ask('GET /schemas/ids/2?subject=s')).toEqual(bodyOf(v2));
  expect(ask('GET /schemas/ids/2/subjects')).toEqual(['a/b', 's']);
  expect(ask('POST /subjects/s?normalize=false&deleted=false', respelled)).toEqual({
    subject: 's',
    version: 1,
    id: 1,
    ...bodyOf(v1),
  });
});

it('ignores the order of JSON keys only with normalize', async () => {
  const { ask } = await open();
  const both = [
    { type: 'string', title: 't' },
    { title: 't', type: 'string' },
  ];
  const ids = (normalize) =>
    both.map(
      (one) => ask(`POST /subjects/j/versions?normalize=${normalize}`, bodyOf(one, 'JSON')).id,
    );
  expect([ids(true), ids(false)]).toEqual([
    [1, 1],
    [2, 1],
  ]);
});

it('deletes softly, then permanently', async () => {
  const { ask } = await open({ schemas });
  expect(ask('DELETE /subjects/s/versions/2?permanent=false')).toBe(2);
  expect(ask('DELETE /subjects/s/versions/2').error_code).toBe(40406);
  expect(ask('GET /subjects/s/versions/latest').version).toBe(1);
  expect(ask('GET /subjects/s/versions/2?deleted=true').id).toBe(2);
  expect(ask('POST /subjects/s/versions', bodyOf(v2))).toEqual({ id: 2 });
  expect(ask('DELETE /subjects/s?permanent=false')).toEqual([1, 3]);
  expect(ask('DELETE /subjects/s').error_code).toBe(40404);
  expect([ask('GET /subjects'), ask('GET /subjects?deleted=true')]).toEqual([[], ['s']]);
  expect(ask('GET /schemas/ids/1/schema')).toEqual(v1);
  expect(ask('DELETE /subjects/s?permanent=true')).toEqual([1, 3]);
  expect(ask('GET /schemas/ids/1').error_code).toBe(40403);
  expect(ask('POST /subjects/s/versions', bodyOf(v1))).toEqual({ id: 3 });
});

it("prefers a subject's level to the global one", async () => {
  const { ask } = await open({ schemas });
  const withoutDefault = bodyOf(record(idField, { name: 'note', type: 'string' }));
  const fits = () => ask('POST /compatibility/subjects/s/versions', withoutDefault).is_compatible;
  expect(fits()).toBe(true);
  ask('PUT /config', { compatibility: 'BACKWARD_TRANSITIVE' });
  expect(fits()).toBe(false);
  expect(ask('PUT /config/s', { compatibility: 'NONE' })).toEqual({ compatibility: 'NONE' });
  expect(fits()).toBe(true);
  expect(ask('DELETE /config/s')).toEqual({ compatibilityLevel: 'NONE' });
  expect(ask('GET /config/s?defaultToGlobal=true').compatibilityLevel).toBe('BACKWARD_TRANSITIVE');
});

it('treats the text and the descriptor of a Protobuf file as one schema', async () => {
  const { ask } = await open({ schemas: protos });
  // What `buf build` makes of order.proto.
  const compiled = readFileSync(new URL('order.base64', import.meta.url), 'utf8').trim();
  const { schema: converted } = ask('GET /schemas/ids/2?subject=order&format=serialized');
  expect(converted).toMatch(/^[\w+/=]+$/);
  for (const schema of [compiled, converted])
    expect(ask('POST /subjects/order', bodyOf(schema, 'PROTOBUF', [money]))).toMatchObject({
      id: 2,
      schemaType: 'PROTOBUF',
      references: [money],
    });
  expect(ask('GET /subjects/money.proto/versions/1/referencedby')).toEqual([2]);
});

const register = 'POST /subjects/s/versions';
const withDecimal =
  'import "confluent/type/decimal.proto"; message A { optional confluent.type.Decimal d = 1; }';

it.each([
  ['GET /subjects/none/versions/latest', 404, 40401],
  ['GET /subjects/s/versions/9', 404, 40402],
  ['POST /subjects/s', 404, 40403, bodyOf('"int"')],
  ['DELETE /subjects/s?permanent=true', 404, 40405],
  ['DELETE /subjects/s/versions/1?permanent=true', 404, 40407],
  ['GET /config/s', 404, 40408],
  ['GET /associations/resources/-/orders?resourceType=topic', 404, 404],
  ['PUT /subjects', 405, 405],
  ['GET /subjects/%zz/versions', 400, 400],
  [register, 400, 400],
  [register, 409, 409, bodyOf('"int"')],
  [register, 409, 409, bodyOf({}, 'JSON')],
  [register, 422, 42201, bodyOf('{')],
  [register, 422, 42201, bodyOf('['.repeat(100_000) + ']'.repeat(100_000))],
  [register, 422, 42201, bodyOf({ $ref: '#' }, 'JSON')],
  [register, 422, 42201, bodyOf({ type: 'text' }, 'JSON')],
  [register, 422, 42201, bodyOf('message A { optional B b = 1; }', 'PROTOBUF')],
  [register, 422, 42201, bodyOf(v1, 'AVRO', [{ ...money, version: 2 }])],
  ['GET /subjects/s/versions/0', 422, 42202],
  ['PUT /config', 422, 42203, { compatibility: 'SIDEWAYS' }],
  ['DELETE /subjects/money.proto', 422, 42206],
  [register, 501, 501, { ...bodyOf(v1), ruleSet: {} }],
  [register, 501, 501, bodyOf(withDecimal, 'PROTOBUF')],
  [register, 501, 501, bodyOf('edition = "2023";', 'PROTOBUF')],
  [register, 501, 501, bodyOf('message A { optional group G = 1 {} }', 'PROTOBUF')],
  ['PUT /config', 501, 501, { normalize: true }],
  ['GET /subjects?limit=1', 501, 501],
  ['GET /subjects/:.eu:s/versions', 501, 501],
  ['GET /subjects/s/metadata?deleted=true', 501, 501],
])('%s fails with %i and %i (%#)', async (line, status, code, body = undefined) => {
  const response = (await open({ schemas: [...schemas, ...protos] })).send(line, body);
  expect([response.status, JSON.parse(response.body).error_code]).toEqual([status, code]);
});

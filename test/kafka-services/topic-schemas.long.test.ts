import { symlinkSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { explain, trial } from '../../src/index.ts';
import { schemaRegistry } from '../../src/schema-registry.ts';
import { client, consumer } from '../init/trials/project.ts';
import { writePackage } from '../node-runtime/stage.ts';
import { base, billing, paid } from './kit.ts';

const payment = { type: 'record', name: 'a-payment', fields: [{ name: 'id', type: 'string' }] };
const folder = writePackage({
  'shop/money.proto': 'syntax = "proto3"; package shop; message Money { int32 cents = 1; }',
  'shop/order.proto': `syntax = "proto3"; package shop; import "shop/money.proto";
    message Other {} message Order { string id = 1; Money price = 2; }`,
  'payment.avsc': JSON.stringify(payment),
  // It knows both encodings of a short string, so that it shares no code with Ordeal.
  'main.mjs':
    client +
    consumer(
      `const id = message.value.subarray(2, 2 + message.value[1]);
      if (String(id) !== process.env.DROPS) await send('payments', Buffer.from([2 * id.length, ...id]));`,
      'orders',
    ),
});
symlinkSync(resolve(import.meta.dirname, '../../node_modules'), `${folder}/node_modules`);
const orders = { topic: 'orders', file: `${folder}/shop/order.proto`, message: 'shop.Order' };
const payments = { topic: 'payments', file: `${folder}/payment.avsc` };

const run = (schemas, env = {}, price = { cents: 500 }) =>
  trial({
    ...base,
    schemas,
    addresses: { cluster: ['localhost:9092'] },
    machines: { billing: { entry: `${folder}/main.mjs`, env, catchUpWithinMs: 5_000 } },
    load: [{ topic: 'orders', count: 5, record: (n) => ({ value: { id: `o${n}`, price } }) }],
    expect: paid(),
  });

it('encodes a load and decodes outputs with schema files', async () => {
  expect((await run([orders, payments])).result.verdict).toBe('pass');
  expect(explain(await run([orders, payments], { DROPS: 'o2' }))).toContain(
    'o2 never reached payments',
  );
  expect((await run([orders, payments], {}, { euros: 5 })).result.reason).toContain(
    'Order.price.euros is not a field',
  );
});

const foundIn = ({ violations }) => violations.map((one) => `${one.property} ${one.about.cause}`);

it.each([
  ['a valid value', [payments], Uint8Array.of(2, 97), []],
  ['an invalid value', [payments], Uint8Array.of(126), ['flow-content undecodable']],
  ['a malformed input', [payments, { ...payments, topic: 'orders' }], Uint8Array.of(126), []],
])('checks the schema of the output if a service forwards %s', async (_, schemas, value, found) => {
  const { result } = await trial({
    ...base,
    schemas,
    machines: { billing: { program: billing() } },
    load: [{ topic: 'orders', count: 5, record: (n) => ({ key: `o${n}`, value }) }],
    expect: paid({ id: ({ key }) => key }),
  });
  expect(foundIn(result)).toEqual(found);
  expect(result.verdict).toBe(found.length === 0 ? 'pass' : 'fail');
});

it.each([
  ['fits', [0, 0, 0, 0, 1, 2, 97], []],
  ['does not fit', [0, 0, 0, 0, 1, 126], ['flow-content undecodable']],
  ['names no registered schema', [0, 0, 0, 0, 2, 126], []],
])('checks an output with a header that %s', async (_, bytes, found) => {
  const source = consumer(
    `await send('payments', Buffer.from([${bytes}]), message.key);`,
    'orders',
  );
  const entry = `${folder}/writes-${bytes.join('-')}.mjs`;
  writeFileSync(entry, client + source);
  const schemas = [{ subject: 'payments-value', schema: { ...payment, name: 'Payment' } }];
  const { result } = await trial({
    ...base,
    addresses: { cluster: ['localhost:9092'] },
    machines: { billing: { entry }, registry: schemaRegistry({ schemas }) },
    load: [{ topic: 'orders', count: 5, record: (n) => ({ key: `o${n}`, value: '' }) }],
    expect: paid({ id: ({ key }) => key }),
  });
  expect(foundIn(result)).toEqual(found);
});

it('refuses a field of the load that its Avro schema lacks', async () => {
  const running = trial({
    ...base,
    schemas: [payments, { ...payments, topic: 'orders' }],
    machines: { billing: { program: billing() } },
    load: [{ topic: 'orders', count: 5, record: (n) => ({ value: { id: `o${n}`, nte: 1 } }) }],
    expect: paid(),
  });
  await expect(running).rejects.toThrow('load: a_payment.nte does not reach the readers of orders');
});

it.each([
  [
    'schemas.0: message must be one of [shop.Other, shop.Order]',
    [{ ...orders, message: undefined }],
  ],
  ['absent.avsc is not a file', [{ ...payments, file: 'absent.avsc' }]],
  ['schemas.0.topic: "other" is not one of the topics', [{ ...payments, topic: 'other' }]],
  ['schemas.1: the value of payments has another schema', [payments, payments]],
])('rejects a scenario: %s', async (message, schemas) => {
  await expect(run(schemas)).rejects.toThrow(message);
});

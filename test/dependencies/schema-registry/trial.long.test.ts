import { expect, it } from 'vitest';
import { scenario, trial } from '../../../src/index.ts';
import { schemaRegistry } from '../../../src/schema-registry.ts';
import { base, paid, script } from '../../kafka-services/kit.ts';
import { bodyOf, idField, record } from './kit.ts';

const entry = new URL('client.mjs', import.meta.url);
const subject = 'orders-value';
const load = { topic: 'orders', count: 3, valueSchema: { subject } };
const orders = { ...load, record: (n) => ({ value: { id: `o${n}` } }) };
const avro = schemaRegistry({
  schemas: [
    { subject, schema: record(idField) },
    { subject: 'key', schema: '"string"' },
  ],
});
const idle = { ...base, load: [], workload: { producers: 0, consumers: 0 } };
const written = (history, topic) =>
  history.observed.of('produce').flatMap((one) => (one.topic === topic ? one.records : []));

it.each([
  [
    'AVRO',
    'shop.Order',
    record(idField),
    { ...record({ name: 'order', type: 'shop.Order' }), name: 'Payment' },
  ],
  [
    'JSON',
    'order.json',
    { $id: 'order.json', type: 'object' },
    { type: 'object', properties: { order: { $ref: 'order.json' } } },
  ],
  [
    'PROTOBUF',
    'order.proto',
    'syntax = "proto3"; message Order { string id = 1; }',
    'syntax = "proto3"; import "order.proto"; message Payment { Order order = 1; }',
  ],
])('checks a flow of %s whose service registers a schema', async (type, name, schema, own) => {
  const args = [
    'copy',
    JSON.stringify({ type, ...bodyOf(own), references: [{ name, subject, version: 1 }] }),
  ];
  const machines = {
    registry: schemaRegistry({ schemas: [{ subject, type, schema }] }),
    copier: { entry, args },
  };
  const to = { topic: 'payments', id: ({ value }) => JSON.parse(value).order.id };
  const { result, history } = await trial({
    ...base,
    machines,
    load: [orders],
    expect: paid({ to }),
  });
  expect(result).toMatchObject({ verdict: 'pass', standIns: [{ name: 'registry' }] });
  expect(written(history, 'payments').map(to.id).sort()).toEqual(['o0', 'o1', 'o2']);
});

it.each(['crash', 'power-loss', 'full-disk'])('keeps its schemas through %s', async (kind) => {
  // The trials share `avro`, and each starts with its two schemas.
  const machines = { registry: avro, client: { entry } };
  const { result, history } = await trial({
    ...idle,
    machines,
    ...script({ kind, target: 'registry' }),
  });
  const { reports } = history.processes;
  const ids = reports.flatMap(({ facts }) => facts.id ?? []);
  expect(reports.map((one) => one.kind[0]).join('')).toMatch(/^r+f+r+$/);
  expect(ids[0]).toBe(3);
  expect([...new Set(ids)]).toEqual(ids);
  expect(result.verdict).toBe('pass');
});

it('encodes the keys and values of a file, and keeps tombstones', async () => {
  const file = new URL('orders.jsonl', import.meta.url);
  const given = { ...load, file, keys: { count: 1 }, keySchema: { subject: 'key' } };
  const { history } = await trial({ ...base, machines: { registry: avro }, load: [given] });
  expect(
    written(history, 'orders')
      .map(({ key, value, valueBytes }) => `${key} ${value} ${valueBytes}`)
      .sort(),
  ).toEqual(['"0" {"id":"a"} 0,0,0,0,1,2,97', '"k" null null', '"k" {"id":"b"} 0,0,0,0,1,2,98']);
});

it('is inconclusive if the load does not fit its schema', async () => {
  const given = { ...load, record: () => ({ value: {} }) };
  const { result } = await trial({ ...base, machines: { registry: avro }, load: [given] });
  expect(result.verdict).toBe('inconclusive');
  expect(result.reason).toContain('valueSchema: id must be "string"');
});

it.each([
  ['/contexts', 'inconclusive'],
  ['/subjects/none/versions', 'pass'],
])('a trial that asks for %s ends as %s', async (path, verdict) => {
  const machines = { registry: avro, client: { entry, args: ['get', path] } };
  expect((await trial({ ...idle, machines })).result.verdict).toBe(verdict);
});

it('names the field of invalid input', async () => {
  expect(() => schemaRegistry({ schemas: [{ subject }] })).toThrow('schemas.0: give either');
  expect(() => schemaRegistry({ port: 1 })).toThrow('port');
  expect(() => scenario({ ...base, load: [orders] })).toThrow('load.0.valueSchema: it needs');
  expect(() => scenario({ ...base, machines: { one: avro, two: avro } })).toThrow('machines.two');
  const registry = schemaRegistry({ schemas: [{ subject, schema: '"text"' }] });
  await expect(trial({ ...base, machines: { registry } })).rejects.toThrow('schemas.0: Invalid');
});

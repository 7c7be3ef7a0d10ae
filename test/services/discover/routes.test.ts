import { createServer } from 'node:http';
import express from 'express';
import express4 from 'express4';
import { expect, it } from 'vitest';
import { routesOfServer } from '../../../src/dependencies/http/routes.ts';
import { repaired } from '../../../src/sweep/discover/repair.ts';

it.each([
  [4, express4],
  [5, express],
])('reads the routes of Express %i, with their mount paths', (_, make) => {
  const handle = () => {};
  const items = make.Router().post('/', handle).put('/:item', handle);
  const api = make.Router().use('/carts/:id/items', items);
  const app = make().use(make.json()).get('/health', handle).use('/api/v1.0', api);
  expect(routesOfServer(createServer(app))).toEqual([
    { method: 'GET', path: '/health' },
    { method: 'POST', path: '/api/v1.0/carts/:id/items' },
    { method: 'PUT', path: '/api/v1.0/carts/:id/items/:item' },
  ]);
});

it('reads no route of another server', () => {
  expect(routesOfServer(createServer(() => {}))).toEqual([]);
});

it.each([
  [{}, '{"error":"\\"name\\" is required"}', { name: 'for name' }],
  [{}, "body must have required property 'sku'", { sku: 'for sku' }],
  [{}, 'null value in column "total" violates not-null constraint', { total: 'for total' }],
  [{ count: 'a' }, '["count must be an integer number"]', { count: 1 }],
  [{ id: 7 }, '["id must be a string"]', { id: '7' }],
  [{ kind: 'a' }, 'kind must be one of the following values: red, blue', { kind: 'red' }],
  [{ a: 1, b: 2 }, '["property b should not exist"]', { a: 1 }],
  [{ a: 1 }, 'Internal Server Error', { a: 1 }],
])('corrects %j after %s', (body, error, corrected) => {
  expect(repaired(body, error, (field) => `for ${field}`)).toEqual(corrected);
});

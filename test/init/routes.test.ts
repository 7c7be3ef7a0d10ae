import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { expect, it } from 'vitest';
import { routesOfServer } from '../../src/dependencies/http/routes.ts';
import { repaired } from '../../src/init/inputs/repair.ts';

// CI installs Express 4 apart, because Deno cannot read a package-lock.json that has an alias.
it.for([
  [4, process.env.EXPRESS_4],
  [5, 'express'],
])('reads the routes of Express %i, with their mount paths', ([, path], { skip }) => {
  skip(path === undefined, 'set EXPRESS_4 to the folder of an installed Express 4');
  const make = createRequire(import.meta.url)(path);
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

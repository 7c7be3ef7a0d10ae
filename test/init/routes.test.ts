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

const uuid = expect.stringMatching(/^[\da-f-]{36}$/);

it.each([
  [{}, '{"error":"\\"name\\" is required"}', { name: 'for name' }],
  [{}, "body must have required property 'sku'", { sku: 'for sku' }],
  [{}, 'null value in column "total" violates not-null constraint', { total: 'for total' }],
  [{}, 'null value in column "unit_price" of relation "a"', { unitPrice: 'for unitPrice' }],
  [{ count: 'a' }, '["count must be an integer number"]', { count: 1 }],
  [{ id: 7 }, '["id must be a string"]', { id: '7' }],
  [{ kind: 'a' }, 'kind must be one of the following values: red, blue', { kind: 'red' }],
  [{ a: 1, b: 2 }, '["property b should not exist"]', { a: 1 }],
  [{}, '["lines should not be empty","lines must be an array"]', { lines: [{}] }],
  [{ lines: [{}] }, '["lines.0.ref must be a UUID"]', { lines: [{ ref: uuid }] }],
  [{ lines: [{}] }, '"lines[0].n" must be greater than or equal to 5', { lines: [{ n: 6 }] }],
  [{ code: 'ab' }, 'code must be longer than or equal to 4 characters', { code: 'abxx' }],
  [{}, '[{"expected":"number","path":["a","b"],"message":"Required"}]', { a: { b: 1 } }],
  [{}, '{"fieldErrors":{"size":["Required"]}}', { size: 'for size' }],
  [{ a: '1', b: 2 }, 'invalid input syntax for type uuid: "1"', { a: uuid, b: 2 }],
  [{ a: 1 }, 'Internal Server Error', { a: 1 }],
])('corrects %j after %s', (body, error, corrected) => {
  const missed = [['body', 'unitPrice']];
  expect(repaired({ body }, error, missed, (field) => `for ${field}`).body).toEqual(corrected);
});

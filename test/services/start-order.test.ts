import { expect, it } from 'vitest';
import { scenario } from '../../src/index.ts';
import { startOrderOf } from '../../src/services/machines/order.ts';

const service = (...dependsOn) => ({ command: ['true'], dependsOn });
const server = (...dependsOn) => ({ ...service(...dependsOn), server: { port: 80 } });
const setUp = (...dependsOn) => ({ ...service(...dependsOn), setUp: true });
const of = (machines) => scenario({ name: 'order', description: 'Machines start.', machines });

it('starts servers, set-up programs and services, each after its dependsOn', () => {
  const machines = {
    web: service('api', 'db'),
    api: service(),
    last: service(),
    seed: setUp('migrate'),
    migrate: setUp(),
    pool: server('db'),
    db: server(),
  };
  expect(startOrderOf(of(machines)).join(' ')).toBe('db pool migrate seed api web last');
});

it.each([
  [
    { api: service('constructor') },
    /api.dependsOn: "constructor" is not in machines: use one of api/,
  ],
  [{ api: service('api') }, /api.dependsOn: .* wait for each other/],
  [{ api: service('web'), web: service('api') }, /web and api wait for each other/],
  [
    { api: service(), db: server('api') },
    /db.dependsOn: a server starts before a service such as api/,
  ],
])('rejects an order that cannot be kept: %j', (machines, message) => {
  expect(() => of(machines)).toThrow(message);
});

import { expect, it } from 'vitest';
import { scenario } from '../../src/index.ts';
import { startOrderOf } from '../../src/services/machines/order.ts';
import { SimRandom } from '../../src/sim/random.ts';
import { generatePlan } from '../../src/trial/generate/plan.ts';

const service = (...dependsOn) => ({ command: ['true'], dependsOn });
const server = (...dependsOn) => ({ ...service(...dependsOn), server: { port: 80 } });
const setUp = (...dependsOn) => ({ ...service(...dependsOn), setUp: true });
const of = (machines, more = {}) =>
  scenario({ name: 'order', description: 'Machines start.', machines, ...more });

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

it('generates no late start for services that have an order', () => {
  const lateStarts = (...dependsOn) => {
    const given = of({ api: service(), web: service(...dependsOn) }, { faults: { service: {} } });
    return Array.from({ length: 40 }, (_, seed) =>
      generatePlan(given, `${seed}`, new SimRandom(`${seed}`, 'plan/')),
    )
      .flatMap(({ faults }) => faults)
      .filter(({ kind }) => kind === 'late-start').length;
  };
  expect(lateStarts()).toBeGreaterThan(0);
  expect(lateStarts('api')).toBe(0);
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

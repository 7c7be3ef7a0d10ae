import { join } from 'node:path';
import { expect, it } from 'vitest';
import { scenario, trial } from '../../../src/index.ts';
import { redis } from '../../../src/redis.ts';
import { base } from './kit.ts';

const entry = join(import.meta.dirname, 'packages/redis-counter.cjs');
const given = (machines, script = []) => ({
  ...base,
  load: [],
  workload: { producers: 0, consumers: 0 },
  machines,
  faults: { script },
});

it.each(['ioredis', 'redis'])('serves %s, and loses its data in a crash', async (client) => {
  const machines = { cache: redis(), counter: { entry, args: [client] } };
  const crash = { kind: 'crash', target: 'cache', atMs: 2_200, durationMs: 100 };
  const { result, history } = await trial(given(machines, [crash]), { seed: 1 });
  const counts = history.processes.reports.map(({ facts }) => facts.count);
  expect(counts.slice(0, 2)).toEqual([1, 2]);
  expect(counts.filter((count) => count === 1)).toHaveLength(2);
  expect(result.verdict).toBe('pass');
  expect(result.standIns).toEqual([{ name: 'cache', message: expect.stringContaining('crash') }]);
});

it('accepts any user and password', async () => {
  const app = {
    entry: join(import.meta.dirname, 'packages/redis-auth.mjs'),
    restart: 'on-failure',
  };
  const { history } = await trial(given({ cache: redis(), app }), { seed: 1 });
  expect(history.processes.reports.map(({ facts }) => facts.count)).toEqual([1, 2, 3, 4]);
});

it('rejects the fields of a service', () => {
  expect(() => scenario(given({ cache: { ...redis(), count: 2 } }))).toThrow(
    'machines.cache.count: redis() does not use it: remove it',
  );
});

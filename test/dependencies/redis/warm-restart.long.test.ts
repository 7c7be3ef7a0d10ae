import { join } from 'node:path';
import { expect, it } from 'vitest';
import { trial } from '../../../src/index.ts';
import { redis } from '../../../src/redis.ts';
import { dependenciesOf } from '../../../src/services/context/machines.ts';
import { base, script } from '../../kafka-services/kit.ts';

const entry = join(import.meta.dirname, 'packages/redis-script.mjs');
const given = (cache, target, ...args) => ({
  ...base,
  load: [],
  workload: { producers: 0, consumers: 0 },
  phases: { ...base.phases, chaosMs: 7_000 },
  machines: { cache, app: { entry, args } },
  ...script({ kind: 'warm-restart', target }, { kind: 'warm-restart', target, atMs: 1_200 }),
});

it.each([
  ['fallback', '1,2,3'],
  ['no fallback', '1,NOSCRIPT,NOSCRIPT'],
])(
  'keeps keys and loses scripts and sessions (a client with %s for NOSCRIPT)',
  async (mode, counts) => {
    const { history } = await trial(given(redis(), 'cache', mode), { seed: 1 });
    const { reports } = history.processes;
    expect(reports.map(({ kind }) => kind)).toContain('ECONNREFUSED');
    expect(reports.at(-1).facts).toEqual({ counts, subscribers: 0, jobs: 1 });
  },
);

it('applies only to the stand-in', async () => {
  const real = redis({ real: true });
  for (const target of ['cache', 'app', 'b1'])
    await expect(trial(given(real, target))).rejects.toThrow(`${target} is not the Redis stand-in`);
  const declared = dependenciesOf({ machines: { real, standIn: redis() } });
  expect([...declared.values()].map(({ faults }) => faults.length)).toEqual([0, 1]);
});

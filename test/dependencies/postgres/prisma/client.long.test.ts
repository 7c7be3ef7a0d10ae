import { execFileSync } from 'node:child_process';
import { beforeAll, describe, expect, it } from 'vitest';
import { flow, trial } from '../../../../src/index.ts';
import { postgres } from '../../../../src/postgres.ts';
import { base, id, script } from '../../../kafka-services/kit.ts';

const here = (name) => new URL(name, import.meta.url);
beforeAll(() => {
  execFileSync('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd: here('.') });
});

const run = (client, file, app = {}, more = {}) =>
  trial(
    {
      ...base,
      load: [],
      workload: { producers: 0, consumers: 0 },
      phases: { ...base.phases, chaosMs: 25_000 },
      machines: {
        db: postgres({ init: here('schema.prisma') }),
        app: {
          entry: here(file),
          restart: 'on-failure',
          modules: { '@prisma/client': client },
          ...app,
        },
      },
      ...more,
    },
    { seed: 1 },
  );

const to = { sql: 'select user_id as id from orders' };
const storedOnce = {
  expect: [flow({ from: { report: 'stored' }, to, id, delivery: 'exactly-once' })],
};

describe.each(['prisma-client-5', 'prisma-client-6'])('%s', (client) => {
  it('returns the values and the error codes of the native engine', async () => {
    const { result, history } = await run(client, 'queries.cjs', { mayNotReach: ['localhost:1'] });
    const at = '2024-02-03T04:05:06.789Z';
    expect(history.processes.reports.map(({ facts }) => facts)).toEqual([
      {
        ...{ status: 'PAID', states: ['OPEN', 'PAID'], labels: ['a'], isGift: false, userId: 1 },
        ...{ total: '12.34', big: '1152921504606846976', weight: 1.5, bytes: 'hi' },
        ...{ created: at, paidAt: at, times: [at] },
        day: '2024-02-03T00:00:00.000Z',
        hour: '1970-01-01T04:05:07.000Z',
        token: '00000000-0000-4000-8000-000000000001',
        data: { a: [1, null] },
        tags: [{ name: 'new' }],
        raw: [{ n: 1, j: 'x' }],
      },
      {
        unique: 'P2002',
        rolledBack: 1,
        foreignKey: 'P2003',
        conflict: ['P2034', 'ok'],
        timeout: 'P2028',
        maxWait: ['ok', 'ok', 'ok', 'P2028'],
        poolTimeout: ['ok', 'P2024'],
        abandoned: ['ok', 'P2028'],
        lost: 'P1017',
        recovered: 'ok',
        reconnected: 'ok',
        unreachable: 'P1001',
      },
    ]);
    expect(result.standIns).toContainEqual({
      name: 'Prisma',
      message: expect.stringContaining('WebAssembly query engine'),
    });
    expect(result.warnings.map(({ rule }) => rule)).toEqual(['not-reached', 'loss-not-checked']);
  });

  it('outlives a crash of the server, and a duplicate has its source line', async () => {
    const { result, history } = await run(client, 'writer.cjs', undefined, {
      ...storedOnce,
      ...script(
        { kind: 'lost-commit-response', target: 'db', atMs: 1_000, durationMs: 300 },
        { kind: 'crash', target: 'db', atMs: 2_500, durationMs: 300 },
      ),
    });
    expect(history.processes.reports).toHaveLength(30);
    expect(result.violations).toMatchObject([{ property: 'flow-at-most-once' }]);
    const steps = result.violations[0].evidence.filter(({ did }) => did.startsWith('sql'));
    expect(steps.map(({ site }) => site?.line)).toEqual([11, 12, 10, 12, 10]);
  });

  it('keeps the lines of concurrent queries apart, and lets the process end', async () => {
    const { result, history } = await run(client, 'together.cjs', undefined, storedOnce);
    const writes = result.violations[0].evidence.filter(({ did }) => did === 'sql');
    expect(writes.map(({ site }) => site?.line).sort()).toEqual([6, 7]);
    expect(history.processes.ends[0].atUs).toBeLessThan(10_000_000);
  });
});

it('refuses another provider by name', async () => {
  const { result } = await run('prisma-client-5', 'writer.cjs', { env: { PROVIDER: 'mysql' } });
  expect(result.verdict).not.toBe('pass');
  expect(JSON.stringify(result)).toMatch(/Prisma for the provider \W+mysql/);
});

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { flow, scenario, trial } from '../../../src/index.ts';
import { postgres } from '../../../src/postgres.ts';
import { sequenceSection } from '../../../src/report/html/sequence.ts';
import { stepsOf, storyLines } from '../../../src/report/services.ts';
import { base, id, script } from '../../kafka-services/kit.ts';

const here = (name) => new URL(name, import.meta.url);
// The sleep outlasts the timers of the other backends that run during `init`.
const init = `select pg_sleep(11); create extension "uuid-ossp"; create table t (id text, uuid uuid default uuid_generate_v4());
  create table accounts (id int, balance int); insert into accounts values (1, 100), (2, 0)`;
const given = (file, args = [], { db = {}, ...more } = {}) => ({
  ...base,
  load: [],
  workload: { producers: 0, consumers: 0 },
  phases: { ...base.phases, chaosMs: 12_000 },
  machines: {
    db: postgres({ init, ...db }),
    app: { entry: here(file), args, restart: 'on-failure' },
  },
  ...more,
});
const factsOf = async (...all) =>
  (await trial(given(...all), { seed: 1 })).history.processes.reports.map(({ facts }) => facts);

async function write(statements, { seed = 1, ...more } = {}) {
  const { result, history } = await trial(given('writer.mjs', statements, more), { seed });
  const found = result.violations.map(({ property, about }) => `${property} ${about.cause}`);
  return { ...result, found, history, steps: result.violations[0]?.evidence };
}

const insert = "insert into t values ('$n')";
const rows = { sql: 'select id from t;' };
const stored = (more) => ({
  expect: [flow({ from: { report: 'stored' }, to: rows, id, ...more })],
});
const passes = { verdict: 'pass', found: [] };
const inconclusive = (text) => ({ verdict: 'inconclusive', reason: expect.stringContaining(text) });

it('keeps the state of connections apart, as PostgreSQL does', async () => {
  const facts = await factsOf('sessions.mjs', [], { db: { init: [] } });
  expect(facts.map(({ line }) => `${line}\n`).join('')).toBe(
    readFileSync(here('sessions.txt'), 'utf8'),
  );
});

it('serves the pools of pg, postgres.js, Prisma, Drizzle, Kysely, Knex and TypeORM', async () => {
  expect(await factsOf('clients.mjs')).toEqual([
    {
      drizzle: 15,
      kysely: 15,
      knex: 15,
      prisma: 15,
      'postgres.js': 15,
      unprepared: 15,
      typeorm: 15,
    },
  ]);
});

it('takes its randomness from the seed', async () => {
  const uuidOf = async (seed) => {
    const invariants = [{ name: 'shown', holds: 'select false, uuid, random() from t' }];
    return (await write([insert], { seed, db: { invariants } })).violations[0].about.row;
  };
  const first = await uuidOf(1);
  expect([first === (await uuidOf(1)), first === (await uuidOf(2))]).toEqual([true, false]);
});

describe('faults', () => {
  const on = (...kinds) =>
    script(
      ...kinds.map((kind, at) => ({ kind, target: 'db', atMs: 500 + at * 1_200, durationMs: 300 })),
    );

  it('keeps committed rows through crashes, power loss and disk errors', async () => {
    // The sync must fail while the writer is connected, not while it waits for a timeout.
    const faults = on('failed-sync', 'crash', 'restart', 'power-loss');
    const result = await write([insert, 'checkpoint'], { ...stored(), ...faults });
    expect(result).toMatchObject(passes);
    expect(result.faults.map(({ tookEffect }) => tookEffect)).toEqual([true, true, true, true]);
  });

  it('loses them without synchronous_commit', async () => {
    const statements = ['set synchronous_commit = off', insert];
    const { found, steps } = await write(statements, { ...stored(), ...on('power-loss') });
    expect(found).toEqual(['flow-at-least-once row-lost']);
    expect(steps.map(({ did }) => did)).toEqual(['sql', 'sql-commit', 'emit', 'fault', 'row-lost']);
  });

  it('loses the response to a commit, so that a retry writes twice', async () => {
    const more = { ...stored({ delivery: 'exactly-once' }), ...on('lost-commit-response') };
    const { violations, steps } = await write(['begin', insert, 'commit'], more);
    expect(violations).toMatchObject([{ property: 'flow-at-most-once', about: { count: 1 } }]);
    expect(steps.filter(({ did }) => did === 'sql-commit')).toMatchObject([
      { isAcknowledged: false, site: { line: 15 } },
      { isAcknowledged: true },
    ]);
  });
});

describe('overlapping transactions', () => {
  it('have the outcomes that tools/postgres recorded on a real server', async () => {
    const phases = { ...base.phases, chaosMs: 20_000 };
    const facts = await factsOf('interleavings.mjs', [], { db: { init: [] }, phases });
    const recorded = readFileSync(here('interleavings.txt'), 'utf8').split('\n').slice(1, -1);
    expect(recorded.length).toBeGreaterThan(40);
    expect(facts.map(({ line }) => line)).toEqual(recorded);
  });

  it('let a service query its pool inside a transaction', async () => {
    const result = await write(['begin', insert, 'pool:select 1', 'commit'], stored());
    expect(result).toMatchObject(passes);
    expect(() => postgres({ maxWaitMs: 500 })).toThrow('remove maxWaitMs');
  });

  it('hide uncommitted rows from checks, which do not wait for a locked table', async () => {
    const invariants = [
      {
        name: 'kept',
        holds: 'select count(*) = 2, (select count(*) from t) from accounts',
        when: 'each-commit',
      },
    ];
    const result = await write(['begin', 'truncate accounts', `pool:${insert}`, 'rollback'], {
      ...stored(),
      db: { invariants },
    });
    expect(result).toMatchObject(passes);
  });

  it.each([
    ['power-loss', true],
    ['pause', false],
  ])('are rolled back after a %s of their client: %s', async (kind, isEnded) => {
    const faults = script({ kind, target: 'app', atMs: 500, durationMs: 11_000 });
    const { warnings } = await write(['begin', insert, 'sleep', 'commit'], faults);
    expect(warnings.some(({ rule }) => rule === 'blocking-transaction-ended')).toBe(isEnded);
  });

  it('are shown side by side when they deadlock', async () => {
    const { result } = await trial(given('deadlock.mjs', [], stored()), { seed: 1 });
    const steps = stepsOf(result.violations[0]);
    expect(storyLines(steps).join('\n')).toMatch(
      /\| transaction \d+ of app +\| transaction \d+ of app.*waits for.*waits for.*40P01/s,
    );
    expect(JSON.stringify(sequenceSection(steps))).toMatch(/transaction \d+ of app.*40P01/);
  });

  it('stay open during a slow-commit', async () => {
    const slow = script({ kind: 'slow-commit', target: 'db', oneIn: 1, holdMs: 700 });
    const { history, faults } = await write([insert], slow);
    const held = history.observed.of('sql').filter((one) => one.atUs - one.startedUs > 700_000);
    expect([held.length, faults[0].affected[0].effect]).toEqual([2, { commitsHeld: 2 }]);
  });
});

it('streams COPY in both directions, and cancels a query', async () => {
  const { history } = await trial(given('streams.mjs'), { seed: 1 });
  expect(history.processes.reports[0].facts).toEqual({ copied: 'a\nb\n', code: '57014' });
  const copy = history.observed.of('sql').filter(({ text }) => text.startsWith('copy'));
  expect(copy.map(({ result }) => result)).toEqual(['COPY 2', 'COPY 2']);
});

describe('flows', () => {
  it('counts an updated row once, and misses a deleted one', async () => {
    const statements = [
      insert,
      'update t set uuid = gen_random_uuid()',
      "delete from t where id = '7'",
    ];
    const result = await write(
      statements,
      stored({ to: { sql: 'table t' }, delivery: 'exactly-once' }),
    );
    expect(result.violations).toMatchObject([
      { about: { id: '7', count: 1, cause: 'row-deleted' } },
    ]);
  });

  it('keeps an input that was deleted, and ignores one that was rolled back', async () => {
    const statements = [insert, 'delete from t', "begin; insert into t values ('x'); rollback"];
    const result = await write(statements, stored({ from: rows, to: { report: 'stored' } }));
    expect(result).toMatchObject(passes);
    expect(
      result.history.observed
        .of('sql')
        .slice(0, 6)
        .map(({ step, result }) => result ?? step),
    ).toEqual(['INSERT 0 1', 'commit', 'DELETE 1', 'commit', 'ROLLBACK', 'rollback']);
  });

  it('is inconclusive if its query fails', async () => {
    const result = await write([insert], stored({ to: { sql: 'select id from typo' } }));
    expect(result).toMatchObject(inconclusive('relation "typo" does not exist'));
  });
});

describe('invariants', () => {
  const transfer = ['- 1 where id = 1', '+ 1 where id = 2'].map(
    (change) => `update accounts set balance = balance ${change}`,
  );
  const holds = 'select sum(balance) = 100, sum(balance) from accounts';
  const db = { invariants: ['end', 'each-commit'].map((when) => ({ name: when, holds, when })) };

  it('sees the state between commits only if it is asked to', async () => {
    expect(await write(['begin', ...transfer, 'commit'], { db })).toMatchObject(passes);
    expect(await write(transfer, { db })).toMatchObject({
      violations: [
        { property: 'sql-invariant', about: { cause: 'each-commit', row: '{"sum":99}' } },
      ],
      steps: [{ text: transfer[0] }, { did: 'sql-commit', isCause: true }],
    });
  });

  it('shows the commits that did not restore an invariant for the end', async () => {
    const wrong = [transfer[0], transfer[1].replace('+ 1', '+ 0')];
    const { steps } = await write(wrong, { db: { invariants: [{ name: 'sum', holds }] } });
    expect(steps.flatMap(({ text }) => text ?? []).slice(0, 2)).toEqual(wrong);
  });

  it.each([
    ['select false from accounts where id = 3', 'nothing was checked'],
    ['select balance from accounts', 'boolean'],
  ])('is inconclusive for %s', async (holds, reason) => {
    const result = await write([insert], { db: { invariants: [{ name: 'x', holds }] } });
    expect(result).toMatchObject(inconclusive(reason));
  });
});

describe('errors', () => {
  it.each([
    ['drop database if exists other', 'ORDEAL_UNSUPPORTED'],
    ["select repeat('[', 100000)::jsonb", 'ORDEAL_POSTGRES_STACK'],
  ])('names what is not supported: %s', async (statement, remedy) => {
    expect(await write([statement])).toMatchObject(inconclusive(remedy));
  });

  it('names the field of invalid input', async () => {
    expect(() => postgres({ init: './schema.sql' })).toThrow('init: a string is SQL text');
    expect(() => postgres({ init: here('none.sql') })).toThrow('none.sql is not a file');
    expect(() => postgres({ invariants: [{ name: 'x' }] })).toThrow('invariants.0.holds');
    const machines = { app: { entry: here('writer.mjs') } };
    expect(() => scenario({ ...base, machines, ...stored() })).toThrow(
      'add postgres() or mysql() to machines',
    );
    await expect(write([], { db: { init: 'crate table' } })).rejects.toThrow(
      'machines.db.init: syntax error',
    );
  });

  it('warns of a database that no service uses', async () => {
    const input = given('writer.mjs', [insert]);
    input.machines.spare = postgres();
    const { result } = await trial(input, { seed: 1 });
    expect(result.warnings).toMatchObject([
      { rule: 'unused-dependency', subject: 'spare' },
      { rule: 'loss-not-checked' },
    ]);
  });
});

describe('a row that init has inserted', () => {
  const seeded = (old) => ({
    db: { init: `create table t (id text, note text); insert into t values ('${old}', 'old')` },
    expect: [flow({ from: { report: 'stored' }, to: { sql: 'select * from t' }, id })],
  });
  const upsert = ["delete from t where id = '$n'", insert];

  it('is no output of a later input with its id', async () => {
    const losing = "insert into t select '$n' where '$n' <> '1'";
    expect(await write([losing], seeded(1))).toMatchObject(
      inconclusive('had 1 before the services started'),
    );
  });

  it('takes the place of its first update in the order', async () => {
    const ordered = { ...seeded(2), expect: [{ ...seeded(2).expect[0], order: 'per-partition' }] };
    const update = "update t set note = 'new' where id = '$n'";
    const add = "insert into t select '$n' where '$n' <> '2'";
    expect(await write([update, add], ordered)).toMatchObject(passes);
  });

  it('changes no verdict if the service replaces it, or if no input has its id', async () => {
    expect(await write(upsert, seeded(1))).toMatchObject(passes);
    expect(await write([insert], seeded('fixture'))).toMatchObject(passes);
  });
});

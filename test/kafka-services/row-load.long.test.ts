import { describe, expect, it } from 'vitest';
import { flow, trial } from '../../src/index.ts';
import { mongodb } from '../../src/mongodb.ts';
import { mysql } from '../../src/mysql.ts';
import { postgres } from '../../src/postgres.ts';
import { lacks } from '../dependencies/lock-step/kit.ts';
import { hasSupervisor } from '../processes/kit.ts';
import { base, id, script } from './kit.ts';

const init = `create table outbox (id varchar(40), payload json, at timestamp(3) null, data bytea,
  amount numeric(20), sent boolean default false)`;
const text = "it's \\ ä'); drop table outbox; --";
const row = (n, { nowMs }) => ({
  id: `order-${n}`,
  payload: { text },
  at: n % 2 ? new Date(nowMs) : null,
  data: Uint8Array.of(0, 255),
  amount: 2n ** 60n,
  sent: n % 2 ? false : undefined,
});
const rows = { table: 'outbox', row };
const from = { sql: 'select id, payload, data, cast(amount as char(19)) as amount from outbox' };

async function run(db, { env, load = rows, input = from, ...more } = {}) {
  const STORE = (db.server?.protocol ?? db).dependency.kind;
  const entry = new URL('fixtures/outbox-relay.mjs', import.meta.url);
  const inputs = new Map();
  const seen = (record) => inputs.set(record.offset, JSON.parse(record.value)) && id(record);
  const given = {
    ...base,
    topics: [{ name: 'orders', partitions: 1 }],
    machines: { db, relay: { entry, env: { STORE, ...env }, catchUpWithinMs: 5_000 } },
    load: [{ perSecond: 5, ...load }],
    expect: [flow({ from: { ...input, id: seen }, to: 'orders', id })],
    ...more,
  };
  const { result } = await trial(given, { seed: 1 });
  return { ...result, inputs: [...inputs.values()] };
}

const lostResponses = { kind: 'lost-commit-response', target: 'db', responses: 3, atMs: 0 };
const crash = { kind: 'crash', target: 'db', atMs: 2_000 };
const counted = (load) => ({ ...load, count: 25 });

function expectEachOnce({ verdict, reason, inputs }) {
  expect(verdict, reason).toBe('pass');
  const ids = inputs.map((one) => one.id);
  expect(ids).toEqual([...new Set(ids)]);
  // Only a row that was under way at the crash can be missing.
  expect(ids.length).toBeGreaterThanOrEqual(24);
  // MariaDB returns JSON as text.
  expect([{ text }, JSON.stringify({ text })]).toContainEqual(inputs[1].payload);
}

describe('a load that inserts rows', () => {
  const faults = script(lostResponses, crash);

  it('waits for the migration of PostgreSQL, and inserts each row once under faults', async () => {
    const env = { MIGRATION: init };
    const result = await run(postgres(), { env, load: counted(rows), ...faults });
    expectEachOnce(result);
    expect(result.inputs[0]).toMatchObject({ data: '\\x00ff', amount: String(2n ** 60n) });
  });

  it.runIf(hasSupervisor())('logs in to a real PostgreSQL, as the relay does', async () => {
    const db = postgres({ real: true, init });
    const initdb = db.server.prepare.map((one) => (one === 'trust' ? 'scram-sha-256' : one));
    const withPassword = 'echo "a b" > {{scratch}}/pw; exec "$@" --pwfile={{scratch}}/pw';
    const prepare = ['sh', '-c', withPassword, 'sh', ...initdb];
    const server = { ...db.server, prepare, login: { password: 'a b' } };
    expectEachOnce(await run({ ...db, server }, { load: counted(rows), ...faults }));
  });

  it.skipIf(lacks(mysql()))('uses the MySQL database of a relay that deletes rows', async () => {
    const db = mysql({ init: init.replace('bytea', 'blob') });
    const env = { DATABASE_URL: 'mysql://root@db/shop' };
    const result = await run(db, { env, load: counted(rows), ...faults });
    expectEachOnce(result);
    expect(result.inputs[0]).toMatchObject({ data: '00ff', amount: String(2n ** 60n) });
  });

  it.skipIf(lacks(mongodb()))('inserts documents into the MongoDB of the relay', async () => {
    const [input, env] = [{ collection: 'outbox' }, { MONGO_URL: 'mongodb://db/shop' }];
    const load = counted({ ...input, document: row });
    expectEachOnce(await run(mongodb(), { env, input, load, ...script(crash) }));
  });

  it('blames a relay that marks a row before it sends it', async () => {
    const fault = { kind: 'at-effect', target: 'relay', operation: 'UPDATE outbox' };
    const faults = script({ ...fault, actions: ['lost-response'], durationMs: 2_000 });
    const { violations } = await run(postgres({ init }), { env: { BUG: '1' }, ...faults });
    expect(violations).toMatchObject([
      { about: { service: 'relay', cause: 'taken-without-output' } },
    ]);
  });

  it('makes the trial inconclusive if its rows never fit the table', async () => {
    const load = { table: 'outbox', row: (n) => ({ id: n, kind: 'a' }) };
    const { verdict, reason } = await run(postgres({ init }), { load });
    expect(verdict).toBe('inconclusive');
    expect(reason).toMatch(/^load.0.row: row 0 was not inserted .* "kind" .* Correct the row/);
  });
});

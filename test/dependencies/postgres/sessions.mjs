/** Prints what two connections see of each other. `sessions.txt` is its output on PostgreSQL 15. */
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const { report = (_, { line }) => console.log(line) } = process.env.MACHINE
  ? await import('ordeal/process')
  : {};
const say = (what, ...values) => report('line', { line: `${what}: ${JSON.stringify(values)}` });

async function connect(options = {}) {
  const client = new pg.Client({ connectionString: process.env.DATABASE_URL, ...options });
  client.on('error', () => {});
  await client.connect();
  const run = (...query) =>
    client.query(...query).then(
      (result) => Object.values([result].flat().at(-1).rows[0] ?? {})[0] ?? 'ok',
      (error) => error.code ?? 'closed',
    );
  return Object.assign(run, { client });
}

const a = await connect();
const b = await connect({ application_name: 'b', options: '-c work_mem=8MB' });
const both = async (...query) => [await a(...query), await b(...query)];
await a('create table t (n int primary key); create role reader login');

const named = (text) => ({ name: 'same', text, values: [1] });
for (const _ of [1, 2])
  say('statements', await a(named('select $1::int + 1')), await b(named('select $1::int + 2')));
await a('deallocate all');
say('deallocated', await a(named('select $1::int + 1')), await b(named('select $1::int + 2')));

say('start-up', ...(await both('show work_mem')), ...(await both('show application_name')));
await b("set work_mem = '9MB'");
say('set', ...(await both('show work_mem')));
await b('reset work_mem');
await a("begin; set work_mem = '1MB'; rollback; begin; set local work_mem = '2MB'; commit");
say('reset', ...(await both('show work_mem')));
await a("select set_config('app.tenant', $1, false)", ["it's \\ a"]);
await b("do $$ begin set app.tenant = 'b'; end $$");
say('custom', ...(await both('show app.tenant')));
await a("set time zone 'Asia/Tokyo'; set role reader");
await b(
  "set time zone 'UTC'; set session characteristics as transaction isolation level serializable",
);
say('zone', ...(await both('select to_timestamp(0)::text')));
say('role', ...(await both('select count(*) from t')));
say('isolation', ...(await both('show transaction_isolation')));
await a('reset role');
const url = process.env.DATABASE_URL.replace('//postgres', '//reader');
const reader = await connect({ connectionString: url });
say('user', await reader('select current_user'), await a('select current_user'));
say('pids', new Set(await both('select pg_backend_pid()')).size);

const heard = [];
for (const [name, { client }] of Object.entries({ a, b }))
  client.on('notification', ({ payload }) => heard.push(name + payload));
await a('listen "My channel"');
await b('begin; listen "My channel"; rollback');
await b(`begin; notify "My channel", '0'; rollback`);
await b("select pg_notify('My channel', '1')");
await b('listen "My channel"');
await b('discard all');
await b(`notify "My channel", '2'`);
await sleep(50);
await a('unlisten *');
await b(`notify "My channel", '3'`);
await sleep(50);
say('notifications', ...heard);

say('try', ...(await both('select pg_try_advisory_lock(7)')));
say('shared', ...(await both('select pg_try_advisory_lock_shared(1, 2)')));
say(
  'not its own',
  await b('select pg_advisory_unlock(7)'),
  await b('select pg_try_advisory_xact_lock(7)'),
);
const waiting = b({ name: 'lock', text: 'select 1, pg_advisory_lock($1)', values: [7] });
say('waits', await Promise.race([waiting, sleep(200, 'yes')]));
say('released', await a('select pg_advisory_unlock(7)'), await waiting);
await a('set lock_timeout = 100');
say('lock timeout', await a('select pg_advisory_lock(7)'));
await b('begin; insert into t values (1)');
await b.client.end();
await sleep(50);
say('disconnected', await a('select pg_try_advisory_lock(7)'), await a('select count(*) from t'));

const sleeping = a("select 'slept', pg_sleep(0.3)");
await sleep(50);
say('sleep', await Promise.race([sleeping, reader("select 'other'")]), await sleeping);
await reader('set statement_timeout = 100; set idle_in_transaction_session_timeout = 100');
say('statement timeout', await reader('select pg_sleep(5)'));
await reader('begin');
await sleep(300);
say('idle timeout', await reader('select 1'));

await a('begin');
say(
  'failed',
  await a('insert into t values ($1), ($1)', [1]),
  await a('select $1', [1]),
  await a('commit'),
);
say('syntax', await a('selec $1', [1]), await a('select length($1)', ['x'.repeat(300_000)]));
say('temporary', await a('create temp table u (n int) on commit drop'));
const before = await a('select now()::text');
say('timestamps', before !== (await a('select now()::text')));
await a.client.end();

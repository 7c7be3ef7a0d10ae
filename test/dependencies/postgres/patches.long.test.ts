import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { extensions } from '../../../src/dependencies/postgres/engine/image.ts';
import { patchedHash, pgliteFile } from '../../../src/dependencies/postgres/pglite/package.ts';
import { patches, patchMain } from '../../../src/dependencies/postgres/pglite/patches.ts';
import { server } from './engine.ts';

const pid = 'select pg_backend_pid()';

const tests = {
  fork: ({ a, b }) => expect(a.value(pid)).not.toBe(b.value(pid)),
  waitpid({ a, kernel }) {
    const own = Number(a.value(pid));
    a.close();
    expect([kernel.processes.has(own), kernel.zombies]).toEqual([false, []]);
  },
  getpid({ a, b, log }) {
    a.query('select pg_advisory_lock(1)');
    a.close();
    expect(b.value('select pg_try_advisory_lock(1)')).toBe('t');
    expect(log.join()).not.toContain('PANIC');
  },
  signals({ a, b }) {
    const before = a.value(pid);
    b.query(`select pg_terminate_backend(${before})`);
    expect(a.value(pid)).not.toBe(before);
  },
  waits({ connect, kernel }) {
    connect({ parameters: { user: 'postgres', post_auth_delay: '1' } }).query('select pg_sleep(2)');
    expect(kernel.nowUs() / 1e6).toBeCloseTo(3, 1);
  },
  sockets({ a, b }) {
    const text = 'x'.repeat(100_000);
    expect([a, b].map((one, at) => one.value(`select '${text}${at}'`))).toEqual([
      `${text}0`,
      `${text}1`,
    ]);
  },
  heaps({ a, b }) {
    a.query("select length(set_config('app.x', repeat('a', 9000000), false))");
    b.query("select length(set_config('app.x', repeat('b', 9000000), false))");
    expect(a.value("select current_setting('app.x') = repeat('a', 9000000)")).toBe('t');
  },
  sharedMemory({ a, b }) {
    a.query('create unlogged table t as select 7');
    expect(b.value('table t')).toBe('7');
  },
  checkpoints({ a }) {
    const position = a.value('create table t (); select pg_current_wal_insert_lsn()');
    a.query('checkpoint');
    expect(a.value(`select redo_lsn >= '${position}' from pg_control_checkpoint()`)).toBe('t');
  },
  lightweightLocks({ kernel: { c, memory } }) {
    const lock = memory.reserve(64);
    c.LWLockInitialize(lock, 1);
    c.LWLockAcquire(lock, 0);
    expect(() => c.LWLockAcquire(lock, 0)).toThrow('ORDEAL_POSTGRES_LWLOCK');
  },
  libraries({ a, b }) {
    a.query('create extension pg_trgm; select set_limit(0.9)');
    b.query('do $$ begin end $$');
    expect([b, a].map((one) => one.value('select show_limit()'))).toEqual(['0.3', '0.9']);
  },
  databaseNames: ({ connect }) =>
    expect(connect({ alias: 1 }).value('select current_database()')).toBe('template1'),
  unlockedReads({ a, b, connect }) {
    a.query('create table t as select 7');
    a.query('begin; drop table t');
    expect(connect({ skipsLocks: true }).value('table t')).toBe('7');
    expect(() => b.query('table t')).toThrow('canceling');
  },
  changedPages({ a }) {
    const file = a.value(
      "create table t as select generate_series(1, 500) as n; select pg_relation_filenode('t')",
    );
    const changed = [];
    a.onPageChange = (...page) => changed.push(page.join());
    const page = a.value('delete from t where n = 500 returning (ctid::text::point)[0]');
    expect(changed.at(-1)).toBe(`${file},${page}`);
  },
};

it.each(Object.keys(patches))('the patch %s', async (name) => void tests[name](await server()));

it('names the cached module by its hash, and rejects another build', () => {
  const bytes = readFileSync(pgliteFile('pglite.wasm'));
  expect(createHash('sha256').update(patchMain(bytes)).digest('hex').slice(0, 8)).toBe(patchedHash);
  expect(() => patchMain(bytes.subarray(1))).toThrow('remove any override');
});

it('loads every extension and a dictionary, and names what the build lacks', async () => {
  const { a, b } = await server();
  for (const name of extensions) a.query(`create extension "${name}"`);
  expect(b.query("select to_tsvector('english', 'cats'), unaccent('é')")).toEqual([
    ["'cat':1", 'e'],
  ]);
  expect(() => b.query("select convert_to('€', 'WIN1252')")).toThrow('ORDEAL_POSTGRES_SYMBOL');
});

it('ends a recursion before the native stack does', async () => {
  const { a } = await server();
  a.query(`create function f(n int) returns int language plpgsql
    as $$ begin return case when n = 0 then 0 else f(n - 1) + 1 end; end $$`);
  expect(() => a.query('select f(5000)')).toThrow('ORDEAL_POSTGRES_STACK');
  expect(a.value('select f(50)')).toBe('50');
});

it('names its memory limit', async () => {
  const { kernel } = await server();
  expect(() => kernel.sbrk(2e9)).toThrow('ORDEAL_POSTGRES_MEMORY');
});

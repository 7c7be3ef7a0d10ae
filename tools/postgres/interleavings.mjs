/** Each step is `session: SQL`. A step starts when the one before has finished, or waits for a lock. */

export const schema = `drop table if exists child, t;
  create table t (id int primary key, n int); insert into t values (1, 10), (2, 20);
  create table child (id serial, parent int references t)`;

const add = (id) => `update t set n = n + 1 where id = ${id} returning n`;
const read = 'select id, n from t order by id';

/** These run at each isolation level, between BEGIN and COMMIT of the sessions a and b. */
const inTransactions = {
  'dirty read': [`a: ${add(1)}`, `b: ${read}`, 'a: rollback', `b: ${read}`],
  'repeated read': [`b: ${read}`, `a: ${add(1)}`, 'a: commit', `b: ${read}`],
  phantom: [`b: ${read}`, 'a: insert into t values (3, 30)', 'a: commit', `b: ${read}`],
  'lost update': [
    `a: ${read}`,
    `b: ${read}`,
    `a: ${add(1)}`,
    'b: update t set n = 11 where id = 1',
  ],
  'update after a rollback': [`a: ${add(1)}`, `b: ${add(1)}`, 'a: rollback'],
  'update of a deleted row': ['a: delete from t where id = 1', `b: ${add(1)}`],
  'condition checked again': ['a: update t set n = n + 10', 'b: delete from t where n = 20'],
  'write skew': [`a: ${read}`, `b: ${read}`, `a: ${add(1)}`, `b: ${add(2)}`],
  'duplicate key': ['a: insert into t values (3, 1)', 'b: insert into t values (3, 2)'],
  upsert: [
    'a: insert into t values (3, 1)',
    'b: insert into t values (3, 2) on conflict (id) do update set n = t.n + 2',
  ],
  'for update': [`a: ${add(1)}`, `b: ${read} for update`],
  'skip locked': ['a', 'b'].map((one) => `${one}: ${read} limit 1 for update skip locked`),
  'foreign key': ['a: insert into child (parent) values (1)', 'b: delete from t where id = 1'],
  deadlock: [
    'b: set deadlock_timeout = 500',
    `a: ${add(1)}`,
    `b: ${add(2)}`,
    `a: ${add(2)}`,
    `b: ${add(1)}`,
  ],
  savepoint: ['a: savepoint s', `a: ${add(1)}`, `b: ${add(1)}`, 'a: rollback to s'],
};

const held = ['a: begin', `a: ${add(1)}`];
const signal = (how) =>
  `c: select pg_${how}_backend(pid) from pg_stat_activity where wait_event_type = 'Lock'`;

export const interleavings = {
  ...Object.fromEntries(
    ['read committed', 'repeatable read', 'serializable'].flatMap((level) =>
      Object.entries(inTransactions).map(([name, steps]) => [
        `${name}, ${level}`,
        [
          `a: begin isolation level ${level}`,
          `b: begin isolation level ${level}`,
          ...steps,
          'a: commit',
          'b: commit',
          `c: ${read}`,
        ],
      ]),
    ),
  ),
  nowait: [...held, `b: ${read} for update nowait`],
  'lock timeout': [...held, 'b: set lock_timeout = 500', `b: ${add(1)}`],
  'statement timeout': [...held, 'b: set statement_timeout = 500', `b: ${add(1)}`],
  'idle timeout': ['a: set idle_in_transaction_session_timeout = 500', ...held, `b: ${add(1)}`],
  cancel: [...held, `b: ${add(1)}`, signal('cancel')],
  terminate: [...held, `b: ${add(1)}`, signal('terminate')],
  'queue behind DDL': [...held, 'b: alter table t add m int', `c: ${read}`, 'a: commit'],
  'concurrent index': [...held, 'b: create index concurrently on t (n)', 'a: commit'],
  'advisory lock': [
    'a: begin',
    'a: select 1 from pg_advisory_xact_lock(1)',
    'b: select 2 from pg_advisory_lock(1)',
    'a: commit',
  ],
  'wait in PL/pgSQL': [
    ...held,
    'b: do $$ begin update t set n = 1 / (n - 11); exception when others then delete from t; end $$',
    'a: commit',
    `b: ${read}`,
  ],
  'ids out of order': [
    'a: begin',
    'a: insert into child default values',
    'b: insert into child default values',
    'c: select id from child',
    'a: select lastval()',
  ],
  'temporary tables': [
    'a: create temp table u as select 1',
    'b: table u',
    'b: create temp table u as select 2',
    'a: table u',
    'b: table u',
  ],
  'held cursor': [`a: declare c cursor with hold for ${read}`, `b: ${add(1)}`, 'a: fetch all c'],
  prepare: ['a: prepare p as select 1', 'b: execute p', 'a: execute p'],
};

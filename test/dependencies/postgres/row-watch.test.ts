import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { RowWatch } from '../../../src/dependencies/postgres/checks/row-watch.ts';
import { WatchedQuery } from '../../../src/services/observed/watched-query.ts';
import { cases } from '../../seed.ts';
import { server } from './engine.ts';

async function watching(queries) {
  const { a, b, kernel } = await server();
  a.query(`create table t (id serial primary key, "N" int, pad text default repeat('x', 400));
    create view v as select id, "N" from t where "N" > 1;
    create function total() returns bigint language plpgsql as 'begin return count(*) from t; end'`);
  const watched = queries.map((sql) => new WatchedQuery(sql, undefined));
  const watches = watched.map((one, at) => new RowWatch(one, at));
  const pagesRead = () => {
    b.query('');
    return kernel.memory.word(kernel.addressOf('pgBufferUsage'));
  };
  /** Returns the number of pages that the watches read. */
  const commit = (sql) => {
    const changed = new Map();
    a.onPageChange = (file, page) => changed.set(file, (changed.get(file) ?? new Set()).add(page));
    a.query(sql);
    const before = pagesRead();
    for (const one of watches) one.update(b, {}, changed);
    return pagesRead() - before;
  };
  return { watched, commit, b };
}

const insert = (count) => `insert into t ("N") select n % 5 from generate_series(1, ${count}) n`;
const simple = [
  'table t',
  'table v',
  'select "N" as key from t x where id % 2 = 0 order by id desc',
  `select 'a' || id as "a b", id from t order by 2`,
];

it('has the rows of its query after every commit', async () => {
  const others = [
    'select distinct "N" from t',
    'select id from t order by id desc limit 3',
    'select id from t join v using (id)',
    'select total()',
    'select xmin::text from t',
  ];
  const { watched, commit, b } = await watching([...simple, ...others]);
  const statement = fc
    .nat(40)
    .chain((n) =>
      fc.constantFrom(
        insert(n),
        insert(60),
        `update t set "N" = "N" + 1 where id % 7 = ${n % 7}`,
        `delete from t where "N" = ${n % 5}`,
        n < 10 ? 'truncate t' : 'vacuum t',
      ),
    );
  for (const sql of await fc.sample(statement, { seed: 1, numRuns: cases(30) })) {
    commit(sql);
    for (const { sql: query, changes } of watched) {
      const rows = changes.flatMap(({ added }) => added);
      for (const row of changes.flatMap(({ removed }) => removed))
        rows.splice(rows.indexOf(row), 1);
      expect(rows.sort(), query).toEqual(
        b.query(`select to_json(q) from (${query}) q`).flat().sort(),
      );
    }
  }
});

it('reads no more pages for a commit when the table is ten times as large', async () => {
  const { commit } = await watching(simple);
  const [small, large] = [500, 4_500].map((count) =>
    Math.min(...[count, 1, 1, 1].map((n) => commit(insert(n)))),
  );
  expect(small).toBeGreaterThan(0);
  expect(large).toBeLessThanOrEqual(small);
});

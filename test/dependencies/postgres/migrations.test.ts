import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { readInits } from '../../../src/dependencies/postgres/init-scripts.ts';
import { splitScript } from '../../../src/dependencies/postgres/sql-script.ts';
import { migrationFiles, withoutDownSections } from '../../../src/dependencies/sql/migrations.ts';
import { writePackage } from '../../node-runtime/stage.ts';

it.each([
  ['Prisma', '202601011200_a/migration.sql 20260102_b/migration.sql', 'migration_lock.toml x.sql'],
  ['Drizzle', 'b.sql a.sql', 'meta/_journal.json c.sql'],
  ['Flyway', 'V1__z.sql V1.2__a.sql x/V1_10__a.sql V2__a.sql R__a.sql', 'undo/U2__a.sql'],
  ['a Flyway baseline', 'beforeMigrate.sql B2__a.sql V3__a.sql afterMigrate.sql', 'V2__a.sql'],
  ['golang-migrate', '2_a.up.sql 10_a.up.sql', '2_a.down.sql'],
  ['db-migrate', '1-a-up.sql 2-scale-down.sql', '1-a-down.sql'],
  ['Postgrator', '1.do.sql 2.do.down.sql 10.do.a.sql', '1.undo.sql 10.undo.a.sql'],
  ['Umzug', '1.a.sql downloads/2.sql', 'down/1.a.sql'],
  ['yoyo', '1_a.sql 2_allow_rollback.sql', '1_a.rollback.sql'],
  ['the official image', '1.sql.gz 2.sql scale.sql scale_down.sql', '1.down.sql.gz a.gz'],
])('orders the files of %s', (_, applied, others) => {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-migrations-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const name of `${applied} ${others}`.split(' ')) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), '{ "entries": [{ "tag": "b" }, { "tag": "a" }] }');
  }
  expect(migrationFiles(folder)).toEqual(applied.split(' ').map((name) => join(folder, name)));
});

it.each([
  ['-- migrate:up transaction:false', '-- migrate:down'],
  ['-- +goose Up', '-- +goose Down'],
  ['-- Up Migration', '-- Down Migration'],
  ['-- !Ups', '-- !Downs'],
])('keeps only the section %s', (up, down) => {
  for (const sql of [`${up}\r\nup;\r\n${down}\r\ndown;`, `${down}\ndown;\n${up}\nup;`])
    expect(splitScript(withoutDownSections(sql))).toMatchObject([{ sql: 'up' }]);
});

it.each(['---- create above / drop below ----', '-- //@UNDO'])('stops at %s', (marker) => {
  expect(splitScript(withoutDownSections(`up;\n${marker}\ndown;`))).toMatchObject([{ sql: 'up' }]);
});

it('follows the plan of Sqitch', () => {
  const plan =
    '%project=a\n\nusers 2026 A <a@b> # Add\n@v1 2026\nflips [users]\nusers [users@v1]\n';
  const folder = writePackage({
    'sqitch.plan': plan,
    'deploy/users@v1.sql': '',
    'verify/a.sql': '',
  });
  expect(migrationFiles(folder)).toEqual(
    ['users@v1', 'flips', 'users'].map((name) => join(folder, `deploy/${name}.sql`)),
  );
});

it('reads a .sql.gz file, or says what is wrong with it', () => {
  const read = (content: Uint8Array) => {
    const folder = pathToFileURL(writePackage({ 'a.sql.gz': content }));
    return readInits(new Map([['', [folder]]])).scripts[0].statements.map(({ sql }) => sql);
  };
  const members = [gzipSync('select 1;'), gzipSync('select 2;')];
  expect(read(Buffer.concat(members))).toEqual(['select 1', 'select 2']);
  for (const broken of [members[0].subarray(0, -9), Buffer.from('select 1;'), Buffer.alloc(0)])
    expect(() => read(broken)).toThrow('a.sql.gz is not a complete gzip file');
  expect(() => read(gzipSync(Buffer.alloc(33 << 20), { level: 1 }))).toThrow('more than 32 MiB');
});

it('reads SQL as editors save it, or names the encoding', () => {
  const read = (content) => {
    const file = pathToFileURL(join(writePackage({ 'a.sql': content }), 'a.sql'));
    return readInits(new Map([['', [file]]])).scripts[0].statements;
  };
  const sql = "-- é\nselect 'é';\n";
  for (const content of [Buffer.from(`\ufeff${sql}`, 'utf16le'), sql.replaceAll('\n', '\r')])
    expect(read(content)).toMatchObject([{ sql: "select 'é'" }]);
  expect(read(Buffer.from('-- é\nselect 1;', 'latin1'))).toMatchObject([{ sql: 'select 1' }]);
  expect(() => read(Buffer.from(sql, 'latin1'))).toThrow('line 2 is not valid UTF-8');
});

it('splits only at the end of a statement', () => {
  const statements = [
    String.raw`select ';''\', e'\';', ";" /* ; /* ; */ ; */, a$b$`,
    'do $x$ begin perform $$;$$; end $x$',
    'create rule r as on insert to t do (select 1; select 2)',
    'create function f(atomic int) returns int begin atomic select case when a then 1 end; end',
    'select 1',
  ];
  const script = statements.join(";--> statement-breakpoint; it's\n");
  expect(splitScript(script)).toMatchObject(statements.map((sql, at) => ({ sql, line: at + 1 })));
});

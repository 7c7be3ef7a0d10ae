import { describe, expect, it } from 'vitest';
import { statementsOf } from '../../../src/dependencies/mysql/script.ts';
import { mysql } from '../../../src/mysql.ts';
import { crash, lacks, runClient } from './kit.ts';

const init = `create user app identified by 'x';
  create table items (id int primary key, n int); insert into items values (1, 0), (2, 0)`;
const run = (name, options = {}, more = {}) =>
  runClient('./mysql-clients.mjs', name, mysql({ init, ...options }), more);

describe.skipIf(lacks(mysql()))('mysql() (needs mysqld or mariadbd)', () => {
  it('gives the same responses twice, with TLS, any database and virtual time', async () => {
    const [first, second] = [await run('values'), await run('values')];
    expect(first.facts).toEqual({ count: 3, isOnTime: true });
    expect(second.digest).toBe(first.digest);
    expect(first.history.observed.of('sql').slice(0, 2)).toMatchObject([
      { parameters: ['3', null], result: 'INSERT 1' },
      { step: 'commit', isAcknowledged: true },
    ]);
  });

  it('finds deadlocks, and times out a lock in virtual time', async () => {
    const [first, second] = [await run('locks'), await run('locks')];
    expect(first.facts).toEqual({ deadlock: [1213, 'ok'], timeout: 1205, waitedS: 3 });
    expect(second.digest).toBe(first.digest);
  });

  it('keeps committed rows in a crash, and shows no others to invariants', async () => {
    const invariants = [1, 2].map((id) => ({
      name: `row ${id}`,
      holds: `select n = 0, id from items where id = ${id}`,
      when: 'each-commit',
    }));
    const { facts, violations } = await run('crash', { invariants }, crash);
    expect(facts).toEqual({ counts: [1, 0] });
    expect(violations.map(({ about }) => [about.cause, about.row])).toEqual([
      ['row 1', '{"id":1}'],
    ]);
  });

  it('gives a service no files and no global settings', async () => {
    expect((await run('files')).facts).toEqual({ text: null, isRefused: true });
  });

  it.each(['sequelize', 'typeorm'])('serves %s', async (name) => {
    expect((await run(name)).facts).toEqual({ count: 1 });
  });

  it('names the line of a script that fails', async () => {
    await expect(run('values', { init: 'do 1;\ncreate tabel t' })).rejects.toThrow(
      'machines.db: init, line 2: 42000',
    );
  });
});

it('splits a script as the mysql client does', () => {
  const script =
    "# a;\nselect ';\\';'; use `shop`;\nDELIMITER $$\nbegin do 1; end$$\ndelimiter ;\ngrant all;";
  expect(statementsOf(script, 'init').map(({ database, command }) => [database, command])).toEqual([
    [null, "select ';\\';'"],
    ['shop', 'begin do 1; end'],
  ]);
});

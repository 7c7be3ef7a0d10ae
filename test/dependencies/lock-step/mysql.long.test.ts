import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { statementsOf } from '../../../src/dependencies/mysql/script.ts';
import { command, littleEndian, packet, preparedIn } from '../../../src/dependencies/mysql/wire.ts';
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

  it('ends each wait at its own time, or at a KILL', async () => {
    const phases = { warmUpMs: 0, chaosMs: 120_000, calmMs: 0 };
    const { facts, standIns } = await run('timeouts', {}, { phases });
    expect(facts).toEqual({
      results: [
        `{"GET_LOCK('a', 70)":0} after 70 s`,
        '{"ok":0} after 2 s',
        expect.stringMatching(/^{"ok":0} after [0-4] s/),
        '{"sleep(20)":0} after 20 s',
        '1205 after 4 s',
        '1205 after 6 s',
        '1317 after 1 s',
        '{"ok":1} after 2 s',
        '{"ok":1} after 0 s',
      ],
      wait: standIns[0].message.startsWith('MariaDB') ? '1205 after 2 s' : '1064 after 0 s',
    });
  });

  it('loads a dump with its bytes, encoding and definers, and writes nothing outside', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'ordeal-dump-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const dump = `/*M!999999\\- enable the sandbox mode */
      /*!40101 SET @old = @@character_set_client */; /*!40101 SET NAMES latin1 */;
      CREATE DATABASE /*!32312 IF NOT EXISTS*/ shop /*!40100 DEFAULT CHARACTER SET latin1 */;
      USE shop
      create table t (s text, b blob) DATA DIRECTORY = '${folder}';
      insert into t values ('\xe4', _binary '\xff\0');--> statement-breakpoint
      create DEFINER=\`app\`@\`%\` trigger g before insert on t for each row begin set new.s = 'x'; end;
      --> statement-breakpoint
      /*!50001 CREATE */ /*!50013 DEFINER=\`admin\`@\`10.%\` */ /*!50001 VIEW v AS select * from t */;
      /*!40101 SET character_set_client = @old */;`;
    writeFileSync(join(folder, 'dump.sql'), dump, 'latin1');
    const { facts } = await run('dump', { init: pathToFileURL(join(folder, 'dump.sql')) });
    expect(facts).toEqual({ rows: ['äFF00latin1', 'xlatin1'] });
    expect(readdirSync(folder)).toEqual(['dump.sql']);
  });

  it('leaves nothing in a system database for the next trial', async () => {
    for (const _ of [1, 2]) expect((await run('system')).facts).toEqual({ created: 'ok' });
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

it('takes the statement id -1 for the last one that was prepared', () => {
  const execute = (id) => packet(0, [command.execute], littleEndian(id, 4));
  expect([1, 3, 0xffff_ffff].map((id) => preparedIn(execute(id), ['a', 'b']))).toEqual([
    'a',
    undefined,
    'b',
  ]);
});

// Stores whose behaviour at a power loss is documented. Those named `…-unsynced` must lose a write.
import { execFileSync } from 'node:child_process';
import { flow, scenario } from '../../../src/index.ts';
import { mongodb } from '../../../src/mongodb.ts';
import { mysql } from '../../../src/mysql.ts';
import { postgres } from '../../../src/postgres.ts';
import { redis } from '../../../src/redis.ts';

const http = 'http://notes:3000/notes';
const init = 'create table notes (id varchar(40))';
const rows = { sql: 'select id from notes' };
const client = (STORE) => ({ entry: new URL('notes.mjs', import.meta.url), env: { STORE } });

/** The disk is slow just before each power loss, so that a sync is under way. */
const store = (name, machines, to, targets = ['db']) => ({
  name,
  description: 'Every accepted note survives a power loss.',
  cluster: false,
  complete: false,
  machines,
  load: [{ http, perSecond: 20, request: (n) => ({ body: `note-${n}` }) }],
  expect: [flow({ from: { http }, to, id: ({ value }) => /note-\w+/.exec(value)[0] })],
  phases: { warmUpMs: 0, chaosMs: 18_000, calmMs: 1_000 },
  faults: {
    script: (name.endsWith('-unsynced') ? [2_000] : [2_000, 9_000, 16_000]).flatMap((atMs) =>
      targets.flatMap((target) => [
        { kind: 'slow-disk', target, factor: 100, atMs: atMs - 300, durationMs: 400 },
        { kind: 'power-loss', target, atMs, durationMs: 200 },
      ]),
    ),
  },
});

/** It reads a copy, because SQLite recovers a database when it opens it. */
const select = `
import shutil, sqlite3, sys, tempfile
with tempfile.TemporaryDirectory() as copy:
    shutil.copytree(sys.argv[1], copy, dirs_exist_ok=True)
    try:
        db = sqlite3.connect(copy + "/notes.db")
        print(db.execute("select cast(id as blob) from notes").fetchall())
    except sqlite3.DatabaseError as error:
        print(error)`;

const sqlite = (name, PRAGMAS) =>
  store(
    name,
    {
      notes: {
        command: ['/usr/bin/python3', 'notes.py'],
        cwd: import.meta.dirname,
        env: { DATA: '{{scratch}}', PRAGMAS },
        catchUpWithinMs: 5_000,
      },
    },
    {
      read: ({ notes }) =>
        String(execFileSync('/usr/bin/python3', ['-c', select, notes.scratch])).match(
          /note-\d+/g,
        ) ?? [],
    },
    ['notes'],
  );

const members = ['etcd1', 'etcd2', 'etcd3'];
const etcd = (name) => ({
  command: [
    'etcd',
    `--name=${name}`,
    '--data-dir={{scratch}}',
    '--listen-peer-urls=http://{{address}}:2380',
    '--initial-advertise-peer-urls=http://{{address}}:2380',
    '--listen-client-urls=http://{{address}}:2379',
    `--advertise-client-urls=http://${name}:2379`,
    `--initial-cluster=${members.map((one) => `${one}=http://{{address:${one}}}:2380`)}`,
  ],
  server: {
    port: 2379,
    ready: async ({ address }) =>
      (await (await fetch(`http://${address}/health`)).json()).health === 'true',
  },
});

async function keys({ etcd1 }) {
  const body = JSON.stringify({ key: btoa('note-'), range_end: btoa('note.') });
  const response = await fetch(`http://${etcd1.address}/v3/kv/range`, { method: 'POST', body });
  return (await response.json()).kvs.map(({ key }) => atob(key));
}

const onPostgres = (name, settings) =>
  store(name, { db: postgres({ real: { settings }, init }), notes: client('postgres') }, rows);
const onRedis = (name, db) => store(name, { db, notes: client('redis') }, { dependency: 'db' });

/** Redis refuses a log with a hole. An operator then cuts the log there. */
const everySecond = redis({ real: { settings: { appendfsync: 'everysec' } } });
const repair = 'echo y | redis-check-aof --fix {{scratch}}/appendonlydir/*.manifest; exec "$@"';

const mariadb = ['--no-defaults', '--datadir={{scratch}}/data', '--innodb-log-file-size=8M'];

export const stores = Object.fromEntries(
  [
    sqlite('sqlite', 'pragma synchronous = extra'),
    sqlite('sqlite-wal', 'pragma synchronous = full; pragma journal_mode = wal'),
    sqlite('sqlite-unsynced', 'pragma synchronous = off'),
    onPostgres('postgres', {}),
    onPostgres('postgres-unsynced', { fsync: 'off' }),
    onRedis('redis', redis({ real: true })),
    onRedis('redis-unsynced', {
      ...everySecond,
      command: ['sh', '-c', repair, 'sh', ...everySecond.command],
    }),
    store(
      'etcd',
      { ...Object.fromEntries(members.map((one) => [one, etcd(one)])), notes: client('etcd') },
      { read: keys },
      members,
    ),
    store(
      'mariadb',
      {
        db: {
          command: ['/usr/sbin/mariadbd', ...mariadb, '--socket=/tmp/socket'],
          cwd: '/',
          user: 'nobody',
          server: {
            port: 3306,
            prepare: [
              'mariadb-install-db',
              ...mariadb,
              '--auth-root-authentication-method=normal',
              '--skip-test-db',
            ],
            protocol: mysql({ init }),
          },
        },
        notes: client('mysql'),
      },
      rows,
    ),
    store(
      'mongodb',
      {
        db: {
          command: [process.env.ORDEAL_MONGOD ?? 'mongod', '--dbpath={{scratch}}', '--quiet'],
          server: { port: 27017, protocol: mongodb() },
        },
        notes: client('mongodb'),
      },
      { collection: 'notes' },
    ),
  ].map((one) => [one.name, one]),
);

export default scenario({ ...stores[process.env.STORE ?? 'sqlite'], name: 'known-answers' });

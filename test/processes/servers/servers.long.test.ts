import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { flow, trial } from '../../../src/index.ts';
import { postgres } from '../../../src/postgres.ts';
import { hasSupervisor } from '../kit.ts';
import { stores } from './known-answers.ts';

const run = async (given, seed = 1) => (await trial(given, { seed })).result;
const causeOf = ({ violations, reason }) => violations[0]?.about.cause ?? reason;

/** One short fault, and little waiting. */
const brief = (store, script, env = {}) => ({
  ...store,
  machines: {
    ...store.machines,
    notes: {
      ...store.machines.notes,
      env: { ...store.machines.notes.env, ...env },
      catchUpWithinMs: 1_000,
    },
  },
  load: store.load.map((one) => ({ ...one, perSecond: 10 })),
  phases: { warmUpMs: 0, chaosMs: 2_500, calmMs: 0 },
  faults: { script },
});
const powerLoss = [{ kind: 'power-loss', target: 'db', atMs: 1_900, durationMs: 100 }];
const atWrite = (action, operation, atMs = 0) => ({
  kind: 'at-effect',
  target: 'notes',
  actions: [action],
  operation,
  atMs,
  durationMs: 1_000,
});

describe.runIf(hasSupervisor())('a real server', () => {
  it('PostgreSQL loses commits only with fsync=off', async () => {
    // Each commit rewrites the log's last page, so nothing is lost if the last write survives.
    for (const seed of [1, 2, 3]) {
      const cause = causeOf(await run(brief(stores['postgres-unsynced'], powerLoss), seed));
      if (!cause && seed < 3) continue;
      expect(cause).toBe('row-lost');
      expect(await run(brief(stores.postgres, powerLoss), seed)).toMatchObject({ verdict: 'pass' });
      return;
    }
  });

  it('Redis loses writes with appendfsync everysec', async () => {
    expect(causeOf(await run(brief(stores['redis-unsynced'], powerLoss)))).toBe('write-lost');
  });

  it.each([
    ['postgres', 'INSERT notes', 'No space left'],
    ['mariadb', 'INSERT notes', 'table is full'],
    ['mongodb', 'insert notes', 'No space left'],
    ['redis', 'SET', 'OOM'],
  ])(
    '%s has fault points, and loses only the write whose error is ignored',
    async (name, operation, error) => {
      const { violations, reason } = await run(
        brief(stores[name], [atWrite('fatal-error', operation)], { BUG: '1' }),
      );
      expect(violations, reason).toMatchObject([
        { property: 'flow-at-least-once', about: { count: 1 } },
      ]);
      expect(JSON.stringify(violations[0].evidence)).toContain(error);
    },
  );

  it('PostgreSQL checks invariants, and names the line of an init script that fails', async () => {
    const on = (options) =>
      run(
        brief(
          {
            ...stores.postgres,
            machines: { ...stores.postgres.machines, db: postgres({ real: true, ...options }) },
          },
          [],
        ),
      );
    const invariants = [
      { name: 'few', holds: 'select count(*) < 3 from notes', when: 'each-commit' },
    ];
    expect(causeOf(await on({ init: 'create table notes (id text)', invariants }))).toBe('few');
    expect(causeOf(await on({ init: 'select 1;\nselect x' }))).toMatch(/init: .*"x".*line 2/);
  });

  it('etcd forms a cluster, and replays exactly with ready and read', async () => {
    const given = brief(stores.etcd, [{ ...powerLoss[0], target: 'etcd1' }]);
    const [first, second] = [await run(given), await run(given)];
    expect(first).toMatchObject({ verdict: 'pass', digest: second.digest });
    expect(first.inexact).toBeUndefined();
  });

  it('faults reach gRPC, and the result says that it was not read', async () => {
    const notes = {
      command: ['sh', '-c', 'while :; do etcdctl --endpoints etcd:2379 put a b; sleep 0.5; done'],
    };
    const etcd = { command: ['etcd', '--data-dir={{scratch}}'], server: { port: 2379 } };
    const script = [{ ...atWrite('lost-response', 'HTTP/2 request to etcd'), durationMs: 2_500 }];
    const result = await run(
      brief({ ...stores.etcd, machines: { etcd, notes }, load: [], expect: [] }, script),
    );
    expect(JSON.stringify(result.faults)).toContain('"lost-response":1');
    expect(result.warnings).toContainEqual(
      expect.objectContaining({ rule: 'protocol-not-read', detail: 'etcd' }),
    );
  });

  it('prepare gives one trial from a warm and a cold cache, and sees an edit of its input', async () => {
    const cwd = mkdtempSync(join(tmpdir(), 'prepared-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const seen = [];
    const ready = ({ scratch }) => seen.push(readFileSync(join(scratch, 'input'), 'utf8'));
    const { db, notes } = stores.redis.machines;
    const server = { ...db.server, prepare: ['cp', 'input', '{{scratch}}'], ready };
    const given = brief({ ...stores.redis, machines: { db: { ...db, cwd, server }, notes } }, []);
    writeFileSync(join(cwd, 'input'), 'old');
    expect((await run(given)).digest).toBe((await run(given)).digest);
    writeFileSync(join(cwd, 'input'), 'newer');
    await run(given);
    expect(seen).toEqual(['old', 'old', 'newer']);
  });
});

describe.runIf(hasSupervisor())('the default faults on a real service with a file', () => {
  const code = `
import os, sys
from http.server import *
log = os.open("notes.txt", os.O_WRONLY | os.O_CREAT | os.O_APPEND | getattr(os, sys.argv[1]))
os.fsync(os.open(".", 0))
class Notes(BaseHTTPRequestHandler):
    def do_POST(self):
        os.write(log, self.rfile.read(int(self.headers["Content-Length"])) + b"\\n")
        self.send_response(204)
        self.end_headers()
HTTPServer(("", 3000), Notes).serve_forever()`;
  const { faults: _, ...base } = stores.sqlite;
  const service = (flag) => ({
    ...base,
    machines: { notes: { command: ['/usr/bin/python3', '-c', code, flag] } },
    expect: [
      flow({
        from: { http: base.load[0].http },
        to: { file: 'notes.txt' },
        id: ({ value }) => value,
      }),
    ],
    faults: { service: {} },
  });

  it.each([
    ['O_APPEND', 'write-lost'],
    ['O_SYNC', null],
  ])('with %s, the cause is %s', async (flag, cause) => {
    expect(causeOf(await run(service(flag), 3))).toBe(cause);
  });
});

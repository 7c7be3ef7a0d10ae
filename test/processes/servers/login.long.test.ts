import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { MongoClient } from 'mongodb';
import { describe, expect, it, vi } from 'vitest';
import { logIn as mongodbLogIn } from '../../../src/dependencies/mongodb/real/login.ts';
import { logIn as mysqlLogIn } from '../../../src/dependencies/mysql/real/login.ts';
import { logIn as postgresLogIn } from '../../../src/dependencies/postgres/real/login.ts';
import { logIn as redisLogIn } from '../../../src/dependencies/redis/real/login.ts';
import { trial } from '../../../src/index.ts';
import { mongodb } from '../../../src/mongodb.ts';
import { redis } from '../../../src/redis.ts';
import { LocalLine } from '../../../src/services/servers/own-line.ts';
import { hasSupervisor } from '../kit.ts';
import { stores } from './known-answers.ts';
import { plainServers } from './plain-servers.ts';

const password = 'pä$$/w@rd:1';
const [missing, wrong] = [/set server.login.password/, /correct server.login.password/];

/** Returns a function that logs in on a connection of its own. */
const clientOf = (logIn, port) => async (login) => {
  const line = new LocalLine(port, ({ write, close }) => {
    const socket = connect(port, '127.0.0.1').on('data', write).on('error', close);
    socket.on('close', close);
    return { onData: (bytes) => socket.write(bytes), onClose: () => socket.destroy() };
  });
  await logIn(line, login).finally(() => line.close());
};

const whenStarted = (act) => vi.waitFor(act, { timeout: 60_000, interval: 100 });

describe.runIf(hasSupervisor())('the login to a real server', () => {
  it('works for the default user of Redis, and for a user of its ACL', async () => {
    const acl = ['--user', 'app', 'on', '>other', '+@all'];
    const port = await plainServers.redis('--requirepass', password, ...acl);
    const logIn = clientOf(redisLogIn, port);
    await whenStarted(() => logIn({ password }));
    await logIn({ user: 'app', password: 'other' });
    await expect(logIn({ user: 'app', password })).rejects.toThrow(wrong);
    await expect(logIn({ user: 'app' })).rejects.toThrow(missing);
  });

  it('works for the three password methods of PostgreSQL', async () => {
    const methods = ['scram-sha-256', 'md5', 'password'];
    const port = await plainServers.postgres((program, options) => {
      const roles = methods.flatMap((one) => [
        `set password_encryption = '${one === 'md5' ? one : methods[0]}'`,
        `create user "${one}" password '${password}'`,
      ]);
      const input = `${roles.join('\n')}\n`;
      execFileSync(program, ['--single', '-F', '-D', 'data', 'postgres'], { ...options, input });
      const rules = methods.map((one) => `host all "${one}" 127.0.0.1/32 ${one}\n`);
      writeFileSync(join(options.cwd, 'data/pg_hba.conf'), rules.join(''));
    });
    const logIn = clientOf(postgresLogIn, port);
    await whenStarted(() => logIn({ user: 'md5', password }));
    for (const user of methods) {
      await logIn({ user, password });
      await expect(logIn({ user, password: 'other' })).rejects.toThrow(wrong);
      await expect(logIn({ user })).rejects.toThrow(missing);
    }
  });

  it('works for MariaDB', async () => {
    const port = await plainServers.mysql((dir) => {
      writeFileSync(join(dir, 'init'), `create user app@'127.0.0.1' identified by '${password}';`);
      return [`--init-file=${dir}/init`];
    });
    const logIn = clientOf(mysqlLogIn, port);
    await whenStarted(() => logIn({ user: 'app', password }));
    await expect(logIn({ user: 'app', password: 'other' })).rejects.toThrow(wrong);
    await expect(logIn({ user: 'app' })).rejects.toThrow(missing);
  });

  it('works for both SCRAM mechanisms of MongoDB, and for another authSource', async () => {
    const port = await plainServers.mongodb();
    const client = await MongoClient.connect(`mongodb://127.0.0.1:${port}`, {
      heartbeatFrequencyMS: 500,
    });
    const create = (database, createUser, mechanism) =>
      client
        .db(database)
        .command({ createUser, pwd: password, roles: [], mechanisms: [mechanism] });
    await create('admin', 'root', 'SCRAM-SHA-256');
    await create('shop', 'a,b=c', 'SCRAM-SHA-1');
    await client.close();
    const logIn = clientOf(mongodbLogIn, port);
    await logIn({ password });
    await logIn({ user: 'a,b=c', password, authSource: 'shop' });
    await expect(logIn({ password: 'other' })).rejects.toThrow(wrong);
    await expect(logIn({ user: 'a,b=c', password })).rejects.toThrow(/authSource is admin/);
    expect(mongodb().dependency.env('db', { password }).MONGO_URL).toBe(
      `mongodb://root:${encodeURIComponent(password)}@db:27017/app?authSource=admin`,
    );
  });

  it('uses the requirepass of redis(), and names the field if the password is missing', async () => {
    const db = redis({ real: { settings: { requirepass: 'hunter' } } });
    const run = async (server) => {
      const machines = { ...stores.redis.machines, db: { ...db, server } };
      const phases = { warmUpMs: 0, chaosMs: 1_000, calmMs: 0 };
      const faults = { script: [{ kind: 'crash', target: 'db', atMs: 0, durationMs: 100 }] };
      const { result } = await trial({ ...stores.redis, machines, phases, faults }, { seed: 1 });
      expect(JSON.stringify(result)).not.toContain('hunter');
      return result;
    };
    expect(await run(db.server)).toMatchObject({ verdict: 'pass' });
    expect((await run({ ...db.server, login: undefined })).reason).toMatch(missing);
  });
});

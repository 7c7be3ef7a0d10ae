import * as fs from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { busybox, canRunImages, folderWith, run, serving, useOwnFolder } from './machine-kit.ts';

useOwnFolder();

/** An entry script that initializes /data once, and prints what it has. */
const initializing = (once) =>
  serving(`test -e /data || { mkdir /data; chown db:db /data; ${once}; echo initialized; }
    echo $(stat -c %u /data) $(cat /data/value)`);
const client = (script = ':') => ({ image: busybox({ Cmd: serving(script) }) });
const server = (fields, config) => ({ image: busybox(config), server: { port: 80 }, ...fields });

describe.runIf(canRunImages())('a server from an image', () => {
  it('is initialized before the trial, once for each content of its mounts', async () => {
    const cwd = folderWith({ seed: 'first' });
    const db = server({
      cwd,
      mounts: { '/seed': 'seed' },
      command: initializing(
        'cat /seed >/data/value; rm /www/index.html; wget -q http://maker.test || :',
      ),
    });
    const machines = { db, app: client('wget -qO- http://db || :') };
    const [cold, warm] = [await run(machines), await run(machines)];
    expect(cold.output).toEqual({ db: ['70 first'], app: [expect.stringContaining('404')] });
    expect(warm.result.digest).toBe(cold.result.digest);
    expect(Object.keys(cold.result.toolchain.files)).toEqual(['the image of db']);
    fs.writeFileSync(join(cwd, 'seed'), 'second');
    expect((await run(machines)).output.db).toEqual(['70 second']);
  });

  it('is initialized in the trial if it writes to a mounted file', async () => {
    const mount = { cwd: folderWith({ value: 'base\n' }), mounts: { '/value': 'value' } };
    const db = server({
      ...mount,
      command: initializing('echo more >>/value; ln -s /value /data'),
    });
    expect((await run({ db, app: client() })).output.db).toEqual(['initialized', '70 base more']);
  });

  it('is initialized again on an empty disk', async () => {
    const db = server({ command: initializing('echo value >/data/value') });
    const wipe = { kind: 'wipe', target: 'db', atMs: 0, durationMs: 100 };
    const { output } = await run({ db, app: client() }, [wipe]);
    expect(output.db).toEqual(['70 value', 'initialized', '70 value']);
  });

  it('is initialized in the trial, after its dependsOn, if it needs another machine', async () => {
    const { output } = await run({
      db: server({
        command: initializing('wget -qO /data/value http://slow'),
        dependsOn: ['slow'],
      }),
      slow: server({ command: serving('sleep 20') }),
      app: client(),
    });
    expect(output.db).toEqual(['initialized', '70 hello']);
  });

  it('gets none of the variables that lead a service to its servers', async () => {
    const command = serving('echo "[$BROKERS$PORT$HOST] $HOSTNAME"');
    const machines = { db: server({ command }), app: { image: busybox(), command } };
    const { output } = await run(machines, [], { cluster: {} });
    expect(output).toMatchObject({
      db: ['[] db'],
      app: [expect.stringMatching(/^\[.*:9092\] app/)],
    });
  });

  it('sees a connection come from the client’s address, and not from loopback', async () => {
    const db = server({ command: serving('echo D:127.0.0.1 >/etc/httpd.conf') });
    const app = client('wget -qO- http://db || :');
    const local = { ...db, healthCheck: ['sh', '-c', 'wget http://127.0.0.1 2>&1 | grep 403'] };
    expect((await run({ db: local, app })).output.app).toEqual(['hello']);
  });

  it('is not ready while it listens only on loopback', async () => {
    const db = server({ command: serving(':', '127.0.0.1:80') });
    expect((await run({ db, app: client() })).result.reason).toMatch(
      /db was not ready .* does not listen on port 80 of an address other than loopback/,
    );
  });

  it("is ready when the image's health check succeeds", async () => {
    const command = serving('rm -f /www/ready; (sleep 9; echo yes >/www/ready) & :');
    const config = { Healthcheck: { Test: ['CMD', 'cat', '/www/ready'] } };
    const app = client('wget -qO- http://db/ready || :');
    expect((await run({ db: server({ command }, config), app })).output.app).toEqual(['yes']);
    const unchecked = server({ command, healthCheck: false }, config);
    expect((await run({ db: unchecked, app })).output.app[0]).toContain('404');
  });

  it.each([
    [['cat', '/none'], /its healthCheck fails with exit code 1 \(cat: .*\/none/],
    [['sleep', '1000'], /its healthCheck fails with exit code 137/],
  ])('makes the trial inconclusive if its health check fails: %o', async (healthCheck, reason) => {
    const { result } = await run({
      db: server({ command: serving(), healthCheck }),
      app: client(),
    });
    expect(result).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringMatching(reason),
    });
  });
});

describe.runIf(canRunImages())('a service with dependsOn', () => {
  const late = 'httpd -h /www -p 81; sleep 9; echo yes >/www/ready';
  const app = () => ({ ...client('wget -qO- http://api:81/ready || :'), dependsOn: ['api'] });

  it('waits for the health check of the other service', async () => {
    const api = { ...client(late), healthCheck: ['test', '-e', '/www/ready'] };
    expect((await run({ app: app(), api })).output.app).toEqual(['yes']);
  });

  it('otherwise waits until the other service listens', async () => {
    const { output } = await run({ app: app(), api: client(`sleep 9; ${late}`) });
    expect(output.app).toEqual([expect.stringContaining('404')]);
  });

  it("waits for the end of a set-up program, and not for its image's health check", async () => {
    const image = busybox({ Healthcheck: { Test: ['CMD', 'false'] }, Cmd: ['echo', 'done'] });
    const { output } = await run({
      app: { ...client('echo up'), dependsOn: ['job'] },
      job: { image, setUp: true },
    });
    expect(output).toEqual({ job: ['done'], app: ['up'] });
  });

  it('starts without the other service if a scripted fault delays that one', async () => {
    const api = { ...client(late), healthCheck: ['test', '-e', '/www/ready'] };
    const { result, output } = await run({ app: app(), api }, [
      { kind: 'late-start', target: 'api', atMs: 0, durationMs: 1_000 },
    ]);
    expect(output.app).toEqual([expect.stringContaining('wget:')]);
    expect(result.reason).not.toContain('healthCheck');
  });

  it('does not start if that health check fails', async () => {
    const { result, output } = await run({
      app: app(),
      api: { ...client(), healthCheck: ['false'] },
    });
    expect(result.reason).toMatch(/api was not healthy within 130 s.*machines.api.healthCheck/);
    expect(output.app).toBeUndefined();
  });
});

/** Real servers outside any trial. Each runs on a free loopback port, until its test ends. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { postgres } from '../../../src/postgres.ts';

/** Returns the port. The server may not listen yet. */
async function serve(commandOf, asUser = {}) {
  const dir = mkdtempSync(join(tmpdir(), 'server-'));
  chmodSync(dir, 0o777);
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  const { port } = probe.address();
  await once(probe.close(), 'close');
  const [program, ...args] = commandOf(dir, String(port));
  const server = spawn(program, args, { stdio: 'ignore', cwd: dir, ...asUser });
  const exited = once(server, 'exit');
  onTestFinished(async () => {
    server.kill(program.endsWith('postgres') ? 'SIGQUIT' : 'SIGKILL');
    await exited;
    rmSync(dir, { recursive: true, maxRetries: 5 });
  });
  return port;
}

/** `prepare` gets the server's folder before the start. */
export const plainServers = {
  redis: (...flags) =>
    serve((_, port) => ['redis-server', '--port', port, '--bind', '127.0.0.1', ...flags]),

  postgres(prepare = (_program, _options) => {}) {
    const program = postgres({ real: true }).command[4];
    const asUser = process.getuid() === 0 ? { uid: 65_534, gid: 65_534 } : {};
    return serve((cwd, port) => {
      const options = { cwd, stdio: 'pipe', ...asUser };
      const initdb = program.replace(/postgres$/, 'initdb');
      execFileSync(initdb, ['-D', 'data', '-U', 'postgres', '-E', 'UTF8', '--no-sync'], options);
      prepare(program, options);
      return [program, '-F', '-D', 'data', '-h', '127.0.0.1', '-p', port, '-k', ''];
    }, asUser);
  },

  mysql: (flagsOf = (_dir) => []) =>
    serve((dir, port) => {
      const flags = ['--no-defaults', `--datadir=${dir}/data`, '--innodb-log-file-size=8M'];
      flags.push('--innodb-flush-method=nosync', '--skip-sync-frm');
      const install = ['--skip-test-db', '--auth-root-authentication-method=normal'];
      execFileSync('mariadb-install-db', [...flags, ...install], { stdio: 'pipe' });
      flags.push('--user=root', `--socket=${dir}/socket`, ...flagsOf(dir));
      return ['/usr/sbin/mariadbd', ...flags, '--bind-address=127.0.0.1', `--port=${port}`];
    }),

  mongodb: () =>
    serve((dir, port) => [
      process.env.ORDEAL_MONGOD ?? 'mongod',
      ...[`--dbpath=${dir}`, `--port=${port}`, '--bind_ip=127.0.0.1', '--nounixsocket'],
    ]),
};

/** The machine of `postgres({ real })`. */

import { isDirectory, isFile, namesIn } from '../../../node-runtime/loader/package-files.ts';
import { type RealServerMachine, realOptionsOf } from '../../../services/commands/real-option.ts';
import type { DependencyMachine } from '../../../services/context/dependency.ts';

/** Debian and Ubuntu have the server's programs there, and not on the PATH. */
const versions = '/usr/lib/postgresql';

const usualSettings = {
  listen_addresses: '127.0.0.1',
  unix_socket_directories: '',
  shared_buffers: '16MB',
  wal_level: 'logical',
  jit: 'off',
  // A client that has lost power loses its locks, as with the embedded server.
  tcp_keepalives_idle: 5,
  tcp_keepalives_interval: 1,
  tcp_keepalives_count: 5,
};

/** At SIGTERM, PostgreSQL would wait for all of its clients to leave. */
const fastShutdown = '"$@" & trap "kill -INT $!; wait; exit 143" TERM; wait $!';

const installed = (): string =>
  (isDirectory(versions) ? namesIn(versions) : [])
    .toSorted((a, b) => Number(b) - Number(a))
    .map((version) => `${versions}/${version}/bin/postgres`)
    .find(isFile) ?? 'postgres';

export function realPostgres(real: unknown, protocol: DependencyMachine): RealServerMachine {
  const { program = installed(), settings } = realOptionsOf('postgres', real);
  const flags = Object.entries({ ...usualSettings, ...settings }).map(
    ([name, value]) => `--${name}=${value}`,
  );
  const initdb = program.replace(/[^/]*$/, 'initdb');
  const data = ['-D', '{{scratch}}/data'];
  return {
    command: ['/bin/sh', '-c', fastShutdown, 'sh', program, ...data, '-p', '{{port}}', ...flags],
    cwd: '/',
    user: 'nobody',
    defaultEnv: false,
    server: {
      port: protocol.dependency.port!,
      prepare: [
        initdb,
        ...data,
        '-U',
        'postgres',
        '-A',
        'trust',
        '-E',
        'UTF8',
        '--no-sync',
        '--wal-segsize=1',
      ],
      protocol,
      survivesPowerLoss: true,
    },
  };
}

/**
 * Records the interleavings on a temporary PostgreSQL server, which has only a Unix socket.
 * Usage: node tools/postgres/record.mjs [folder of initdb and pg_ctl]
 */
import { execFileSync } from 'node:child_process';
import { chownSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { outcomes } from './run.mjs';

const folder = mkdtempSync(join(tmpdir(), 'ordeal-postgres-'));
// PostgreSQL does not run as root.
const user = process.getuid() === 0 ? { uid: 65_534, gid: 65_534 } : {};
if (user.uid) chownSync(folder, user.uid, user.gid);
const run = (program, ...values) =>
  execFileSync(join(process.argv[2] ?? '', program), values, { ...user, cwd: folder });

try {
  run('initdb', '-D', 'data', '-U', 'postgres', '-A', 'trust', '--no-sync');
  run('pg_ctl', 'start', '-D', 'data', '-l', 'log', '-o', `-h '' -p 5432 -k '${folder}'`);
  try {
    let text = `# ${run('postgres', '--version')}`;
    for await (const line of outcomes({ host: folder, port: 5432, user: 'postgres' }))
      text += `${line}\n`;
    writeFileSync(
      new URL('../../test/dependencies/postgres/interleavings.txt', import.meta.url),
      text,
    );
  } finally {
    run('pg_ctl', 'stop', '-D', 'data', '-m', 'immediate');
  }
} finally {
  rmSync(folder, { recursive: true });
}

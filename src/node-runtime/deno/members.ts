/** The members of `Deno`. docs/reference/deno-and-bun.md is generated from these lists. */
import { addonAdvice } from '../loader/refused.ts';
import type { MemberGroups } from '../runtimes/unsupported.ts';

const withSync = (names: string): string => names.replace(/\w+/g, '$& $&Sync');

export const denoVersion = '2.9.6';

export const denoSupported: MemberGroups = [
  ['serve', 'HTTP/1.1. An entry whose default export has `fetch` is served on port 8000.'],
  ['listen connect', 'TCP on the simulated network.'],
  ['listenTls connectTls startTls', 'Plain connections. Nothing is encrypted.'],
  [withSync('readFile readTextFile writeFile writeTextFile open create'), 'The simulated disk.'],
  [
    withSync('readDir mkdir remove rename copyFile makeTempDir makeTempFile'),
    'The simulated disk.',
  ],
  [withSync('stat lstat realPath truncate chmod chown utime'), 'As in `node:fs`.'],
  [
    'FsFile SeekMode stdin stdout stderr',
    'No file locks and no terminal. Standard input is empty.',
  ],
  ['env args cwd chdir mainModule execPath pid ppid uid gid umask', 'The simulated process.'],
  ['exit exitCode kill addSignalListener removeSignalListener', 'As on `process`.'],
  ['refTimer unrefTimer', 'Virtual time.'],
  ['hostname osRelease osUptime loadavg memoryUsage cpuUsage', 'As in `node:os` and `process`.'],
  ['version build noColor errors inspect', '`inspect` formats as `node:util` does.'],
  ['permissions', 'Every permission is granted.'],
];

export const denoUnsupported: MemberGroups = [
  [
    'Command ChildProcess Process run spawn spawnAndWait spawnAndWaitSync',
    'a machine runs one process; start another machine for the other program',
  ],
  ['dlopen UnsafeCallback UnsafePointer UnsafePointerView UnsafeFnPointer', addonAdvice],
  [withSync('link symlink readLink'), 'the simulated disk has no links; copy the file'],
  ['watchFs', 'poll the file with Deno.stat'],
  ['upgradeWebSocket', 'use the package ws on a node:http server'],
  ['serveHttp', 'use Deno.serve'],
  ['HttpClient createHttpClient', 'call fetch without a client'],
  ['resolveDns', 'use node:dns'],
  ['listenDatagram', 'the simulated network carries TCP only'],
  ['systemMemoryInfo networkInterfaces', 'use node:os'],
  ['consoleSize isatty', 'a simulated machine has no terminal'],
  ['Permissions PermissionStatus', 'use Deno.permissions'],
  ['openKv', 'use a database on another machine of the scenario'],
  ['cron', 'use setInterval'],
  ['telemetry', 'use the OpenTelemetry SDK from npm'],
  ['test bench lint', 'tests run outside of the simulation'],
];

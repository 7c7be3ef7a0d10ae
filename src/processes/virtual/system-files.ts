/** The /proc and /sys of a supervised process: one core and 8 GiB, which never change. */

import type { Root } from '../files/root.ts';

const memory = {
  MemTotal: 8,
  MemFree: 4,
  MemAvailable: 4,
  Buffers: 0,
  Cached: 0,
  SwapTotal: 0,
  SwapFree: 0,
};
const mounts = 'overlay / overlay rw 0 0\n';

const ofProc: Record<string, string> = {
  meminfo: Object.entries(memory)
    .map(([name, gib]) => `${name}: ${gib << 20} kB\n`)
    .join(''),
  stat: 'cpu  1 0 1 1 0 0 0 0 0 0\ncpu0 1 0 1 1 0 0 0 0 0 0\nbtime 1767224600\n',
  loadavg: '0.00 0.00 0.00 1/1 1\n',
  uptime: '1000.00 1000.00\n',
  cpuinfo: 'processor\t: 0\nmodel name\t: virtual\ncpu MHz\t\t: 2000.000\n\n',
  version: 'Linux version 5.11.0\n',
  mounts,
  'self/mounts': mounts,
  'self/stat': `2 (program) R 1 2 2 0 -1 0 0 0 0 0 1 1 0 0 20 0 1 0 100000 4096 1${' 0'.repeat(28)}\n`,
  'self/statm': '1 1 1 1 0 1 0\n',
  'self/status': 'Name:\tprogram\nVmSize:\t4 kB\nVmRSS:\t4 kB\nVmData:\t4 kB\nThreads:\t1\n',
  'self/io': 'read_bytes: 0\nwrite_bytes: 0\n',
  'sys/net/core/somaxconn': '4096\n',
};

/** These are the kernel's. */
const stable = ['fd', 'maps', 'exe', 'auxv', 'cmdline', 'environ', 'limits', 'task'];

export function addSystemFiles(root: Root): void {
  for (const [name, text] of Object.entries(ofProc)) root.write(`/ordeal/proc/${name}`, text);
  for (const name of stable) root.link(`/ordeal/proc/self/${name}`, `/proc/self/${name}`);
  for (const name of ['online', 'possible', 'present'])
    root.write(`/sys/devices/system/cpu/${name}`, '0\n');
}

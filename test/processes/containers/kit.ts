/** Runs the command with a container's mounts and capabilities, in a namespace of its own. */

import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { phases } from '../kit.ts';

export const bin = join(import.meta.dirname, '../../../bin/ordeal.js');
export const dockerLacks = '-sys_admin,-net_admin,-sys_ptrace';

/** A folder with `project`, and with empty folders for the layers of overlays. */
export function newFolder() {
  const top = fs.mkdtempSync(join(tmpdir(), 'ordeal-container-'));
  onTestFinished(() => fs.rmSync(top, { recursive: true }));
  fs.chmodSync(top, 0o755);
  for (const name of ['project/inner', 'empty', 'upper', 'upper-work', 'tmp', 'cache'])
    fs.mkdirSync(join(top, name), { recursive: true });
  fs.writeFileSync(join(top, 'project/package.json'), '{ "type": "module" }');
  return top;
}

/** A machine that runs a script, and then waits. */
export const shell = (script, more = {}) => ({
  command: ['sh', '-c', `${script}; exec sleep 100`],
  mayIdle: true,
  ...more,
});

/** `setUp` is a shell script that runs in `top`, with all capabilities. */
export function ordeal(top, words, { setUp = ':', lacks = dockerLacks, env = {} } = {}) {
  const command = ['setpriv', `--bounding-set=${lacks}`, '--inh-caps=-all', process.execPath, bin];
  const script = `set -e; ${setUp}; cd project; exec "$@"`;
  return spawnSync('unshare', ['-m', 'sh', '-c', script, 'sh', ...command, ...words], {
    cwd: top,
    env: { ...process.env, ...env },
    encoding: 'utf8',
  });
}

export function writeScenario(top, machines, more = {}) {
  const given = { name: 'look', description: 'A program prints what it sees.', cluster: false };
  const all = { ...given, phases, faults: {}, sharedFiles: false, machines, ...more };
  fs.writeFileSync(join(top, 'project/look.ts'), `export default ${JSON.stringify(all)};`);
}

/** The result of seed 1, with the `output` of all processes, and the `outputs` by machine. */
export function resultIn(top, options) {
  const words = ['run', 'look.ts', '--seed', '1', '-j', '1', '--no-shrink', '--reporter', 'json'];
  const { stdout, stderr } = ordeal(top, words, options);
  if (!stdout.startsWith('{')) throw new Error(stderr);
  const [result] = JSON.parse(stdout).runs;
  const outputs = Object.fromEntries(result.processes.map((one) => [one.machine, one.output]));
  return { ...result, outputs, output: Object.values(outputs).flat() };
}

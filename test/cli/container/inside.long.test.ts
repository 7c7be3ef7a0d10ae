/** The container's side of `--in-container`. Setting ORDEAL_CONTAINER_HOST simulates it. */

import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { hostVariable } from '../../../src/processes/container/host.ts';
import { bin, shell, writeScenario } from '../../processes/containers/kit.ts';
import { hasSupervisor } from '../../processes/kit.ts';
import { folderWith } from './kit.ts';

const command = ['npx', 'ordeal', '--in-container'];
const host = { isWindows: false, arch: process.arch, command };
const inside = { [hostVariable]: JSON.stringify(host) };

function run(machine: object, variables: Record<string, string>) {
  const top = folderWith({
    'project/package.json': '{ "type": "module" }',
    'project/for-macos': Buffer.from('cffaedfe', 'hex'),
  });
  writeScenario(top, { one: machine });
  const words = 'run look.ts --seed 1 -j 1 --no-shrink --reporter json'.split(' ');
  const env = { ...process.env, ...variables };
  const options = { cwd: `${top}/project`, env, encoding: 'utf8' } as const;
  return spawnSync(process.execPath, [bin, ...words], options);
}

describe.runIf(hasSupervisor())('a command in the container of --in-container', () => {
  it('gives a process the same variables, and a trial the same digest', () => {
    const [without, within] = [{}, inside].map((variables) => {
      const [result] = JSON.parse(run(shell('env | grep -c ORDEAL_CON'), variables).stdout).runs;
      return { digest: result.digest, output: result.processes[0].output.join() };
    });
    expect(within!.output).toMatch(/\b0$/);
    expect(within).toEqual(without);
  });

  it('prints commands that have the flag', () => {
    const { stdout } = run({ command: ['false'] }, inside);
    expect(stdout).toContain('npx ordeal --in-container replay look.ts');
  });

  it.each([
    ['./for-macos', 'is a program for macOS'],
    ['not-in-the-image', 'provide it in the container'],
  ])('rejects the program %s, with `image` as a remedy', (program, text) => {
    const { status, stderr } = run({ command: [program] }, inside);
    expect(stderr).toMatch(new RegExp(`${text}.*\`image\``));
    expect(status).toBe(64);
  });
});

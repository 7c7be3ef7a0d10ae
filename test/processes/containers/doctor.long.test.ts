import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { hasSupervisor } from '../kit.ts';
import { bin, newFolder, shell, writeScenario } from './kit.ts';

const ordeal = (top, words, env, program = bin) =>
  spawnSync(process.execPath, [program, ...words], {
    cwd: join(top, 'project'),
    env: { ...process.env, ...env },
    encoding: 'utf8',
  });

function doctor(top, env) {
  const { stdout, status } = ordeal(top, ['doctor', '--json'], env);
  const found = JSON.parse(stdout);
  return { ...found, status, of: Object.fromEntries(found.checks.map((one) => [one.name, one])) };
}

describe.runIf(hasSupervisor())('ordeal doctor', () => {
  it('passes on this host, and names the programs that images lack', () => {
    const top = newFolder();
    fs.writeFileSync(join(top, 'empty/umoci'), '', { mode: 0o755 });
    const { status, ok, of, programs, containers } = doctor(top, { PATH: join(top, 'empty') });
    expect([status, ok]).toEqual([0, true]);
    const working = ['simulated-services', 'virtual-clock', 'isolation', 'user', 'shared-files'];
    for (const name of [...working, 'temporary-files', 'image-archives'])
      expect(of[name]).toMatchObject({ works: true, remedy: null });
    expect(of['image-names'].remedy).toContain('install Docker or Podman');
    const umoci = join(top, 'empty/umoci');
    expect(programs).toEqual({ docker: null, podman: null, umoci, skopeo: null });
    expect([containers.seccompProfile, containers.dockerfile].every(fs.existsSync)).toBe(true);
  });

  it('fails if a variable turns off the virtual clock', () => {
    const { status, stdout } = ordeal(newFolder(), ['doctor'], { ORDEAL_REAL_TIME: '1' });
    expect(stdout).toMatch(/^✗ virtual-clock +ORDEAL_REAL_TIME is set$/m);
    expect(stdout).toMatch(/^For virtual-clock.*:\n {2}unset ORDEAL_REAL_TIME$/m);
    expect(status).toBe(2);
  });

  it('names a compiler that is too old, as does a run that needs the supervisor', () => {
    const top = newFolder();
    const compiler = join(top, 'old-cc');
    const script = 'case "$*" in *-std=gnu23*) exit 1 ;; --version) echo "gcc 12.2.0" ;; esac';
    fs.writeFileSync(compiler, `#!/bin/sh\n${script}`, { mode: 0o755 });
    // No cache has a supervisor that was compiled from the sources of this copy.
    const [checkout, copy] = [join(bin, '../..'), join(top, 'ordeal')];
    expect(ordeal(top, ['--version'], {}).status).toBe(0);
    for (const name of ['bin', 'dist', 'native', 'package.json'])
      fs.cpSync(join(checkout, name), join(copy, name), {
        recursive: true,
        filter: (path) => !/dist\/supervisor|\.d\.ts$/.test(path),
      });
    fs.symlinkSync(join(checkout, 'node_modules'), join(copy, 'node_modules'));
    fs.appendFileSync(join(copy, 'native/base.h'), '\n');
    const run = (...words) => ordeal(top, words, { CC: compiler }, join(copy, 'bin/ordeal.js'));

    const [found, remedy] = ['too old for C23: gcc 12.2.0', 'install GCC 14 or later'];
    const { stdout, status } = run('doctor');
    expect(stdout).toMatch(new RegExp(`^✗ virtual-clock .*${found}$`, 'm'));
    expect([stdout, status]).toEqual([expect.stringContaining(remedy), 2]);
    writeScenario(top, { one: shell('true') });
    expect(run('run', 'look.ts', '--verify').stderr).toMatch(new RegExp(`${found}.*${remedy}`));
  });

  it('gives the remedy that other commands give when they start nothing', () => {
    const top = newFolder();
    const env = { ORDEAL_SUPERVISOR: '/bin/false' };
    const { status, of } = doctor(top, env);
    const { remedy } = of['virtual-clock'];
    expect([status, of['simulated-services'].works]).toEqual([2, true]);
    expect(remedy).toContain('unset ORDEAL_SUPERVISOR');

    const command = ['node', '-e', 'http.createServer((_, it) => it.end()).listen(8080)'];
    writeScenario(top, { one: { command } });
    for (const words of [
      ['run', 'look.ts'],
      ['replay', 'look.ts', '--seed', '1'],
      ['init', '--command', 'sleep 1'],
    ])
      expect(ordeal(top, words, env)).toMatchObject({
        status: 64,
        stderr: expect.stringContaining(remedy),
      });
  });
});

/** The host's side of `--in-container`. test/runtimes/container-flag.sh uses a real engine. */

import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { containerWords, seccompProfile } from '../../../src/processes/doctor/remedy.ts';
import { bin } from '../../processes/containers/kit.ts';
import { folderWith } from './kit.ts';

/** It has no image. RUN is what its `run` does, in the folder that the host shares with it. */
const docker = `#!/bin/sh
PATH=/usr/bin:/bin top=\${0%/bin/docker}
echo "$DOCKER_DEFAULT_PLATFORM$*" >>"$top/calls"
case $1 in
  info) [ -z "$STOPPED" ] || { echo 'no daemon' >&2; exit 1; } ;;
  image) exit 1 ;;
  run) cd "$top"/cache/ordeal/container-* && cp job.json "$top" && eval "$RUN" ;;
esac`;

function ordeal(line: string, variables: Record<string, string> = {}) {
  const top = folderWith({ 'bin/docker': docker, 'shop/package.json': '{}', calls: '' });
  const env = { PATH: join(top, 'bin'), XDG_CACHE_HOME: join(top, 'cache'), ...variables };
  const options = { cwd: join(top, 'shop'), env, encoding: 'utf8' } as const;
  const read = (name: string): string => fs.readFileSync(join(top, name), 'utf8');
  const ended = spawnSync(process.execPath, [bin, ...line.split(' ')], options);
  const call = (name: string): string | undefined =>
    read('calls').match(new RegExp(`^${name} .*`, 'm'))?.[0];
  return { ...ended, top, read, call };
}

describe('--in-container with Docker', () => {
  it('builds the default image, runs the command with the documented flags, and cleans up', () => {
    const { status, stdout, top, read, call } = ordeal('run --in-container a.ts --runs 2', {
      RUN: 'echo inside; printf 1 >exit-code; exit 1',
      PASSWORD: 'secret',
      DOCKER_DEFAULT_PLATFORM: 'linux/amd64',
    });
    expect({ status, stdout }).toEqual({ status: 1, stdout: 'inside\n' });
    const [, image] = /--tag (\S+) --file \S+templates\/container\/Dockerfile/.exec(
      call('build')!,
    )!;
    expect(call('run')).toContain(containerWords('docker', seccompProfile()).join(' '));
    expect(call('run')).toContain(`type=bind,source=${top}/shop,target=${top}/shop `);
    expect(call('run')).toContain(`--workdir ${top}/shop --entrypoint node ${image} `);
    expect(read('calls')).not.toMatch(/secret|amd64/);
    expect(JSON.parse(read('job.json'))).toMatchObject({
      words: [bin, 'run', 'a.ts', '--runs', '2'],
      env: { PASSWORD: 'secret' },
    });
    expect(call('rm')).toBe(`rm --force --volumes ${/--name (\S+)/.exec(call('run')!)![1]}`);
    expect(fs.readdirSync(join(top, 'cache/ordeal'))).toEqual([]);
  });

  it('uses the image that ORDEAL_CONTAINER_IMAGE names', () => {
    const variables = { ORDEAL_CONTAINER_IMAGE: 'shop/tools:2', RUN: 'printf 0 >exit-code' };
    const { status, call } = ordeal('--in-container docs', variables);
    expect([status, call('build')]).toEqual([0, undefined]);
    expect(call('run')).toContain('--entrypoint node shop/tools:2 ');
  });

  it.each([
    [{ PATH: '/none' }, 64, 'install Docker or Podman'],
    [{ STOPPED: '1' }, 64, 'docker (no daemon) did not work: start it'],
    [{ ORDEAL_CONTAINER_IMAGE: './none' }, 64, 'none is not a file'],
    [{ ORDEAL_CONTAINER_INSTALL: 'yes' }, 64, 'set it to 1, or unset it'],
    [{ RUN: 'exit 125' }, 64, 'docker could not start a container'],
    [{ RUN: 'exit 1' }, 64, 'node did not start'],
    [{ RUN: 'rm job.json; exit 137' }, 70, 'the container ended before the command did'],
    [{ RUN: 'rm job.json; : >exit-code; exit 1' }, 70, 'ended before the command did'],
  ])('with %o exits with %i, and says "%s"', (variables, code, text) => {
    const { status, stderr } = ordeal('run --in-container', variables);
    expect(stderr).toContain(text);
    expect(status).toBe(code);
  });

  it.each(['serve', 'play', 'replay a.ts --seed 1 --debug'])('is rejected for "%s"', (line) => {
    const { status, stderr, read } = ordeal(`${line} --in-container`);
    expect(stderr).toMatch(/omit (the flag|--in-container)/);
    expect([status, read('calls')]).toEqual([64, '']);
  });
});

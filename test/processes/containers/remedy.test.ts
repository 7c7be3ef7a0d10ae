import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { containerFlags, remedyFor, seccompProfile } from '../../../src/processes/doctor/remedy.ts';
import { packageFile } from '../../../src/processes/package-paths.ts';

const host = ({ settings = {}, ...more }) => ({
  platform: 'linux x64',
  kernel: '6.8.0-45-generic',
  engine: null,
  isConfined: false,
  holdsLayers: true,
  setting: (name) => settings[name] ?? '',
  ...more,
});
const denied = 'unshare: Operation not permitted';
const docker = { engine: 'docker', isConfined: true };
const ubuntu = { settings: { 'kernel.apparmor_restrict_unprivileged_userns': '1' } };
const flags = (engine) =>
  `start the container with \`${containerFlags(engine)}\` (ordeal docs containers)`;
const sysctl = 'run `sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0`';
const useFlag = 'add `--in-container` to the command (ordeal docs containers)';
const overlay = 'overlay mount of /app: Invalid argument';

describe('the remedy', () => {
  it.each([
    [denied, docker, flags('docker')],
    ['proc mount of proc: Operation not permitted', docker, flags('docker')],
    [denied, { ...docker, engine: 'podman' }, flags('podman')],
    ['/proc/self/setgroups: Permission denied', ubuntu, sysctl],
    [denied, { ...docker, ...ubuntu }, `${flags('docker')}, and ${sysctl} on the container's host`],
    [denied, { engine: 'docker', ...ubuntu }, `${sysctl} on the container's host`],
    ['ip is missing', docker, 'install iproute2'],
    ['unshare is missing', docker, `install util-linux 2.35 or later, and ${flags('docker')}`],
    ['only Linux has namespaces', { platform: 'win32 x64' }, `${useFlag}, or run Ordeal in WSL`],
    ['it needs Linux on x86-64 or arm64', { platform: 'darwin arm64' }, useFlag],
    ['ip is missing', {}, `install iproute2, or ${useFlag}`],
    [denied, { ...docker, ...ubuntu, isOwn: true }, `${sysctl} on the container's host`],
  ])('for "%s" on %o is exact', (failure, limits, remedy) => {
    expect(remedyFor(failure, host(limits))).toBe(remedy);
  });

  it.each([
    [denied, { settings: { 'user.max_user_namespaces': '0' } }, 'user.max_user_namespaces=15000'],
    [denied, {}, 'allow user namespaces'],
    ['ptrace: Operation not permitted', { settings: { 'kernel.yama.ptrace_scope': '2' } }, '=1`'],
    ['uid_map: Operation not permitted, because root lacks SETFCAP', docker, '--cap-add SETFCAP'],
    [overlay, { ...docker, holdsLayers: false }, 'with `-v /tmp`'],
    [overlay, { holdsLayers: false }, 'set TMPDIR'],
    [overlay, docker, 'keep the project and HOME on a local disk'],
    [overlay, { kernel: '5.4.0' }, 'Linux 5.11'],
    ['/dev/shm cannot run programs', docker, 'with `-v /tmp`'],
    ['it needs Linux on x86-64 or arm64', { platform: 'linux s390x' }, 'or arm64 processor'],
    ['turn off pointer authentication, which needs Linux 5.13', {}, 'use Linux 5.13'],
    ['ptrace: Function not implemented', { ...docker, isEmulated: true }, 'emulated container'],
    ['it has no supervisor for x86-64, and no C compiler', {}, 'install libc6-dev and GCC 14'],
    ['no C compiler', { ...docker, isOwn: true }, 'image that ORDEAL_CONTAINER_IMAGE names'],
    [
      'it must be compiled once, and no C compiler is on the PATH as cc',
      {},
      'install libc6-dev and GCC 14',
    ],
  ])('for "%s" on %o names "%s"', (failure, limits, part) => {
    expect(remedyFor(failure, host(limits))).toContain(part);
  });
});

describe('the seccomp profile', () => {
  const { syscalls, defaultAction } = JSON.parse(readFileSync(seccompProfile(), 'utf8'));
  const allowed = syscalls.flatMap(({ action, names }) => (action.endsWith('ALLOW') ? names : []));
  const table = readFileSync(packageFile('native/calls/table.c'), 'utf8').split('[MOST_CALLS]')[1];
  const callsOf = (kinds) => table.match(new RegExp(`(?<=\\b(${kinds})\\()\\w+`, 'g'));

  it('allows each call that a supervised program may make', () => {
    const needed = callsOf('EMULATE|PASS|OF_IDS|SKIP');
    expect(needed.filter((name) => !allowed.includes(name))).toEqual([]);
  });

  it('allows, of the calls that the supervisor refuses, only those that Ordeal makes', () => {
    const own = callsOf('REFUSE').filter((name) => allowed.includes(name));
    expect(own.sort()).toEqual(['mount', 'ptrace', 'sethostname', 'setns']);
    expect(defaultAction).toBe('SCMP_ACT_ERRNO');
  });
});

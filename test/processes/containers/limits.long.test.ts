import * as fs from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { keptCapabilities } from '../../../src/processes/capabilities.ts';
import { hasSupervisor, scriptThenIdle } from '../kit.ts';
import { dockerLacks, newFolder, ordeal, resultIn, shell, writeScenario } from './kit.ts';

const overlay = (lower, at, upper = 'upper') =>
  `mount -t overlay -o lowerdir=${lower},upperdir=${upper},workdir=${upper}-work overlay ${at}`;
const serving = (script, mode) => ({
  command: scriptThenIdle(script, mode),
  mayIdle: true,
  ...mode,
});
const asNobody = (mode) => ({
  ...serving('touch {{scratch}}/own && id -un; grep CapBnd /proc/self/status', mode),
  user: 'nobody',
});

function expectNobody([name, capabilities]) {
  expect(name).toBe('nobody');
  expect(BigInt(`0x${capabilities.slice(-16)}`) & ~keptCapabilities).toBe(0n);
}

describe.runIf(process.getuid() === 0 && hasSupervisor())('root in a container', () => {
  it.each([
    ['is part of an overlay', overlay('empty', 'tmp')],
    ['cannot run programs', 'mount -t tmpfs -o noexec tmpfs tmp'],
    ['has no extended attributes', 'mount -t ramfs ramfs tmp'],
  ])('keeps the virtual clock if the temporary folder %s', (_, setUp) => {
    const top = newFolder();
    writeScenario(top, { one: shell('cp /bin/date /tmp && /tmp/date +%F') });
    const env = { TMPDIR: join(top, 'tmp'), XDG_CACHE_HOME: join(top, 'cache') };
    const result = resultIn(top, { setUp, env });
    expect([result.output, result.realTime]).toEqual([['2026-01-01'], undefined]);
  });

  it.each([{}, { realTime: true }])(
    'has set-up programs if the trial lies in the project: %o',
    (mode) => {
      const top = newFolder();
      const setUp = (script) => ({ command: ['sh', '-c', script], setUp: true });
      const one = serving('cat first second; ls; echo c >third', mode);
      writeScenario(top, {
        first: setUp('echo a >first; rm look.ts'),
        second: setUp('echo b >second'),
        one,
      });
      const { output } = resultIn(top, { env: { TMPDIR: join(top, 'project/inner') } });
      expect(output.filter((line) => line !== 'reports')).toEqual([
        'a',
        'b',
        'first',
        'inner',
        'package.json',
        'second',
      ]);
      expect(fs.existsSync(join(top, 'project/third'))).toBe(false);
    },
  );

  // One command checks all of a container's mounts, because starting it costs more than the trial.
  it.each([
    [{}, false],
    [{}, true],
    [{ realTime: true }, false],
    [{ realTime: true }, true],
  ])('has its mounts and users, and changes no mount: %o, sharedFiles %s', (mode, sharedFiles) => {
    const top = newFolder();
    fs.writeFileSync(join(top, 'mounted'), 'mounted\n');
    const writes = 'echo a >new && mv new issue && echo b >default/new && echo c >>shells';
    const machines = {
      first: { command: ['sh', '-c', 'echo a >top; echo b >inner/deep'], setUp: true },
      volume: serving('cat top inner/deep', mode),
      etc: serving(`cd /etc && ${writes} && cat issue default/new shells`, mode),
      srv: serving('touch /srv/new', mode),
      user: asNobody(mode),
    };
    writeScenario(top, machines, { sharedFiles });
    const setUp = [
      'mkdir volume etc etc-work srv srv-work',
      'mount --bind volume project/inner',
      overlay('/etc', '/etc', 'etc'),
      'mount --bind mounted /etc/shells',
      // The kernel stacks at most two overlays, so Ordeal can put none over /srv.
      overlay('empty', 'tmp'),
      overlay('tmp', '/srv', 'srv'),
    ];
    const { outputs, realTime } = resultIn(top, { setUp: setUp.join('; ') });
    expect(realTime).toBe(mode.realTime);
    expect(outputs).toMatchObject({
      volume: ['a', 'b'],
      etc: ['a', 'b', 'mounted', 'c'],
      srv: [expect.stringContaining('Read-only')],
    });
    expectNobody(outputs.user);
    expect(['volume', 'etc', 'srv'].flatMap((one) => fs.readdirSync(join(top, one)))).toEqual([]);
    expect(fs.existsSync(join(top, 'project/top'))).toBe(false);
    expect(fs.readFileSync(join(top, 'mounted'), 'utf8')).toBe('mounted\n');
  });

  it.each([{}, { realTime: true }])('is told the remedy for such a failed write: %o', (mode) => {
    const top = newFolder();
    const one = { command: ['sh', '-c', 'top=/srv; echo a >$top/inner/new'], ...mode };
    writeScenario(top, { one });
    const setUp = 'mount -t tmpfs tmpfs /srv; mkdir /srv/inner; mount -t ramfs ramfs /srv/inner';
    expect(resultIn(top, { setUp })).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringMatching(/could not write \/srv\/inner\/new.*hostFiles: true/),
    });
  });

  it.each([
    [dockerLacks, { realNetwork: true }, false, ':'],
    // With SYS_ADMIN and NET_ADMIN, it needs no whole /proc.
    ['-sys_ptrace', {}, false, 'mount --bind /dev/null /proc/uptime'],
    ['-net_admin', {}, true, ':'],
  ])(
    'runs a process as its user with %s: %o, sharedFiles %s',
    (lacks, mode, sharedFiles, setUp) => {
      const top = newFolder();
      writeScenario(top, { one: asNobody(mode) }, { sharedFiles });
      const { output, realTime } = resultIn(top, { lacks, setUp });
      expect(realTime).toBe(mode.realNetwork);
      expectNobody(output);
    },
  );

  it('gets an error for a user that it cannot become', () => {
    const top = newFolder();
    writeScenario(top, { one: shell(':', { user: 'nobody' }) });
    const { status, stderr } = ordeal(top, ['run', 'look.ts'], { lacks: `${dockerLacks},-setuid` });
    expect(stderr).toContain('machines.one.user: root lacks SETUID here');
    expect(stderr).toContain('--cap-add SETUID');
    expect(status).toBe(64);
  });
});

import * as fs from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { keptCapabilities } from '../../../src/processes/capabilities.ts';
import { hasSupervisor } from '../kit.ts';
import { dockerLacks, newFolder, ordeal, resultIn, shell, writeScenario } from './kit.ts';

const overlay = (lower, at) =>
  `mount -t overlay -o lowerdir=${lower},upperdir=upper,workdir=work overlay ${at}`;
/** In real time, a server that listens ends the wait for its start. */
const serving = (script, more) => ({
  command: ['sh', '-c', `${script}; exec node -e 'http.createServer().listen(process.env.PORT)'`],
  mayIdle: true,
  ...more,
});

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

  it.each([{}, { realTime: true }])("leaves the container's /etc as it was: %o", (mode) => {
    const top = newFolder();
    fs.writeFileSync(join(top, 'mounted'), 'mounted\n');
    const writes = 'echo a >new && mv new group && echo b >default/new && echo c >>shells';
    const script = `cd /etc && ${writes} && cat group default/new shells`;
    writeScenario(top, { one: serving(script, mode) });
    const setUp = `${overlay('/etc', '/etc')}; mount --bind mounted /etc/shells`;
    expect(resultIn(top, { setUp }).output).toEqual(['a', 'b', 'mounted', 'c']);
    expect(fs.readdirSync(join(top, 'upper'))).toEqual([]);
    expect(fs.readFileSync(join(top, 'mounted'), 'utf8')).toBe('mounted\n');
  });

  it.each([false, true])('has a project with a volume in it, sharedFiles %s', (sharedFiles) => {
    const top = newFolder();
    const machines = {
      first: { command: ['sh', '-c', 'echo a >top; echo b >inner/deep'], setUp: true },
      one: shell('cat top inner/deep'),
    };
    writeScenario(top, machines, { sharedFiles });
    expect(resultIn(top, { setUp: 'mount --bind empty project/inner' }).output).toEqual(['a', 'b']);
    expect(['project/top', 'empty/deep'].filter((one) => fs.existsSync(join(top, one)))).toEqual(
      [],
    );
  });

  it.each([
    [{}, false],
    [{}, true],
    [{ realTime: true }, false],
  ])('cannot write to a folder without an overlay: %o, sharedFiles %s', (mode, sharedFiles) => {
    const top = newFolder();
    writeScenario(top, { one: serving('touch /srv/new', mode) }, { sharedFiles });
    // The kernel stacks at most two overlays.
    const second = 'mount -t overlay -o lowerdir=tmp,upperdir=u,workdir=w overlay /srv';
    const setUp = `mkdir u w; ${overlay('empty', 'tmp')}; ${second}`;
    expect(resultIn(top, { setUp }).output).toEqual([expect.stringContaining('Read-only')]);
    expect(fs.readdirSync(join(top, 'u'))).toEqual([]);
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
    [dockerLacks, {}, false],
    [dockerLacks, {}, true],
    [dockerLacks, { realTime: true }, false],
    [dockerLacks, { realTime: true }, true],
    [dockerLacks, { realNetwork: true }, false],
    ['-sys_ptrace', {}, false],
    ['-net_admin', {}, true],
  ])('runs a process as its user with %s: %o, sharedFiles %s', (lacks, mode, sharedFiles) => {
    const top = newFolder();
    const script = 'touch {{scratch}}/own && id -un; grep CapBnd /proc/self/status';
    writeScenario(top, { one: serving(script, { user: 'nobody', ...mode }) }, { sharedFiles });
    const { output, realTime } = resultIn(top, { lacks });
    expect([output[0], realTime]).toEqual(['nobody', mode.realTime ?? mode.realNetwork]);
    expect(BigInt(`0x${output[1].slice(-16)}`) & ~keptCapabilities).toBe(0n);
  });

  it('gets an error for a user that it cannot become', () => {
    const top = newFolder();
    writeScenario(top, { one: shell(':', { user: 'nobody' }) });
    const { status, stderr } = ordeal(top, ['run', 'look.ts'], { lacks: `${dockerLacks},-setuid` });
    expect(stderr).toContain('machines.one.user: root lacks SETUID here');
    expect(stderr).toContain('--cap-add SETUID');
    expect(status).toBe(64);
  });

  it('needs no whole /proc with SYS_ADMIN and NET_ADMIN', () => {
    const top = newFolder();
    writeScenario(top, { one: shell('date +%F') });
    const setUp = 'mount --bind /dev/null /proc/uptime';
    expect(resultIn(top, { setUp, lacks: '-sys_ptrace' }).output).toEqual(['2026-01-01']);
  });
});

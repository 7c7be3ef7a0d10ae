import { describe, expect, it } from 'vitest';
import { postgres } from '../../src/postgres.ts';
import { terminalReporter } from '../../src/report/terminal.ts';
import { end, passed, reproduce } from '../report/records.ts';
import { passes } from './kit.ts';
import { fixture, runApp, steps } from './steps-kit.ts';

const inconclusive = (text: string) => ({
  verdict: 'inconclusive',
  reason: expect.stringContaining(text),
});

describe('a service that catches its errors', () => {
  it.each(['localhost:4318', 'collector:4318'])('must reach %s, unless it may not', async (to) => {
    const args = [`fetch http://${to}`];
    expect(await runApp(steps(args))).toMatchObject(inconclusive(`app never reached ${to}`));
    const allowed = await runApp(steps(args, { mayNotReach: [to] }));
    expect(allowed).toMatchObject({ ...passes, warned: ['not-reached'] });
  });

  it('is not blamed for exits while it lacks a server, unless it may lack it', async () => {
    const args = ['fetch http://store:27017', 'exit 1'];
    expect(await runApp(steps(args))).toMatchObject(inconclusive('app never reached store:27017'));
    const allowed = await runApp(steps(args, { mayNotReach: ['store:27017'] }));
    expect(allowed.verdict).toBe('fail');
  });

  it.each([
    ['while it worked', ['env MACHINE', 'exec true', 'exit 1']],
    ['and it never began to work', ['quietExec true', 'exit 1']],
  ])('is not blamed for exits if a call of its own was refused %s', async (_when, args) => {
    expect(await runApp(steps(args))).toMatchObject(inconclusive('execSync'));
  });

  it('is blamed for exits if it worked after its start-up had probed with a refused call', async () => {
    expect((await runApp(steps(['quietExec true', 'env MACHINE', 'exit 1']))).verdict).toBe('fail');
  });

  it("is not blamed for exits while a package's call is refused repeatedly, but is after one probe", async () => {
    const repeated = await runApp(steps(['probe true', 'probe true', 'exit 1']));
    expect(repeated).toMatchObject(inconclusive('execSync'));
    expect((await runApp(steps(['env MACHINE', 'probe true', 'exit 1']))).verdict).toBe('fail');
  });

  it('may call a server that does not listen yet', async () => {
    const app = steps(['fetch http://web', 'sleep 1000', 'fetch http://web']);
    const outcome = await runApp(app, { machines: { web: steps(['sleep 500', 'listen 80']) } });
    expect(outcome).toMatchObject({ ...passes, values: ['fetch failed', '200 web'] });
  });

  const good = 'insert into paid values (1)';
  const bad = 'insert into paid values (null)';
  const probe = 'select * from absent';
  it.each([
    [['select 1', bad], inconclusive('every "INSERT paid" of app failed (1 in all): 23502')],
    [[good, probe, probe, probe], inconclusive('"absent" does not exist')],
    [[bad, good, probe], inconclusive('statement-failed:')],
  ])('needs SQL that works: %j', async (texts, expected) => {
    const machines = { db: postgres({ init: 'create table paid (id int primary key)' }) };
    const app = steps(texts.map((text) => `sql ${text}`));
    expect(await runApp(app, { machines })).toMatchObject(expected);
  });

  it('gets no pass for start-up traffic if nothing ever calls it', async () => {
    const app = steps(['listen 80', 'quiet select 1']);
    const given = {
      machines: { db: postgres() },
      load: [],
      expect: [],
      workload: { consumers: 0 },
    };
    expect((await runApp(app, given)).reason).toContain('app got no request');
  });

  it('is warned of a refused call', async () => {
    const { warnings } = await runApp(steps(['exec true']));
    expect(warnings).toMatchObject([{ rule: 'refused-call' }]);
    expect(warnings[0].message).toMatch(
      /steps\.mjs:\d+: .*execSync.*command: \['node', '.*steps\.mjs'\]/,
    );
  });

  it.each([
    [0, 'exit code 1, after it logged: TOKEN is missing'],
    [2_500, 'exit code 1'],
  ])('has its exit explained only by a recent error: %i ms', async (ms, error) => {
    const { about } = await runApp(steps(['log TOKEN is missing', `sleep ${ms}`, 'exit 1']));
    expect(about).toMatchObject({ cause: 'start-up exit code 1', error });
  });
});

describe('the verdict line', () => {
  it.each([
    [{ expect: [] }, true],
    [{}, false],
  ])('says that loss was not checked only without expect: %j', async (more, isNoted) => {
    const { warnings } = await runApp(steps(['env MACHINE']), more);
    const terminal = terminalReporter({ verbose: false, reproduce });
    const text = terminal.end({ ...end, records: [{ ...passed, warnings }] });
    expect(text.includes('pass (loss was not checked)')).toBe(isNoted);
    expect(text.includes('1 passed (loss was not checked)')).toBe(isNoted);
  });
});

describe('a machine', () => {
  const migrated = (...args: string[]) =>
    runApp(steps(['env MACHINE']), { machines: { migrate: steps(args, { setUp: true }) } });

  it('with setUp runs once, before the services', async () => {
    const outcome = await migrated('sleep 3000', 'env MACHINE');
    expect(outcome).toMatchObject({ ...passes, values: ['migrate', 'app'] });
  });

  it('with setUp must exit with 0', async () => {
    expect(await migrated('log invalid table', 'exit 1')).toMatchObject(
      inconclusive('migrate failed: exit code 1, after it logged: invalid table'),
    );
    expect(await migrated('listen 80')).toMatchObject(inconclusive('did not exit within 120 s'));
  });

  it('with startUpMs delays the load', async () => {
    const { history } = await runApp(steps(['env MACHINE'], { startUpMs: 20_000 }));
    expect(history.observed.of('produce')[0].atUs).toBeGreaterThan(20_000_000);
  });

  it('gets its envFiles and modules', async () => {
    const app = steps(['env FIRST', 'env SECOND', 'env INSTANCE', 'import sharp'], {
      envFiles: [fixture('variables.txt')],
      env: { SECOND: 'env' },
      modules: { sharp: fixture('replacement.mjs') },
    });
    const { values, result } = await runApp(app);
    expect(values).toEqual(['file', 'env', 'file', 'replaced']);
    expect(result.standIns).toMatchObject([{ name: 'sharp' }]);
  });

  it('names a missing file of envFiles', async () => {
    const app = steps([], { envFiles: [fixture('absent.env')] });
    await expect(runApp(app)).rejects.toThrow(/machines\.app\.envFiles.*absent\.env/);
  });
});

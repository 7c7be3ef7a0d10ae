import { appendFileSync, existsSync, statSync, writeFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { captured } from './captured.ts';
import { ScenarioFolder } from './scenario-folder.ts';
import { capturedIn, keepWorkersWarm } from './warm-workers.ts';

keepWorkersWarm();

const folder = new ScenarioFolder();
afterAll(() => folder.remove());

/** Carries out a command in this process, on scenarios of the folder. */
const here = (...words: string[]) => captured(...folder.named(words));

describe('pages that tell why', () => {
  it('are written for the failures of a run, and for all of it where it is asked for', async () => {
    const ran = await here(
      'run',
      'unhealed',
      'calm',
      '--seed',
      '7',
      '-j',
      '1',
      '--no-shrink',
      '--reporter',
      'html',
    );
    const page = folder.file('reports/unhealed/7/replay/report.html');
    expect(ran).toMatchObject({ code: 1, stdout: `report: ${page}\n` });
    expect(folder.read('reports/unhealed/7/replay/report.html')).toContain(
      'The cluster does not recover',
    );
    const index = folder.read('reports/latest/index.html');
    expect(index).toContain('1 of 2 trials failed');
    expect(index).toContain('../unhealed/7/replay/report.html');
    expect(existsSync(folder.file('reports/calm/7/replay'))).toBe(false);
  });

  it('are written once for a failure that several seeds have', async () => {
    const words = ['run', 'unhealed.ts', '--runs', '3', '--no-shrink', '--output-dir', 'same'];
    const { stdout } = await folder.ordeal(...words, '-j', '1');
    expect(stdout).toContain('0 passed, 3 did not');
    expect(stdout.match(/^report: .*/gm)).toEqual(['report: same/unhealed/1/replay/report.html']);
  });

  it('are written again only after a change of the scenario or the page', async () => {
    const page = folder.file('same/unhealed/1/replay/report.html');
    const isWritten = async (...words: string[]): Promise<boolean> => {
      const before = statSync(page).ino;
      const { code, stdout } = await capturedIn(folder, 'report', ...words);
      expect([code, stdout.includes('same/unhealed/1/replay/report.html')]).toEqual([0, true]);
      return statSync(page).ino !== before;
    };
    expect(await isWritten('same', '--pages', '1')).toBe(false);
    expect(await isWritten('same/unhealed/1')).toBe(false);
    writeFileSync(page, 'the page of another plan');
    expect(await isWritten('same', '--pages', '1')).toBe(true);
    appendFileSync(folder.file('unhealed.ts'), '// An edit.\n');
    expect(await isWritten('same', '--pages', '1')).toBe(true);
  });

  it('are written of results that are kept', async () => {
    const { code, stdout } = await captured('report', folder.file('reports'));
    expect(code).toBe(0);
    expect(stdout).toContain(folder.file('reports/latest/index.html'));
    const nothing = await captured('report', folder.file('nowhere'));
    expect(nothing.code).toBe(64);
    expect(nothing.stderr).toContain('no results');
  });
});

describe('ordeal explain', () => {
  it('names the fault without which the promise is kept, and since when it was too late', async () => {
    const words = [
      'explain',
      'unhealed',
      '--seed',
      '7',
      '-j',
      '1',
      '--futures',
      '1',
      '--budget',
      '1h',
    ];
    const { code, stdout, stderr } = await here(...words);
    expect(code).toBe(0);
    expect(stdout).toMatch(/Without "crash .+" \(b1\) at t=.+, the failure does not occur\./);
    expect(stderr).toMatch(/^shrinking the plan: 0 trials, \d+ of 3600 s$/m);
    expect(stdout).not.toContain('Not finished');
    const { faults, futures } = JSON.parse(folder.read('reports/unhealed/7/why/explanation.json'));
    expect(faults).toMatchObject([{ kind: 'crash', isNeeded: true }]);
    expect(futures.length).toBeGreaterThan(0);
    expect(folder.read('reports/unhealed/7/why/report.html')).toContain('What it depends on');
  });

  it('has nothing to say where nothing broke', async () => {
    const { code, stdout } = await here('explain', 'calm', '--seed', '7', '-j', '1');
    expect(code).toBe(0);
    expect(stdout).toContain('nothing to explain');
  });

  it('rejects a budget that is not a time', async () => {
    const { code, stderr } = await here('explain', 'calm', '--seed', '7', '--budget', '500t');
    expect([code, stderr]).toEqual([64, expect.stringContaining('"500t" is not a time')]);
  });
});

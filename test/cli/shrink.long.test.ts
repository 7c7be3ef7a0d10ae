// @slowest
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { captured, capturedAfter } from './captured.ts';
import { ScenarioFolder } from './scenario-folder.ts';
import { keepWorkersWarm } from './warm-workers.ts';

keepWorkersWarm();

const folder = new ScenarioFolder();
afterAll(() => folder.remove());

const here = (...words: string[]) => captured(...folder.named(words));

/** One crash breaks something: nobody recovers from it in time. The others are over by then. */
const faults = [100, 200, 300, 900].map((atMs) => {
  return { kind: atMs === 900 ? 'crash' : 'slow-network', atMs, durationMs: 100, target: 'b1' };
});
folder.write(
  'crowded.ts',
  `export default ${JSON.stringify({
    name: 'crowded',
    description: 'One of these faults breaks something.',
    workload: { producers: 2, consumers: 2, recordsPerSecond: 20 },
    phases: { warmUpMs: 1_000, chaosMs: 1_000, calmMs: 0, healWithinMs: 1_000 },
    faults: { script: faults },
  })};\n`,
);

describe('ordeal shrink', () => {
  it('leaves the one fault that matters, whatever the number of workers, in a plan that replays', async () => {
    await here('run', folder.file('crowded.ts'), '--seed', '3', '-j', '1', '--no-shrink');
    const { code, stdout } = await folder.ordeal('shrink', 'reports/crowded/3', '-j', '2');
    expect(stdout).toMatch(/^shrunk to 1 of 4 faults and 0 of \d+ records, in \d+ runs and /m);
    expect(code).toBe(0);
    const keeps = /^ {2}(mkdir -p scenarios\/regressions && mv .+ scenarios\/regressions\/)$/m;
    execFileSync('sh', ['-c', keeps.exec(stdout)![1]!], { cwd: folder.path });
    expect(readdirSync(folder.file('scenarios/regressions'))).toHaveLength(1);
    const smallest = folder.file('reports/crowded/3/plan.min.json');
    const plan = JSON.parse(folder.read('reports/crowded/3/plan.min.json'));
    expect(plan.faults).toMatchObject([{ kind: 'crash' }]);
    await here('shrink', folder.file('crowded.ts'), '--seed', '3', '-j', '1');
    expect(JSON.parse(folder.read('reports/crowded/3/plan.min.json'))).toEqual(plan);
    const words = ['replay', folder.file('crowded.ts'), '--seed', '3', '--plan', smallest];
    const again = await here(...words);
    expect(again.code).toBe(1);
    expect(again.stdout).toContain('✗ converges  crowded');
  });

  it('stops the first trial when the budget ends', async () => {
    const words = ['shrink', 'reference', '--seed', '1', '--budget', '1s', '-j', '1'];
    expect(await capturedAfter(1_000, folder.named(words))).toMatchObject({
      code: 2,
      stdout: 'the budget ended before the failing trial had run. Raise --budget\n',
    });
  });

  it('says so where nothing broke, and where no seed was named', async () => {
    const calm = await here('shrink', 'calm', '--seed', '1', '-j', '1');
    expect(calm.stdout).toBe(
      'calm seed 1: no property was violated, so there is nothing to shrink\n',
    );
    const unnamed = await here('shrink', 'calm');
    expect(unnamed.code).toBe(64);
    expect(unnamed.stderr).toContain('--seed');
  });
});

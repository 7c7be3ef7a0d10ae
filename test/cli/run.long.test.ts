import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { resultsSchema } from '../../src/report/results-schema.ts';
import { describe as describeScenario } from '../../src/sweep/workers/describe.ts';
import { Workers } from '../../src/sweep/workers/workers.ts';
import { captured } from './captured.ts';
import { ScenarioFolder } from './scenario-folder.ts';
import { keepWorkersWarm } from './warm-workers.ts';

keepWorkersWarm();

const folder = new ScenarioFolder();
afterAll(() => folder.remove());

/** Carries out a command in this process, on scenarios of the folder. */
const here = (...words: string[]) => captured(...folder.named(words));

const json = (text: string) => resultsSchema.parse(JSON.parse(text));

describe('ordeal run', () => {
  const seeds = ['--seeds', '3..4', '--no-shrink', '--reporter', 'json'];

  it('prints one JSON document and nothing else, the same from one process as from two', async () => {
    const words = ['calm.ts', 'unhealed.ts', ...seeds, '-j', '2', '--reporter', 'default'];
    const { code, stdout } = await folder.ordeal('run', ...words);
    expect(code).toBe(1);
    const { runs } = json(stdout);
    expect(runs.map(({ scenario, seed, verdict }) => [scenario, seed, verdict])).toEqual([
      ['calm', '3', 'pass'],
      ['calm', '4', 'pass'],
      ['unhealed', '3', 'fail'],
      ['unhealed', '4', 'fail'],
    ]);
    const [calm, , unhealed] = runs;
    expect(calm).toMatchObject({ violations: [], faults: [], expected: null });
    expect(calm!.operations.acknowledged).toBeGreaterThan(10);
    expect(unhealed!.faults).toMatchObject([{ kind: 'crash', target: 'b1' }]);
    expect(unhealed!.violations[0]).toMatchObject({ property: 'converges' });
    expect(unhealed!.next!.reproduce).toContain('replay unhealed.ts --seed 3');

    const alone = await here('run', 'calm', 'unhealed', ...seeds, '-j', '1', '--no-shrink');
    const timeless = (run: (typeof runs)[number]) => ({ ...run, wallMs: 0, next: null });
    expect(json(alone.stdout).runs.map(timeless)).toEqual(runs.map(timeless));
  });

  it('shows progress, then a table and where the results lie, which are there', async () => {
    const { code, stdout, stderr } = await here(
      ...['run', 'calm', 'undecided', '--seed', '0x10', '-j', '1', '--keep', 'all'],
      ...['--reporter', 'default', '--reporter', 'junit'],
    );
    // Nothing broke, but something could not be checked.
    expect(code).toBe(2);
    expect(folder.read('reports/latest/junit.xml')).toContain('the topics were not created');
    expect(stderr).toMatch(/^1\/2 runs, 0 failed, \d+\.\d runs\/s, \d+\.\d virtual hours\/min/m);
    expect(stdout).toMatch(/^ordeal \S+( @ \S+)? on \S+ \S+: 2 scenarios, 2 runs$/m);
    expect(stdout).toMatch(/^calm +1 +pass +\d+\.\d s +\d+\.\d s +\d+× +\d+ +0\/0$/m);
    expect(stdout).toMatch(/^1 passed, 1 did not, in \S+ s; results in \S+\/reports$/m);
    const saved = json(folder.read('reports/latest/results.json'));
    const {
      version: _,
      ordealVersion: _release,
      file,
      ...result
    } = JSON.parse(folder.read('reports/calm/16/result.json'));
    expect({ ...saved.runs[0], reason: null }).toEqual(result);
    expect(file).toMatch(/calm\.ts$/);
    expect(JSON.parse(folder.read('reports/calm/16/plan.json'))).toMatchObject({ seed: '16' });
    const history = gunzipSync(readFileSync(folder.file('reports/calm/16/history.jsonl.gz')));
    const types = history
      .toString()
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line).type);
    expect(types.filter((type) => type === 'send')).toHaveLength(result.operations.produced);
    expect(new Set(types)).toEqual(new Set(['history', 'send', 'poll', 'final-read']));
  });

  it('stops after so many failures', async () => {
    const words = ['--runs', '9', '-j', '1', '--bail', '2', '--no-shrink'];
    const { code, stdout } = await here('run', 'unhealed', ...words);
    expect(code).toBe(1);
    expect(stdout).toContain('enough failures: 2 of 9 runs done; 0 passed, 2 did not, in');
  });

  it('names with --verify the first event that differs, and ends with 3', async () => {
    // Once, a message takes longer. Processes differ in the message or in the delay.
    folder.write(
      'fickle.ts',
      `const { floor } = Math;
      let calls = 0;
      Math.floor = (x) => floor(x) + (delays() && ++calls === which ? longer : 0);
      const longer = 1000 + (process.pid % 997);
      const which = 20 + (process.pid % 79);
      const delays = () => calls < which && new Error().stack.includes('/sim/latency.');
      export default ${folder.fieldsOf('calm').replace('calm', 'fickle')};`,
    );
    // And what a process has of its own shows, though one worker does all.
    folder.writeOfItsOwn('of-its-own');
    const files = ['of-its-own.ts', 'fickle.ts'].map((name) => folder.file(name));
    const { code, stdout } = await here('run', ...files, '-j', '1', '--verify');
    expect(code).toBe(3);
    expect(stdout).toMatch(/^✗ not deterministic: of-its-own seed 1/m);
    expect(stdout).toMatch(/^✗ not deterministic: fickle seed 1: digest \w{16}, then \w{16}; /m);
    expect(stdout).toMatch(
      /; the first event that differs is number \d+; in a third run that event is$/m,
    );
    expect(stdout).toMatch(/^ +\d+\t\d+\.\d{6}\t\w+\t.+$/m);
    expect(stdout).toContain('each seed ran twice: 2 differences\n');
  });

  it('names the line of a module that asks the outside while it is loaded', async () => {
    const workers = new Workers(1);
    for (const [index, call] of ['Math.random()', 'Date.now()', 'process.exit(0)'].entries()) {
      const name = `ambient-${index}`;
      const fields = folder.fieldsOf('calm').replace('calm', name);
      folder.write(`${name}.ts`, `const it = 1;\nconst x = ${call};\nexport default ${fields};`);
      await expect(describeScenario(workers, folder.file(`${name}.ts`))).rejects.toThrow(
        `${call.replace(/\(.*/, '')} at ${folder.file(`${name}.ts`)}:2:`,
      );
    }
    workers.end();
  });

  it('takes files that import ordeal, its sources or libraries, and each runs twice alike', async () => {
    // A library may ask the outside while it is loaded.
    const library = new URL('../../node_modules/seedrandom/index.js', import.meta.url).href;
    folder.write('data.json', '{"latencyUs": 400}');
    folder.write(
      'with-library.ts',
      `import { readFileSync } from 'node:fs';
      import seedrandom from '${library}';
      const network = JSON.parse(readFileSync('${folder.file('data.json')}', 'utf8'));
      const jitterUs = seedrandom('x').int32() & 7;
      export default {
        ...${folder.fieldsOf('calm').replace('calm', 'with-library')},
        network: { ...network, jitterUs },
      };`,
    );
    const sources = new URL('../../src/index.ts', import.meta.url).href;
    for (const [name, from] of [
      ['by-name', 'ordeal'],
      ['by-path', sources],
    ]) {
      const text = `import { scenario } from '${from}';
        const checked: object = scenario(${folder.fieldsOf('calm').replace('calm', name!)});
        export default checked;`;
      folder.write(`${name}.ts`, text);
    }
    const files = ['by-name.ts', 'by-path.ts', 'with-library.ts'];
    const words = ['run', ...files, '-j', '1', '--verify'];
    const { code, stdout, stderr } = await folder.ordeal(...words);
    expect(stderr).not.toContain('ordeal:');
    expect(stdout).toContain('each seed ran twice: 0 differences');
    expect(code).toBe(0);
  });
});

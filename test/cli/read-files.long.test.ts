/** Files that only a running trial reveals are compared by `report --merge` and `--resume`. */
import { mkdirSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { ScenarioFolder } from './scenario-folder.ts';

const folder = new ScenarioFolder();
afterAll(() => folder.remove());
mkdirSync(folder.file('rules'));
folder.write('package.json', '{ "type": "module" }');
folder.write('rules/1.txt', 'a');
folder.write(
  'service.js',
  `import { readdirSync, readFileSync } from 'node:fs';
  import { report, unreachable } from 'ordeal/process';
  for (const name of readdirSync('rules')) report('rule', { text: readFileSync('rules/' + name, 'utf8') });
  if (readdirSync('rules').length > 1) unreachable('one rule');
  setInterval(() => {}, 1000);`,
);
folder.write(
  'ruled.ts',
  `export default {
    name: 'ruled',
    description: 'A service reads a folder.',
    machines: { app: { entry: new URL('./service.js', import.meta.url) } },
    workload: { producers: 0, consumers: 0 },
    acceptGaps: ['loss-not-checked'],
    phases: { warmUpMs: 0, chaosMs: 500, calmMs: 0 },
  };`,
);

const run = (...words) => folder.ordeal('run', 'ruled.ts', '-j', '1', '--no-shrink', ...words);
const shard = (n) => run('--runs', '2', '--shard', `${n}/2`, '--reporter', `blob=blobs/${n}.json`);
const merge = () => folder.ordeal('report', '--merge', 'blobs');

it('merges shards only if they read the same contents', async () => {
  await shard(1);
  await shard(2);
  expect((await merge()).code).toBe(0);
  folder.write('rules/1.txt', 'b');
  await shard(2);
  expect(await merge()).toMatchObject({
    code: 2,
    stdout: expect.stringContaining('different contents of rules/1.txt'),
  });
});

it('does not resume after a file was added to a folder that a trial listed', async () => {
  folder.write('rules/2.txt', 'a');
  await run('--runs', '2', '--bail', '1');
  folder.write('rules/3.txt', 'a');
  expect((await run('--resume')).stderr).toContain('ruled starts again');
});

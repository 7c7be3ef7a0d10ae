import { writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { startSpares } from '../../src/sweep/workers/spare-workers.ts';
import { Workers } from '../../src/sweep/workers/workers.ts';
import { ScenarioFolder } from './scenario-folder.ts';

it('gives a task to a spare worker, which loads a file that was written after its start', async () => {
  const folder = new ScenarioFolder();
  process.env.STARTED_AS = 'a spare worker';
  startSpares(1);
  process.env.STARTED_AS = 'a new worker';
  const file = folder.file('edited.mjs');
  writeFileSync(file, `export default { name: 'edited', description: process.env.STARTED_AS };`);
  const workers = new Workers(1);
  onTestFinished(() => {
    workers.kill();
    folder.remove();
  });
  expect(await workers.request('describe', file)).toMatchObject({ summary: 'a spare worker' });
});

it('starts no more workers than its count, however many tasks wait', async () => {
  const folder = new ScenarioFolder();
  const file = folder.write(
    'pid.mjs',
    `export default { name: 'pid', description: 'the process ' + process.pid };`,
  );
  const workers = new Workers(2);
  onTestFinished(() => {
    workers.kill();
    folder.remove();
  });
  const all = await Promise.all(Array.from({ length: 5 }, () => workers.request('describe', file)));
  expect(new Set(all.map(({ summary }) => summary)).size).toBe(2);
});

it("loads a user's first file in a worker that has run a built-in scenario", async () => {
  const folder = new ScenarioFolder();
  const workers = new Workers(1);
  onTestFinished(() => {
    workers.kill();
    folder.remove();
  });
  for (const scenario of ['steady', folder.file('calm.ts')])
    expect((await workers.request('trial', { scenario, seed: '1' })).record.verdict).toBe('pass');
});

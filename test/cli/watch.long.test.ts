import { renameSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { ScenarioFolder } from './scenario-folder.ts';

it('reruns after each edit, on a warm worker where it can, with the results of a cold run', async () => {
  const folder = new ScenarioFolder();
  onTestFinished(() => folder.remove());
  const save = (name, text) => renameSync(folder.write('.saving', text), folder.file(name));
  const service = (more) => `import { createServer } from 'node:http';
    import './shared.ts';
    createServer((_, response) => { ${more} }).listen(3000);`;
  save('shared.ts', 'export const perSecond = 5;');
  save('main.ts', service("response.end('a');"));
  save(
    'api.ts',
    `import { perSecond } from './shared.ts';
    console.error('scenario loaded');
    const request = (n) => (n === 0 && console.error('trial began'), {});
    export default { name: 'api', description: 'A server responds.', cluster: false, faults: {},
      acceptGaps: ['loss-not-checked'],
      machines: { api: { entry: new URL('./main.ts', import.meta.url) } },
      load: [{ http: 'http://api:3000/', perSecond, request }], phases: { chaosMs: 1000, calmMs: 0 } };`,
  );
  const words = ['run', 'api.ts', '--seed=1', '-j', '1', '--no-shrink'];
  const watch = folder.start(...words, '--watch');
  let printed = '';
  watch.process.stderr.on('data', (text) => (printed += text));
  const times = (text) => printed.split(text).length - 1;
  const digestIn = (directory) =>
    JSON.parse(folder.read(directory, 'latest/results.json')).runs[0].digest;
  const round = async (nth) => {
    await expect.poll(() => times('waiting for changes')).toBe(nth);
    return digestIn('reports');
  };
  const first = await round(1);

  save('main.ts', service("response.end('bb');"));
  const second = await round(2);
  await folder.ordeal(...words, '--output-dir', '.cold');
  expect([second, times('scenario loaded')]).toEqual([digestIn('.cold'), 1]);
  expect(second).not.toBe(first);

  // This trial would take hours.
  const began = times('trial began');
  save('main.ts', service('setInterval(() => { for (let n = 0; n < 1e6; n++); }, 1);'));
  await expect.poll(() => times('trial began')).toBeGreaterThan(began);
  save('main.ts', service("response.end('a');"));
  expect(await round(3)).toBe(first);

  save('shared.ts', 'export const perSecond = 9;');
  expect(await round(4)).not.toBe(first);
  watch.process.kill('SIGINT');
  expect((await watch.ended).code).toBe(0);
});

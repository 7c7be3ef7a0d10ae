import { renameSync, utimesSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { hasSupervisor } from '../processes/kit.ts';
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

it.runIf(hasSupervisor())(
  'keeps its worker for an edited real process, and runs the new code',
  async () => {
    const folder = new ScenarioFolder();
    onTestFinished(() => folder.remove());
    // As in a reproducible build, each version has the same time.
    const save = (name, text) => {
      utimesSync(folder.write('.saving', text), 1e9, 1e9);
      renameSync(folder.file('.saving'), folder.file(name));
    };
    const script = (word) => `exec node -e 'fetch("http://driver:7000/${word}").catch(() => {})'`;
    const scenario = (imports, name) => `${imports}
    console.error('scenario loaded');
    const onData = (bytes) => console.error(${name}, 'got', String(Buffer.from(bytes)).split(' ')[1]);
    const program = (host, { report }) => {
      report('started');
      host.network.listen(7000, () => ({ onData, onClose() {} }), () => {});
      return { stop: () => host.exit(0, 'done') };
    };
    export default { name: 'real', description: 'A script calls.', cluster: false, faults: {},
      acceptGaps: ['loss-not-checked'], phases: { warmUpMs: 0, chaosMs: 1000, calmMs: 0 },
      machines: { driver: { program }, real: { command: ['sh', 'main.sh'], mayIdle: true } } };`;
    save('main.sh', script('one'));
    save('name.txt', 'first');
    save('real.ts', scenario('', "'driver'"));
    const watch = folder.start('run', 'real.ts', '--seed=1', '-j', '1', '--no-shrink', '--watch');
    let printed = '';
    watch.process.stderr.on('data', (text) => (printed += text));
    const round = async () => {
      await expect.poll(() => printed).toContain('waiting for changes');
      const lines = new Set(printed.match(/scenario loaded|\w+ got \S+/g));
      printed = '';
      return [...lines];
    };
    expect(await round()).toEqual(['scenario loaded', 'driver got /one']);
    save('main.sh', script('two'));
    expect(await round()).toEqual(['driver got /two']);

    save(
      'real.ts',
      scenario(
        "import fs from 'node:fs'; const name = fs.readFileSync('name.txt', 'utf8');",
        'name',
      ),
    );
    expect(await round()).toEqual(['scenario loaded', 'first got /two']);
    save('name.txt', 'other');
    expect(await round()).toEqual(['scenario loaded', 'other got /two']);
    watch.process.kill('SIGINT');
    await watch.ended;
  },
);

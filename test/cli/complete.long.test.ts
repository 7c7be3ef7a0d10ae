import { afterAll, expect, it } from 'vitest';
import { portable } from '../../src/sweep/queue/messages.ts';
import { selectionFlagsOf } from '../../src/sweep/run/resume.ts';
import { ScenarioFolder } from './scenario-folder.ts';
import { capturedIn, keepWorkersWarm } from './warm-workers.ts';

keepWorkersWarm();
const folder = new ScenarioFolder();
afterAll(() => folder.remove());
const ordeal = (line) => capturedIn(folder, ...line.split(' '));

const fault = {
  target: 'b1',
  when: { event: 'http-response' },
  durationMs: 100,
  kind: 'lost-response',
};
const fields = `...${folder.fieldsOf('calm')}, faults: { script: [${JSON.stringify(fault)}] }`;
const entry = 'fault-without-effect:lost-response';
folder.write('open.ts', `export default { ${fields}, name: 'open' };`);
folder.write('lax.ts', `export default { ${fields}, name: 'lax', complete: false };`);
folder.write(
  'accepted.ts',
  `export default { ${fields}, name: 'accepted', acceptGaps: ['${entry}'] };`,
);

it.each(['run --seed 1 -j1', 'replay --seed 1'])(
  '%s exits with 2 only for a gap that is not accepted',
  async (command) => {
    expect(await ordeal(`${command} open.ts`)).toMatchObject({
      code: 2,
      stdout: expect.stringContaining(`acceptGaps: ['${entry}']\n`),
    });
    expect(await ordeal(`${command} accepted.ts`)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`accepted gaps: ${entry}`),
    });
    expect((await ordeal(`${command} open.ts --no-complete`)).code).toBe(0);
    expect((await ordeal(`${command} lax.ts`)).code).toBe(0);
    expect(await ordeal(`${command} lax.ts --complete`)).toMatchObject({
      code: 2,
      stdout: expect.stringMatching(/reproduce: [^\n]* --complete\n/),
    });
  },
);

it('finds a scripted fault without effect in a saved plan, and stores the gap', async () => {
  const { stdout, stderr } = await ordeal('run open.ts --seed 1 -j1');
  expect(JSON.parse(folder.read('reports/latest/results.json')).runs, stderr).toMatchObject([
    { incomplete: true, gaps: [{ name: 'fault-without-effect', accepted: false }] },
  ]);
  expect((await ordeal(/replay .*--plan.*/.exec(stdout)[0])).code).toBe(2);
});

it('gives a service ten seeds, explores past a gap, and merges no shard that hid it', async () => {
  folder.write(
    'api.mjs',
    "import http from 'node:http'; http.createServer((_, response) => response.end()).listen(80);",
  );
  folder.write(
    'api.ts',
    `export default {
    name: 'api', description: 'A service without expect.', cluster: false,
    machines: { api: { entry: new URL('./api.mjs', import.meta.url) } },
    load: [{ http: 'http://api/orders', request: (n) => ({ body: { n } }) }],
    phases: { warmUpMs: 0, chaosMs: 1000, calmMs: 3000 },
  };`,
  );
  const stored = () => JSON.parse(folder.read('reports/api/explore/explore.json'));
  const merge = 'explore api.ts --merge reports/api/explore/explore.json';
  expect((await ordeal('run api.ts calm.ts -j1')).stdout).toMatch(/api +10 .*\ncalm +1 /);
  expect((await ordeal('hunt api.ts --budget 1t -j1')).code).toBe(2);
  expect((await ordeal('explore api.ts -j1 --no-complete')).code).toBe(0);
  const { rows } = stored();
  expect(await ordeal(merge)).toMatchObject({
    code: 2,
    stdout: expect.stringContaining('did not report its gaps'),
  });
  expect((await ordeal('explore api.ts -j1')).code).toBe(2);
  expect(stored()).toMatchObject({
    rows,
    complete: true,
    problems: [expect.stringContaining('loss-not-checked')],
  });
});

it('does not merge shards of which only one has the flag', async () => {
  const shard = (at, more) =>
    ordeal(`run calm.ts -j1 --runs 2 --shard ${at}/2 --reporter blob=blobs/${at}.json${more}`);
  await shard(1, ' --complete');
  await shard(2, '');
  expect((await ordeal('report --merge blobs')).stdout).toContain('none instead of --complete');
});

it('keeps the flag in the queue and in the journal', () => {
  expect(portable({ complete: false }).complete).toBe(false);
  expect(selectionFlagsOf({ complete: false })).toEqual({ complete: false });
});

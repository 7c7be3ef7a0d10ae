import { symlinkSync } from 'node:fs';
import { resolve } from 'node:path';
import { afterAll, afterEach, expect, it, vi } from 'vitest';
import { ScenarioFolder } from './scenario-folder.ts';

const folder = new ScenarioFolder();
afterAll(() => folder.remove());
symlinkSync(resolve(import.meta.dirname, '../../node_modules'), folder.file('node_modules'));
afterEach(() => vi.unstubAllEnvs());

// Bun has no limit on its heap, so this would take 8 GiB.
it.skipIf('Bun' in globalThis)('names the service that leaks, not one that allocates', async () => {
  vi.stubEnv('NODE_OPTIONS', '--max-old-space-size=400');
  vi.stubEnv('DENO_V8_FLAGS', '--max-old-space-size=400');
  const every = (work: string) => `import { Kafka } from 'kafkajs';
    const kafka = new Kafka({ brokers: process.env.BROKERS.split(',') });
    const consumer = kafka.consumer({ groupId: process.env.MACHINE });
    await consumer.subscribe({ topic: 'orders' });
    let all = [];
    await consumer.run({ eachMessage: async () => all.length });
    setInterval(() => { ${work} }, 10);`;
  folder.write('busy.mjs', every('all = new Array(300_000).fill(1);'));
  folder.write('cache.mjs', every('all.push(new Array(200_000).fill(all.length));'));
  const machines = ['busy', 'cache'].map(
    (name) => `${name}: { entry: new URL('./${name}.mjs', import.meta.url), mayIdle: true }`,
  );
  folder.write(
    'leak.ts',
    `export default { name: 'leak', description: 'Cache leaks.', machines: { ${machines} } };`,
  );
  const ended = await folder.ordeal('run', 'leak.ts', '--seed=1', '-j', '1');
  expect(ended, ended.stderr).toMatchObject({
    code: 2,
    stdout: expect.stringMatching(/ran out of memory: cache held \d+ MiB/),
  });
});

it('frees the memory of a killed process whose timer is not due yet', async () => {
  vi.stubEnv('NODE_OPTIONS', '--max-old-space-size=400');
  vi.stubEnv('DENO_V8_FLAGS', '--max-old-space-size=400');
  folder.write(
    'large.mjs',
    `const table = new Array(2_000_000).fill(0.5);
    setInterval(() => console.log(table.length), 3_600_000);`,
  );
  folder.write(
    'restarts.ts',
    `export default {
      name: 'restarts',
      description: 'A large service is killed 20 times.',
      machines: { large: { entry: new URL('./large.mjs', import.meta.url), mayIdle: true } },
      phases: { chaosMs: 40_000 },
      acceptGaps: ['loss-not-checked'],
      faults: {
        script: Array.from({ length: 20 }, (_, n) => (
          { kind: 'crash', target: 'large', atMs: n * 2_000, durationMs: 1_000 }
        )),
      },
    };`,
  );
  const ended = await folder.ordeal('run', 'restarts.ts', '--seed=1', '-j', '1');
  expect(ended.code, ended.stdout + ended.stderr).toBe(0);
});

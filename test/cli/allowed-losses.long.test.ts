import { afterAll, expect, it } from 'vitest';
import { ScenarioFolder } from './scenario-folder.ts';

const folder = new ScenarioFolder();
afterAll(() => folder.remove());

const isolated = {
  name: 'isolated',
  description: 'A leader that is isolated from the other nodes acknowledges acks=1 writes.',
  cluster: { settings: { brokerSessionTimeoutMs: 2_000, brokerHeartbeatIntervalMs: 500 } },
  topics: [{ name: 'orders', partitions: 1 }],
  workload: { acks: 1, idempotent: false, producers: 1, consumers: 1, recordsPerSecond: 5 },
  phases: { warmUpMs: 1_000, chaosMs: 9_000, calmMs: 1_000 },
  faults: {
    script: [
      { kind: 'isolate', atMs: 0, target: 'leader of orders-0', durationMs: 8_000, from: 'nodes' },
    ],
  },
};

it('a run with acks=1 and an isolated leader passes, and reports its lost writes', async () => {
  const file = folder.write('isolated.ts', `export default ${JSON.stringify(isolated)};`);
  const run = await folder.ordeal(
    'run',
    file,
    '--seed',
    '1',
    '-j',
    '1',
    '--reporter',
    'default',
    '--reporter',
    'junit',
  );
  expect(run.code).toBe(0);
  const [verdict, note] = /pass \((\d+ acknowledged writes lost, allowed by acks=1)\)/.exec(
    run.stdout,
  )!;
  expect(folder.read('reports', 'latest', 'junit.xml')).toContain(
    `<system-out>${note}</system-out>`,
  );
  const replay = await folder.ordeal('replay', file, '--seed', '1');
  expect(replay.code).toBe(0);
  expect(replay.stdout).toContain(`isolated seed 1: ${verdict}, digest`);
});

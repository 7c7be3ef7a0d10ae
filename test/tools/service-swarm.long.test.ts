/** Generated services are correct, so every trial must pass. `TEST_SEED` selects other ones. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { it } from 'vitest';
import { describeService } from '../../tools/service-swarm/description.ts';
import { scenarioOf } from '../../tools/service-swarm/scenario.ts';
import { lacks } from '../dependencies/lock-step/kit.ts';
import { testSeed } from '../seed.ts';

function canRun(seed: number): boolean {
  const service = describeService(seed);
  const needsServer = service.output === 'mysql' || service.output === 'mongodb';
  return !needsServer || !lacks(scenarioOf(service).machines.db);
}

const services = [3, 2, 1, 0].map((back) => 4 * testSeed - back).filter(canRun);
// Seeds 1 to 10 have different faults, and five values of `TEST_SEED` go through them all.
const seeds = [1, 6].map((first) => first + (testSeed % 5));

it.skipIf(services.length === 0)(`services ${services} pass seeds ${seeds}`, ({ expect }) => {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [
      ...('Deno' in globalThis ? ['run', '-A'] : 'Bun' in globalThis ? [] : ['--import', 'tsx']),
      ...['tools/service-swarm/main.ts', '-j', '1'],
      ...services.flatMap((seed) => ['--service', String(seed)]),
      ...seeds.flatMap((seed) => ['--seed', String(seed)]),
    ],
    { cwd: join(import.meta.dirname, '../..'), encoding: 'utf8', timeout: 500_000 },
  );
  expect(status, stdout + stderr).toBe(0);
});

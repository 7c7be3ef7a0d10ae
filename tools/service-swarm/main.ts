/**
 * Runs generated services that are correct, so that a trial that does not pass is a false alarm:
 *
 *     deno run -A tools/service-swarm/main.ts --from 1 --to 200 [--runs 10] [-j 2]
 *
 * It writes a scenario file for each service seed, and exits with the status of one `ordeal run`
 * of them all. `--service <seed>` and `--seed <seed>` select single services and trials instead,
 * and can be repeated.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { describeService } from './description.ts';

const { values } = parseArgs({
  options: {
    from: { type: 'string', default: '1' },
    to: { type: 'string' },
    service: { type: 'string', multiple: true },
    runs: { type: 'string', default: '10' },
    seed: { type: 'string', multiple: true },
    workers: { type: 'string', short: 'j' },
  },
});
const [from, to] = [Number(values.from), Number(values.to ?? values.from)];
const services =
  values.service?.map(Number) ?? Array.from({ length: to - from + 1 }, (_, index) => from + index);
if (services.length === 0 || !services.every(Number.isSafeInteger)) {
  console.error('Service seeds must be whole numbers, and --to must not be less than --from.');
  process.exit(2);
}

const root = join(import.meta.dirname, '../..');
const folder = join(root, 'reports/service-swarm');
mkdirSync(folder, { recursive: true });

function writeScenario(seed: number): string {
  const path = join(folder, `service-${seed}.ts`);
  const source = [
    "import { scenarioOf } from '../../tools/service-swarm/scenario.ts';",
    `export default scenarioOf(${JSON.stringify(describeService(seed), null, 2)});\n`,
  ];
  writeFileSync(path, source.join('\n\n'));
  return relative(root, path);
}

const command = [
  ...('Deno' in globalThis ? ['run', '-A'] : []),
  ...['bin/ordeal.js', 'run', '--no-shrink', '--output-dir', relative(root, folder)],
  ...(values.seed?.flatMap((seed) => ['--seed', seed]) ?? ['--runs', values.runs]),
  ...(values.workers === undefined ? [] : ['--workers', values.workers]),
  ...services.map(writeScenario),
];
process.exit(spawnSync(process.execPath, command, { cwd: root, stdio: 'inherit' }).status ?? 1);

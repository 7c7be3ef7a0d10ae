/**
 * Measures `explore` on the bugs of the billing example, in one process:
 *
 *     deno run -A tools/explore/main.ts [--random <most seeds>] [bug...]
 *
 * Prints the trials and the CPU time until each bug's first failure. The fault-free trial counts.
 * An exploration ends after 240 s of CPU, which is two minutes on two cores. With `--random`, the
 * narrow bugs are searched with the scenario's own random faults instead.
 */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { bugs } from '../../examples/billing/catalogue.ts';
import { cellsInWords } from '../../src/report/exploration.ts';
import { runExploration } from '../../src/sweep/explore/explore.ts';
import { loadScenario } from '../../src/sweep/scenarios.ts';
import { runRequest } from '../../src/sweep/trial/run-request.ts';
import { timedTrial } from '../../src/sweep/trial/timed-trial.ts';

const { values, positionals } = parseArgs({
  options: { random: { type: 'string' } },
  allowPositionals: true,
});
const cpuS = (): number => (process.cpuUsage().user + process.cpuUsage().system) / 1e6;

async function explored(name: string, file: string): Promise<string> {
  const untilS = cpuS() + 240;
  let found = '';
  const { trials } = await runExploration({
    ...{ scenario: { name, file }, seed: '1', shard: { index: 1, count: 1 } },
    budget: { trials: Infinity },
    hasTime: () => true,
    runner: { count: 1, run: runRequest },
    interrupted: new AbortController().signal,
    stopped: () => found !== '' || cpuS() > untilS,
    onTrial(_, { cells }, { failure }) {
      if (failure !== null)
        found = `${failure.signature.property}: ${cellsInWords(cells.slice(0, 1))}`;
    },
  });
  return `${trials} trials, ${found || 'not found'}`;
}

async function byRandomSeeds(file: string, most: number): Promise<string> {
  const { scenario } = await loadScenario(file);
  for (let seed = 1; seed <= most; seed++) {
    const { verdict, violations } = (await timedTrial(scenario, String(seed), {})).record;
    if (verdict === 'fail') return `${seed} trials, ${violations[0]!.property}`;
  }
  return `${most} trials, not found`;
}

const all = bugs.filter(({ isNarrow }) => isNarrow || !values.random).map(({ name }) => name);
for (const name of positionals.length > 0 ? positionals : all) {
  const file = join(import.meta.dirname, `../../examples/billing/scenarios/${name}.ts`);
  const before = cpuS();
  const result = await (values.random
    ? byRandomSeeds(file, Number(values.random))
    : explored(name, file));
  console.log(`${name}: ${Math.round(cpuS() - before)} s, ${result}`);
}

// Runs the trials that its parent asks for with the code of any checkout, and reports their CPU time.
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const [root, name] = process.argv.slice(2);
const isNode = !('Bun' in globalThis || 'Deno' in globalThis);
const load = (path) => import(pathToFileURL(resolve(root, path)).href);
const { readPlan, trial } = await load(isNode ? 'dist/src/index.js' : 'src/index.ts');
const isBuilt = isNode && name.startsWith('scenarios/');
if (isNode && !isBuilt) await load('bin/user-modules.js');
const { default: scenario } = await load(isBuilt ? `dist/${name}.js` : `${name}.ts`);

process.on('message', async (seeds) => {
  const before = process.cpuUsage();
  const failed = [];
  for (const seed of seeds) {
    const plan = typeof seed === 'string' && (await readPlan(seed));
    const { result } = await trial(scenario, plan ? { seed: plan.seed, plan } : { seed });
    if (result.violations.length > 0) failed.push(seed);
  }
  const { system, user } = process.cpuUsage(before);
  process.send({ cpuS: (system + user) / 1e6, failed });
});
process.on('disconnect', () => process.exit());
process.send(0);

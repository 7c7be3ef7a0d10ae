// Runs the trials that its parent asks for with the code of any checkout, and reports their CPU time.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const [root, name] = process.argv.slice(2);
const isNode = !('Bun' in globalThis || 'Deno' in globalThis);
const load = (path) =>
  import(pathToFileURL(join(root, isNode ? `dist/${path}.js` : `${path}.ts`)).href);
const { trial } = await load('src/index');
const { default: scenario } = await load(`scenarios/${name}`);

process.on('message', async (seeds) => {
  const before = process.cpuUsage();
  for (const seed of seeds) await trial(scenario, { seed });
  const { system, user } = process.cpuUsage(before);
  process.send((system + user) / 1e6);
});
process.on('disconnect', () => process.exit());
process.send(0);

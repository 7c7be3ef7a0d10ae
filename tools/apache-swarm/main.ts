/**
 * Writes the scenarios FROM to TO into `reports/apache-swarm`, and prints their paths:
 *
 *     npx ordeal run $(npx tsx tools/apache-swarm/main.ts 1 40) --seed 1 --kafka 4.4.0
 *
 * A third argument `power-loss` gives each of them a power loss, and `share` a share group.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';

const [from = 1, to = from] = process.argv.slice(2, 4).map(Number);
const losesPower = process.argv[4] === 'power-loss';
if (!(to >= from && to - from < 10_000))
  throw new Error('give FROM and TO, less than 10,000 apart');
const folder = join(import.meta.dirname, '../../reports/apache-swarm');
mkdirSync(folder, { recursive: true });
for (let seed = from; seed <= to; seed++) {
  const path = join(folder, `apache-${seed}.ts`);
  const [file, name, rest] =
    process.argv[4] === 'share'
      ? ['share-scenario', 'shareScenarioOf', '']
      : ['scenario', 'scenarioOf', `, ${losesPower}`];
  const source = `import { ${name} } from '../../tools/apache-swarm/${file}.ts';`;
  writeFileSync(path, `${source}\n\nexport default ${name}(${seed}${rest});\n`);
  console.log(relative('.', path));
}

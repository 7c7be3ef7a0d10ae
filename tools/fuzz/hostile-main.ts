/**
 * `npm run fuzz:hostile -- --from A --to B [--rounds N]`: hostile clients against a simulated
 * cluster, once for each seed. Even seeds require SASL and have ACLs.
 * Tells of each seed that fails, and then ends with 1.
 */
import { parseArgs } from 'node:util';
import { hostileRun } from './hostile-run.ts';

const { values } = parseArgs({
  options: {
    from: { type: 'string', default: '1' },
    to: { type: 'string', default: '100' },
    rounds: { type: 'string', default: '12' },
  },
});

let failed = 0;
for (let seed = Number(values.from); seed <= Number(values.to); seed++) {
  const problems = await hostileRun(String(seed), Number(values.rounds), seed % 2 === 0).then(
    (result) => result.problems,
    (error: Error) => [error.stack],
  );
  if (problems.length === 0) continue;
  failed++;
  process.stdout.write(`seed ${seed}: ${problems.join('\n')}\n`);
}
process.stdout.write(`seeds ${values.from} to ${values.to}: ${failed} failed\n`);
process.exitCode = failed === 0 ? 0 : 1;

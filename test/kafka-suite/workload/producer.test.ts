import { expect, it } from 'vitest';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

it('a producer ends the transaction that its script does not fill', async () => {
  const given = scenario({
    name: 'one-record',
    description: 'One record of a transaction of ten.',
    workload: {
      producers: 1,
      transactions: { records: 10, abortPerMille: 0 },
      script: [{ by: 'p1', atMs: 100, topic: 'orders', key: 1 }],
    },
    phases: { chaosMs: 500, calmMs: 0 },
  });
  const { result } = await runTrial(given, '1');
  expect(result).toMatchObject({ verdict: 'pass', operations: { acknowledged: 1 } });
});

import { expect, it } from 'vitest';
import { scenario } from '../../../src/index.ts';
import { runTrial } from '../../../src/sweep/trial/steps.ts';

it('a trial warns once about a setting that has no effect, unless it has its default', async () => {
  const configs = {
    'file.delete.delay.ms': '1',
    'compression.lz4.level': '9',
    'retention.ms': '-1',
  };
  const ignoring = scenario({
    name: 'ignoring',
    description: 'A topic has a setting without effect.',
    topics: [{ name: 'orders', partitions: 1, configs }],
    phases: { chaosMs: 1_000 },
  });
  const { result } = await runTrial(ignoring, '1');
  expect(result.verdict).toBe('pass');
  expect(result.warnings).toMatchObject([
    { rule: 'setting-without-effect', count: 1, message: expect.stringMatching(/^file.delete/) },
  ]);
});

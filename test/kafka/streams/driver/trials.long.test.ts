import { expect, it } from 'vitest';
import pageViews from '../../../../examples/page-views/page-views.ts';
import { trial } from '../../../../src/index.ts';

it("passes the guide's scenario under the default faults", async () => {
  const phases = { ...pageViews.phases, chaosMs: 15_000 };
  const { result } = await trial({ ...pageViews, phases }, { seed: 1, complete: true });
  expect(result).toMatchObject({ verdict: 'pass', violations: [] });
  expect(result.exercised['aggregate-result'].times).toBeGreaterThan(0);
  expect(result.faults.some(({ tookEffect }) => tookEffect)).toBe(true);
});

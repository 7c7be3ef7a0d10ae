import { expect, it } from 'vitest';
import { loadSection } from '../../src/report/html/partition-load.ts';
import { loadSums, skewTable } from '../../src/report/partition-load.ts';
import type { TrialResult } from '../../src/trial/run/result.ts';

const result = (skewed: boolean, records: number[]) =>
  ({
    scenario: 's',
    partitionLoad: [{ topic: 'orders', skewed, records }],
  }) as never as TrialResult;

it('sums the trials of a scenario, and lists only skewed topics in the terminal', () => {
  const older = { scenario: 's' } as TrialResult;
  const table = skewTable([result(true, [1, 6, 0, 0]), older, result(true, [0, 2, 1, 0])]);
  expect(table).toMatch(/orders +s +4 +10 +orders-1 +80\.0 % +3\.2×/);
  expect(skewTable([result(false, [1, 6]), older])).toBe('');
});

it('shows the busiest partitions on a page, and the others in one line', () => {
  const records = Array.from({ length: 5_000 }, (_, index) => (index === 77 ? 5_001 : 1));
  const page = JSON.stringify(loadSection(loadSums([result(true, records)])));
  expect(page).toMatch(/^[^%]*orders-77<[^%]*100%.*5 001 \(50\.0 %\).*4984 more partitions: 4 984/);
  expect(page.length).toBeLessThan(4_000);
});

import { expect, it } from 'vitest';
import { Zipf } from '../../src/base/zipf.ts';

it.each([0, 0.7, 1, 2.25])('gives each rank its share at skew %d', (skew) => {
  const zipf = new Zipf(5, skew);
  const counts = [0, 0, 0, 0, 0];
  for (let at = 0; at < 10_000; at++) counts[zipf.generate({ next: () => at / 10_000 })]! += 1;
  const weights = counts.map((_, rank) => (rank + 1) ** -skew);
  const total = weights.reduce((sum, weight) => sum + weight);
  for (const [rank, count] of counts.entries())
    expect(count / 10_000).toBeCloseTo(weights[rank]! / total, 3);
});

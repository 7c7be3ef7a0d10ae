import { expect, it } from 'vitest';
import { settingsOf } from '../../../src/sweep/run/settings.ts';
import { Totals } from '../../../src/sweep/run/totals.ts';

const restored = { scenario: 'shop', verdict: 'pass', snapshots: true, gaps: [] };
const real = { ...restored, snapshots: undefined };

it.each([
  ['only snapshots', { runs: '2' }, [restored, restored], 1],
  ['one real start', { runs: '2' }, [restored, real], 0],
  ['one named seed', { seed: ['1'] }, [restored], 0],
  ['snapshots: true', { runs: '2' }, [{ ...restored, asksForSnapshots: true }], 0],
  ['complete: false', { runs: '1' }, [{ ...restored, gaps: undefined }], 0],
])('decides whether a sweep with %s lacks real starts', (_, flags, records, count) => {
  const totals = new Totals([], settingsOf(flags), []);
  totals.records.push(...records);
  expect(totals.withoutRealStarts()).toHaveLength(count);
});

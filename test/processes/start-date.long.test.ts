import { expect, it } from 'vitest';
import { trial } from '../../src/index.ts';
import { billing, hasSupervisor, node } from './kit.ts';

it.runIf(hasSupervisor())(
  'proposes startDate to a service whose token is not valid yet',
  async () => {
    const check = '[ "$(date +%F)" != 2026-01-01 ] || { echo token not yet valid; exit 1; }';
    const command = ['sh', '-c', `${check}; exec "$@"`, 'sh', ...node('billing.mjs')];
    const { result } = await trial(billing({ command }));
    expect(result.verdict).toBe('inconclusive');
    expect(result.reason).toContain('set startDate in the scenario');
    const startDate = '2027-03-01';
    expect((await trial(billing({ command }, { startDate }))).result.verdict).toBe('pass');
  },
);

it('refuses startDate in real time', () =>
  expect(trial(billing({ realTime: true }, { startDate: '2030-01-01' }))).rejects.toThrow(
    'startDate has no effect',
  ));

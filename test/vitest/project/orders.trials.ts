import { trials } from '../../../src/vitest.ts';
import orders from './orders.ts';

const short = { warmUpMs: 2_000, chaosMs: 2_000, calmMs: 0 };
const crash = { kind: 'crash', target: 'leader of orders-0', durationMs: 12_000 } as const;

trials({ ...orders, name: 'quiet', phases: short, faults: {} }, { seeds: 2 });
trials({ ...orders, name: 'too-slow', phases: short, faults: { script: [crash] } }, { seeds: [1] });
trials(
  {
    ...orders,
    name: 'endless',
    workload: { recordsPerSecond: 1 },
    phases: { chaosMs: 80_000_000 },
  },
  { seeds: [1], timeoutMs: 500 },
);

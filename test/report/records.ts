/** Records as trials give them, one of each verdict, for all reporters. */

import type { DistinctFailure, SweepEnd, SweepStart } from '../../src/report/reporter.ts';
import type { RunRecord } from '../../src/trial/run/result.ts';

/** What a reporter must not take for its own markup. */
const hostile = '100% "<x>" & more';

export const passed: RunRecord = {
  scenario: 'steady',
  seed: '1',
  verdict: 'pass',
  reason: null,
  digest: '00112233445566ff',
  virtualMs: 90_500,
  events: 12_345,
  points: {},
  operations: { produced: 4_300, acknowledged: 4_250, consumed: 12_900 },
  faults: [],
  violations: [],
  expected: null,
  wallMs: 250,
  injections: {},
};

export const failed: RunRecord = {
  ...passed,
  scenario: 'chaos',
  seed: '7',
  verdict: 'fail',
  digest: 'a0a1a2a3a4a5a6a7',
  virtualMs: 120_250,
  wallMs: 1_000,
  injections: {
    crash: { planned: 1, affected: 1, effective: 1 },
    clog: { planned: 1, affected: 1, effective: 0 },
  },
  faults: [
    {
      id: 0,
      kind: 'crash',
      at: 4_000,
      target: 'leader of orders-0',
      affected: [{ machine: 'b2', effect: { killed: 1, connectionsReset: 9 } }],
      skipped: null,
      tookEffect: true,
    },
    {
      id: 1,
      kind: 'clog',
      at: 5_000,
      target: 'b1',
      affected: [{ machine: 'b1', effect: {} }],
      skipped: null,
      tookEffect: false,
    },
  ],
  violations: [
    {
      property: 'lost-write',
      about: { value: 9, partition: hostile, offset: 3, acks: 'all', highest: 8 },
      at: 6_500,
      evidence: [
        {
          is: 'send',
          value: 9,
          producer: 1,
          atUs: 3_900_000,
          completedUs: 3_950_000,
          outcome: 'ok',
          partition: hostile,
          offset: 3,
          error: null,
        },
        { is: 'read', atUs: 6_500_000, consumer: 2, partition: hostile, offset: 3, value: 11 },
      ],
      brokeWith: ['unseen'],
    },
    {
      property: 'lost-write',
      about: { value: 10, partition: 'orders-0', offset: 4, acks: 'all', highest: 8 },
      at: 6_500,
      evidence: [],
      brokeWith: [],
    },
  ],
};

export const undecided: RunRecord = {
  ...passed,
  seed: '2',
  verdict: 'inconclusive',
  reason: 'nothing was acknowledged',
};

/** Breaks what it must break. */
export const beyond: RunRecord = {
  ...failed,
  scenario: 'acks-one',
  verdict: 'pass',
  expected: 'lost-write',
};

export const start: SweepStart = {
  version: '1.2.3',
  commit: 'abc1234',
  runtime: 'node 20.0.0',
  scenarios: ['steady', 'chaos', 'acks-one'],
  startedMs: 1_760_000_000_000,
  runs: 4,
};

export const end: SweepEnd = {
  records: [passed, undecided, failed, beyond],
  differences: null,
  failures: [],
  replayed: [],
  idle: [],
  coverage: null,
  wallMs: 61_000,
  outputDirectory: 'reports',
  cut: null,
};

export const distinct: DistinctFailure = {
  id: 'lost-write-a1b2c3',
  status: 'new',
  scenario: 'chaos',
  property: 'lost-write',
  shape: 'send ok',
  story: 'crash leader',
  seeds: 12,
  first: '7',
  faults: 1,
  records: 3,
  since: 'abc1234',
  reproduce: 'again chaos 7 smallest',
};

export const difference = { scenario: 'steady', seed: '1', message: 'event 5 differs, it does' };

export const reproduce = ({ scenario, seed }: RunRecord): string => `again ${scenario} ${seed}`;

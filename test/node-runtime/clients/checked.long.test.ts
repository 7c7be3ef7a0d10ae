/** The trial's checkers check what foreign clients did, as they check clients of our own. */
import { describe, expect, it } from 'vitest';
import { type ScenarioInput, scenario, trial } from '../../../src/index.ts';

const affected = {
  name: 'foreign-clients',
  description: 'A leader freezes while foreign clients send and read.',
  topics: [{ name: 'orders', partitions: 3, configs: { 'min.insync.replicas': '2' } }],
  workload: {
    producers: 2,
    consumers: 0,
    recordsPerSecond: 20,
    idempotent: false,
    maxInFlight: 1,
    groups: [{ name: 'billing', members: 2 }],
  },
  phases: { warmUpMs: 8_000, chaosMs: 8_000, calmMs: 3_000 },
  faults: {
    script: [{ atMs: 2_000, kind: 'pause', target: 'leader of orders-0', durationMs: 500 }],
  },
} satisfies ScenarioInput;

describe.each(['kafkajs', 'platformatic'] as const)('%s on trial', (client) => {
  it('produces, reads in a group and administers, and keeps what is promised', async () => {
    const { result, history } = await trial({
      ...affected,
      workload: { ...affected.workload, client },
    });
    expect(result.violations).toEqual([]);
    expect(result.faults.map(({ tookEffect }) => tookEffect)).toEqual([true]);
    expect(result.operations.acknowledged).toBeGreaterThan(100);
    const { stays, processed, commits } = history.groups;
    expect(stays.slice(-2).map(({ ended }) => ended)).toEqual(['closed', 'closed']);
    expect(processed.length).toBeGreaterThan(100);
    expect(commits.length).toBeGreaterThan(0);
  });
});

describe('a foreign client', () => {
  it('is asked for nothing that it cannot do', () => {
    const workload = { ...affected.workload, client: 'kafkajs', lingerMs: 7 } as const;
    expect(() => scenario({ ...affected, workload })).toThrow(
      'workload.lingerMs: has no effect with workload.client "kafkajs": remove it',
    );
  });
});

/** What faults leave behind when they have ended, and the calm cannot be blamed for. */
import { expect, it } from 'vitest';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

it('nothing is owed of the calm while a link that was slow has a fetch on its way', async () => {
  const slowed = scenario({
    name: 'late-segments',
    description: 'What a broker sends during the last second of chaos takes fifteen seconds.',
    topics: [{ name: 'orders', partitions: 1, replicationFactor: 3 }],
    cluster: { controllers: 1, settings: { brokerSessionTimeoutMs: 60_000 } },
    network: { latencyUs: 15_000, jitterUs: 0, tailPerMille: 0 },
    phases: { chaosMs: 1_000, calmMs: 5_000, healsIdle: true },
    workload: { producers: 1, consumers: 0, requestTimeoutMs: 1_000, deliveryTimeoutMs: 3_000 },
    faults: {
      script: [
        { kind: 'slow-network', target: 'a follower of orders-0', factor: 1000, durationMs: 1_000 },
      ],
    },
  });
  const { history, result } = await runTrial(slowed, '1');
  expect(history.sends.at(-1)).toMatchObject({ outcome: 'info', cause: 'timeout' });
  expect(result).toMatchObject({ verdict: 'pass', violations: [] });
});

it('a process that waits for its last answers makes no new producer', async () => {
  const stopping = scenario({
    name: 'slow-stop',
    description: 'A producer is to stop while it reaches nobody, and then to begin anew.',
    phases: { chaosMs: 3_000, calmMs: 6_000 },
    workload: { producers: 1, consumers: 0 },
    faults: {
      script: [
        { kind: 'isolate', target: 'p1', atMs: 0, durationMs: 3_000 },
        { kind: 'restart', target: 'p1', atMs: 500, durationMs: 100 },
      ],
    },
    activities: { script: [{ kind: 'new-producer', by: 'p1', atMs: 1_000 }] },
  });
  const { history, result } = await runTrial(stopping, '1');
  expect(result.verdict).toBe('pass');
  // The first process, and the one after the restart.
  expect(new Set(history.sends.map(({ incarnation }) => incarnation))).toEqual(new Set([0, 1]));
});

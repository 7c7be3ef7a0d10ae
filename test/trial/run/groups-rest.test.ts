import { expect, it } from 'vitest';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

it('a dead member is waited for as long as an administrator has made its session', async () => {
  const configs = { 'consumer.session.timeout.ms': '60000' };
  const brief = { sessionTimeoutMs: 1_000, heartbeatIntervalMs: 200, maxPollIntervalMs: 2_000 };
  const settings = {
    offsetsTopicNumPartitions: 1,
    groupMinSessionTimeoutMs: 1_000,
    groupConsumerSessionTimeoutMs: 1_000,
    groupConsumerHeartbeatIntervalMs: 200,
  };
  const patient = scenario({
    name: 'patient',
    description: 'A member dies in a group whose sessions were made long.',
    cluster: { settings },
    workload: {
      recordsPerSecond: 3,
      groups: [{ name: 'billing', members: 1, protocol: 'consumer', ...brief }],
    },
    phases: { chaosMs: 2_000, calmMs: 500 },
    activities: { script: [{ kind: 'alter-group', by: 'a1', group: 'billing', configs }] },
    faults: { script: [{ kind: 'crash', target: 'm1', atMs: 1_500, durationMs: 100 }] },
  });
  const { result } = await runTrial(patient, '1');
  expect(result.violations).toEqual([]);
  expect(result.virtualMs).toBeGreaterThan(60_000);
});

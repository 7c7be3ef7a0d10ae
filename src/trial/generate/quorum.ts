/** Generates for a swarm what Kafka's defaults never reach in a trial: snapshots and new voters. */
import { pickOne } from '../../base/pick.ts';
import type { RandomStream } from '../../host/random.ts';
import { type Activity, administratorName } from '../../kafka-suite/activities/registry.ts';
import { isFastNetwork } from '../../kafka-suite/swarm/swarm.ts';
import { type Fault, faultSchema } from '../faults/registry.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { waitMs } from './faults/fit.ts';

const oneInSnapshots = 3;
const oneInVoterChanges = 5;

export function withSnapshots(scenario: Scenario, random: RandomStream): Scenario {
  if (random.int(oneInSnapshots) > 0) return scenario;
  const { cluster, network } = scenario;
  // Small chunks over a slow link take longer than the leader keeps its snapshot.
  const chunks = isFastNetwork(network) ? [512, 1_048_576] : [1_048_576];
  const settings = {
    ...cluster.settings,
    metadataLogMaxRecordBytesBetweenSnapshots: pickOne([200, 1_000, 5_000], random),
    metadataLogMaxSnapshotIntervalMs: pickOne([0, 3_000], random),
    metadataLogSegmentMs: pickOne([1_000, 10_000], random),
    metadataMaxRetentionBytes: pickOne([1, 1, 20_000, -1], random),
    metadataMaxRetentionMs: pickOne([5_000, -1], random),
    controllerQuorumFetchSnapshotMaxBytes: pickOne(chunks, random),
  };
  return { ...scenario, cluster: { ...cluster, settings } };
}

/** Adds a voter and then removes the leader, once or several times. */
export function withVoterChanges(scenario: Scenario, random: RandomStream): Scenario {
  const { activities, cluster, phases, workload } = scenario;
  // Older versions of DescribeQuorum have no directory ids.
  if (random.int(oneInVoterChanges) > 0 || workload.versionsBack > 0) return scenario;
  const times = Array.from({ length: 2 + random.int(5) }, () => random.int(phases.chaosMs));
  const changes = times
    .sort((a, b) => a - b)
    .map(
      (atMs, index): Activity => ({
        kind: 'change-voters',
        by: administratorName,
        atMs,
        change: index % 2 === 0 ? 'add' : 'remove',
      }),
    );
  const spareControllers = 1 + random.int(2);
  const interruptions = times.flatMap((atMs) => interruption(scenario, atMs, random));
  return {
    ...scenario,
    cluster: { ...cluster, spareControllers },
    faults: { ...scenario.faults, script: [...scenario.faults.script, ...interruptions] },
    activities: { ...activities, script: [...activities.script, ...changes] },
  };
}

/**
 * Keeps one voter change in two from being committed: until its request has timed out and is
 * retried, or until another leader truncates it.
 */
function interruption(
  { cluster, faults, phases }: Scenario,
  atMs: number,
  random: RandomStream,
): Fault[] {
  const timeoutMs = cluster.settings.controllerQuorumFetchTimeoutMs ?? 2_000;
  const fault = pickOne(
    [
      { kind: 'late-request', api: 'Fetch', requests: 1_000, durationMs: 1.5 * timeoutMs },
      { kind: 'isolate', from: 'nodes', durationMs: 3 * timeoutMs },
    ] as const,
    random,
  );
  const fits = atMs + fault.durationMs <= 0.9 * phases.chaosMs;
  if (random.int(2) === 0 || !fits || !faults.random?.kinds.includes(fault.kind)) return [];
  const when = { event: 'voter-change-appended' };
  return [faultSchema.parse({ ...fault, atMs, when, target: 'trigger node', waitMs })];
}

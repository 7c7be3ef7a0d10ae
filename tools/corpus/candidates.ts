/** Picks the seeds that are worth running. Generating a plan costs far less than its trial. */
import swarm from '../../scenarios/swarm.ts';
import { chooseCorpus } from '../../src/harness/search/hunt/corpus.ts';
import { groupsOf } from '../../src/kafka-suite/config/group.ts';
import { hasTransactions } from '../../src/kafka-suite/config/workload.ts';
import { SimRandom } from '../../src/sim/random.ts';
import { generatePlan } from '../../src/trial/generate/plan.ts';
import { type Plan, planSchema } from '../../src/trial/scenario/plan.ts';

/** Parsing orders the fields as in a plan that was read from the corpus. */
export const planOfSeed = (seed: number): Plan =>
  planSchema.parse(generatePlan(swarm, String(seed), new SimRandom(`swarm/${seed}`, 'plan/')));

/** The `count` plans that contain the most for their estimated cost. */
export function preselect(plans: readonly Plan[], count: number): Plan[] {
  const members = plans.map((plan) => ({
    plan,
    features: contentsOf(plan),
    events: estimateEvents(plan),
  }));
  return chooseCorpus(members, count) as Plan[];
}

function contentsOf({ activities = [], cluster, faults, workload }: Plan): Map<string, number> {
  const { brokers, controllers, settings, spareControllers = 0 } = cluster!;
  const voters = controllers === 'combined' ? brokers : controllers;
  // A fault matters in combination with the part of the cluster that it can disturb.
  const parts = Object.entries({
    replication: brokers > 2,
    quorum: voters > 2,
    snapshots: voters > 2 && settings.metadataLogMaxRecordBytesBetweenSnapshots !== undefined,
    'voter changes': spareControllers > 0,
    transactions: hasTransactions(workload),
  }).flatMap(([part, isPresent]) => (isPresent ? [part] : []));
  const names = [
    ...faults.flatMap(({ kind }) => parts.map((part) => `${kind} with ${part}`)),
    ...groupsOf(workload).map(({ protocol, commits }) => `${protocol} group, ${commits}`),
    // The prefix gives an activity the weight of a mark.
    ...activities.map(({ kind }) => `mark ${kind}`),
    ...activities.flatMap((one) =>
      'during' in one ? `mark ${one.kind} during ${one.during}` : [],
    ),
    ...activities.flatMap((one) => ('isolation' in one ? `mark ${one.kind} read_committed` : [])),
    ...faults.flatMap(({ kind, when }) =>
      when?.event === 'voter-change-appended' ? `mark ${kind} at a voter change` : [],
    ),
    ...(workload.each ?? []).flatMap((one) =>
      !one.idempotent && one.acks === 'all' ? `mark ${one.maxInFlight} in flight` : [],
    ),
  ];
  return new Map(names.map((name) => [name, 1]));
}

/** A rough estimate: most events come from records, fetches and heartbeats. */
function estimateEvents({ cluster, phases, workload }: Plan): number {
  const { brokers, settings } = cluster!;
  const readers = groupsOf(workload).reduce((sum, one) => sum + one.members, workload.consumers);
  const records = workload.recordsPerSecond * (brokers + readers);
  const fetches = (brokers * (brokers - 1) * 1000) / settings.replicaFetchWaitMaxMs!;
  const heartbeats = (brokers * 1000) / settings.brokerHeartbeatIntervalMs!;
  const { warmUpMs, chaosMs, calmMs } = phases!;
  const seconds = (warmUpMs + chaosMs + calmMs) / 1000;
  return 4 * seconds * (records + fetches + heartbeats + 4 * brokers * readers);
}

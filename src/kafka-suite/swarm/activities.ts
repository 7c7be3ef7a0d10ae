/**
 * Chooses what clients do beside sending and reading. As with faults each seed first generates
 * which kinds it uses at all; one in four uses none, so that what happens without them is seen as
 * well.
 */
import { pickOne } from '../../base/pick.ts';
import type { RandomStream } from '../../host/random.ts';
import {
  type Activity,
  type ActivityKindName,
  activityKindOf,
  activitySchema,
  administratorName,
} from '../activities/registry.ts';
import type { Stage } from '../activities/stage.ts';
import { groupsOf, resultTopics } from '../config/group.ts';
import { guaranteesOf } from '../config/guarantees-of.ts';
import { activityProblems } from '../config/relations/activity-relations.ts';
import { coordinatorTopics } from '../config/relations/coordinator-topics.ts';
import type { ClusterScenario } from '../config/scenario.ts';

/** Large records of one trial together, in one copy. */
const spareBytes = 12_000_000;
/** So many new topics at most, each with partitions that every consumer reads. */
const mostCreated = 12;
const oneInNone = 4;
/** One in so many has others on its heels, of at most two kinds. */
const oneInBurst = 6;
const mostInBurst = 5;

export function generateActivities(scenario: ClusterScenario, random: RandomStream): Activity[] {
  const { random: config } = scenario.activities;
  if (config === undefined || random.int(oneInNone) === 0) return [];
  const kinds = config.kinds.filter((kind) => fits(kind, scenario));
  if (kinds.length === 0) return [];
  const mix = kinds.filter(() => random.int(2) === 0);
  if (mix.length === 0) mix.push(pickOne(kinds, random));
  const lots = mix.flatMap((kind) =>
    Array.from({ length: activityKindOf({ kind }).weight ?? 1 }, () => kind),
  );
  const generated: Activity[] = [];
  let left = spareBytes;
  let created = 0;
  for (const { atMs, from } of generateMoments(
    lots,
    config.everyMs,
    scenario.phases.chaosMs,
    random,
  )) {
    const activity = generateActivity(pickOne(from, random), atMs, stageOf(scenario, left), random);
    if (activity === null) continue;
    const { bytes = 0, creates } = activityKindOf(activity).consequences?.(activity) ?? {};
    if (creates !== undefined && ++created > mostCreated) continue;
    left -= bytes;
    generated.push(activity);
  }
  return possible(scenario, generated);
}

interface Moment {
  readonly atMs: number;
  /** The kinds to generate from. */
  readonly from: readonly ActivityKindName[];
}

function generateMoments(
  lots: readonly ActivityKindName[],
  everyMs: number,
  chaosMs: number,
  random: RandomStream,
): Moment[] {
  const moments: Moment[] = [];
  const step = (): number => Math.floor(everyMs / 2) + random.int(everyMs);
  for (let atMs = step(); atMs < chaosMs; atMs += step()) {
    moments.push({ atMs, from: lots });
    if (random.int(oneInBurst) > 0) continue;
    const from = [pickOne(lots, random), pickOne(lots, random)];
    const withinMs = pickOne([20, 300, 2_000], random);
    const count = 1 + random.int(mostInBurst);
    for (let i = 0; i < count; i++) moments.push({ atMs: atMs + random.int(withinMs), from });
  }
  return moments.filter(({ atMs }) => atMs < chaosMs).sort((a, b) => a.atMs - b.atMs);
}

/** Whether the scenario has the groups or the spare controllers that the kind is about. */
function fits(kind: ActivityKindName, { cluster, workload }: ClusterScenario): boolean {
  const { changesBrokers, ofGroups, needsSpareControllers } = activityKindOf({ kind });
  // These come from `broker-changes.ts`.
  if (changesBrokers === true) return false;
  if (needsSpareControllers === true) return (cluster.spareControllers ?? 0) > 0;
  return groupsOf(workload).length > 0 || ofGroups !== true;
}

function generateActivity(
  name: ActivityKindName,
  atMs: number,
  stage: Stage,
  random: RandomStream,
): Activity | null {
  const parameters = activityKindOf({ kind: name }).generate(random, stage);
  if (parameters === null) return null;
  return activitySchema.parse({ kind: name, atMs, by: administratorName, ...parameters });
}

/** One that needs what no other makes is left out. */
function possible(scenario: ClusterScenario, generated: readonly Activity[]): Activity[] {
  return generated.filter(
    (activity) =>
      activityProblems(scenario, [
        activity,
        ...generated.filter(({ kind }) => kind === 'create-topic'),
      ]).length === 0,
  );
}

function stageOf(scenario: ClusterScenario, left: number): Stage {
  const { cluster, topics, workload, phases } = scenario;
  const { topics: promised } = guaranteesOf(scenario, { workload, faults: [] });
  const results = resultTopics(workload);
  return {
    brokers: cluster.brokers,
    logDirectories: cluster.logDirectories,
    // Where results are touched, nobody can count them.
    topics: topics.filter(({ name }) => !results.has(name)),
    coordinators: coordinatorTopics(cluster, workload),
    producers: workload.producers,
    consumers: workload.consumers,
    groups: groupsOf(workload),
    chaosMs: phases.chaosMs,
    recordBytes: workload.recordBytes,
    spareBytes: left,
    batchRecords: Math.max(1, Math.floor(smallestSegment(topics) / (workload.recordBytes + 200))),
    copiesOf: (topic) => promised.get(topic)?.copies ?? 1,
  };
}

/** Without a limit of its own a segment holds a request at least. */
function smallestSegment(topics: ClusterScenario['topics']): number {
  const sizes = topics.map(({ configs }) => Number(configs['internal.segment.bytes'] ?? 1_048_576));
  return Math.min(...sizes);
}

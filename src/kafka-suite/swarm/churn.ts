/**
 * Generates membership changes for the groups of a swarm. Each episode combines activities that
 * rarely coincide when they are generated one by one.
 */
import { pickOne } from '../../base/pick.ts';
import type { RandomStream } from '../../host/random.ts';
import { partitionOfKey } from '../../kafka/coordinator/partition-of-key.ts';
import { offsetsTopic } from '../../kafka/metadata/internal-topics.ts';
import type { Activity, ActivityInput } from '../activities/registry.ts';
import { activitySchema, administratorName } from '../activities/registry.ts';
import {
  type GroupWorkload,
  groupsOf,
  membersOf,
  rebalancePhases,
  resultTopics,
} from '../config/group.ts';
import type { ClusterScenario } from '../config/scenario.ts';
import { nodeSettings } from '../config/settings.ts';
import { isFastNetwork } from './swarm.ts';

interface Scene {
  readonly scenario: ClusterScenario;
  readonly group: GroupWorkload;
  /** The machines of its members, starting at a random one. */
  readonly members: readonly [string, ...string[]];
  readonly atMs: number;
  readonly random: RandomStream;
}

type Episode = (scene: Scene) => ActivityInput[];

const leave = (by: string, atMs: number, durationMs: number) =>
  ({ kind: 'leave-group', by, atMs, durationMs }) as const;

/** A static member returns within its session, or after it. */
const bounce: Episode = ({ atMs, group, members: [by], random }) => [
  leave(by, atMs, pickOne([0, 300, Math.min(6_000, group.sessionTimeoutMs + 1_500)], random)),
];

/** The next coordinator has only what the change has written to the log. */
const thenFailOver =
  (episode: Episode): Episode =>
  (scene) => {
    const { atMs, group, random, scenario } = scene;
    const { offsetsTopicNumPartitions: count } = nodeSettings(scenario.cluster.settings);
    const place = { topic: offsetsTopic, partition: partitionOfKey(group.name, count) };
    const laterMs = atMs + random.int(pickOne([300, 1_500, 4_000], random));
    const move = { kind: 'hand-over', by: administratorName, atMs: laterMs, times: 1 } as const;
    return [...episode(scene), ...(scenario.cluster.brokers > 1 ? [{ ...move, ...place }] : [])];
  };

/** One rebalance overtakes another. */
const rollingRestart: Episode = ({ atMs, group, members, random }) => {
  const gapMs = random.int(2 * group.heartbeatIntervalMs);
  return members.slice(0, 3).map((by, at) => leave(by, atMs + at * gapMs, random.int(1_500)));
};

const emptyGroup: Episode = ({ atMs, members, random }) =>
  members.map((by) => leave(by, atMs, 1_000 + random.int(3_000)));

/** A member changes its topics, and later reads those of its group again. */
const resubscribe: Episode = ({ atMs, group, members: [by], random, scenario }) => {
  const results = resultTopics(scenario.workload);
  const names = scenario.topics.map(({ name }) => name).filter((name) => !results.has(name));
  const { pattern, topics = names } = group;
  const own = pattern === undefined ? { topics } : { pattern };
  return [
    { kind: 'resubscribe', by, atMs, topics: [pickOne(names, random)] },
    { kind: 'resubscribe', by, atMs: atMs + 500 + random.int(6_000), ...own },
  ];
};

/** A member misses the rebalance that its neighbour starts by leaving and returning. */
const missedRebalance =
  (kind: 'stall-listener' | 'stall-processing'): Episode =>
  ({ atMs, group, members: [by, other], random }) => {
    const awayMs = group.static ? group.sessionTimeoutMs + 1_000 : 1_000;
    const durationMs = group.maxPollIntervalMs + group.heartbeatIntervalMs + random.int(4_000);
    if (other === undefined || group.maxPollIntervalMs > 15_000) return [];
    // A KIP-848 member has something to revoke only when its neighbour returns.
    const stallMs = atMs + (group.protocol === 'consumer' ? awayMs : awayMs - 1_000);
    return [leave(other, atMs, awayMs), { kind, by, atMs: stallMs, durationMs }];
  };

/** A member uses the other protocol for a while, which converts the group and converts it back. */
const migrate: Episode = ({ atMs, group: { protocol }, members: [by], random }) => [
  { ...leave(by, atMs, 0), protocol: protocol === 'classic' ? 'consumer' : 'classic' },
  { ...leave(by, atMs + 2_000 + random.int(5_000), 0), protocol },
];

/** A member leaves in the middle of the next rebalance that something else starts. */
const leaveMidway: Episode = ({ atMs, group, members: [by], random }) => {
  const during = pickOne(rebalancePhases[group.protocol], random);
  return [{ ...leave(by, atMs, pickOne([0, 300, 1_500], random)), during }];
};

/** A member changes its topics, and changes them back in the middle of the resulting rebalance. */
const resubscribeMidway: Episode = (scene) => {
  const [change, back] = resubscribe(scene) as [ActivityInput, ActivityInput];
  const during = pickOne(rebalancePhases[scene.group.protocol], scene.random);
  return [{ ...back, atMs: scene.atMs, during } as ActivityInput, change];
};

const episodes: readonly Episode[] = [
  ...[bounce, bounce, thenFailOver(bounce), thenFailOver(bounce)],
  ...[rollingRestart, emptyGroup, thenFailOver(emptyGroup), resubscribe, thenFailOver(resubscribe)],
  ...[missedRebalance('stall-listener'), missedRebalance('stall-listener')],
  ...[missedRebalance('stall-processing'), migrate],
];

/** One group in this many has no episodes. */
const oneInQuiet = 5;
const minuteMs = 60_000;

export function generateChurn(scenario: ClusterScenario, random: RandomStream): Activity[] {
  const { activities, network, phases, workload } = scenario;
  const kinds = activities.random?.kinds ?? [];
  if (!scenario.swarm) return [];
  const generated = groupsOf(workload).flatMap((group): ActivityInput[] => {
    if (random.int(oneInQuiet) === 0) return [];
    const all = membersOf(workload).flatMap((one) => (one.group === group ? one.machine : []));
    const sceneAt = (atMs: number): Scene => {
      const first = random.int(all.length);
      const members = [all[first]!, ...all.slice(first + 1), ...all.slice(0, first)] as const;
      return { scenario, group, members, atMs, random };
    };
    if (mayExpire(scenario, group) && random.int(3) === 0)
      return all.map((by) => leave(by, 5_000, minuteMs + 2_000 + random.int(3_000)));
    const everyMs = isFastNetwork(network) ? pickOne([6_000, 12_000], random) : 25_000;
    const step = (): number => everyMs / 2 + random.int(everyMs);
    const own: ActivityInput[] = [];
    if (all.length > 1 && random.int(3) === 0)
      own.push({ kind: 'join-late', by: all.at(-1)!, atMs: step() });
    for (let atMs = step(); atMs < phases.chaosMs; atMs += step())
      own.push(...pickOne(episodes, random)(sceneAt(atMs)));
    for (let atMs = 0; atMs < phases.chaosMs; atMs += step())
      own.push(...leaveMidway(sceneAt(atMs)));
    own.push(...resubscribeMidway(sceneAt(step())));
    return own;
  });
  return generated
    .map((one) => activitySchema.parse(one))
    .filter(({ atMs, kind }) => atMs < phases.chaosMs && kinds.includes(kind));
}

/** Whether the offsets of this group can expire during chaos if its members stay away. */
function mayExpire({ cluster, phases }: ClusterScenario, { results }: GroupWorkload): boolean {
  const { offsetsRetentionMinutes, offsetsRetentionCheckIntervalMs } = nodeSettings(
    cluster.settings,
  );
  const dueMs = offsetsRetentionMinutes * minuteMs + offsetsRetentionCheckIntervalMs;
  return results === undefined && dueMs + 8_000 < phases.chaosMs;
}

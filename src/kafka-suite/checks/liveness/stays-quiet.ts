/**
 * Verifies that no process floods an idle cluster with requests. It does not verify third-party
 * clients.
 */

import { atRisk } from '../../../base/mark.ts';
import { msToMicros } from '../../../base/time.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import type { RpcEvent } from '../../../kafka/rpc/tap.ts';
import type { ClusterSetting } from '../../run/setting.ts';
import { topicGone } from './excuses.ts';
import { stableWhenIdle } from './properties.ts';

const quietMs = 3_000;
/** A consumer waits so long for records, and so does a node for metadata. */
const usualWaitMs = 500;

/** Who was cut off until now reads on first; a storm goes on for ever. */
const mostTries = 3;

export async function staysQuiet(experiment: ClusterSetting): Promise<void> {
  const { cluster, history, model, report, world } = experiment;
  const isTopicGone = model.groups.deletedTopics.size > 0;
  const excuseOf = (asked: Asked) => whyLoud(asked, cluster.topology.nodes, isTopicGone);
  const isLoud = (): boolean => loud.some((one) => excuseOf(one) === null);
  atRisk(stableWhenIdle);
  let loud: readonly Asked[] = [];
  for (let tries = 0; tries === 0 || (isLoud() && tries < mostTries); tries++) {
    const polled = history.polls.length;
    const endCount = countRequests(experiment);
    await experiment.runUntil(world.now + msToMicros(quietMs));
    // Who is still handed records does not wait for new ones.
    const behind = new Set(history.polls.slice(polled).map(({ consumer }) => `c${consumer} Fetch`));
    loud = loudest(experiment, endCount()).filter(
      (one) => !behind.has(`${one.machine} ${one.api}`),
    );
  }
  for (const asked of loud) {
    const { api, count, machine, most, peer } = asked;
    const about = { machine, peer, api, count, most, ms: quietMs };
    const evidence = { is: 'request', atUs: world.now, machine, api, says: { count } } as const;
    report(stableWhenIdle, {
      about,
      atUs: world.now,
      partition: null,
      evidence: [evidence],
      excusedBy: excuseOf(asked),
    });
  }
}

const topicApis: ReadonlySet<string> = new Set([
  'Metadata',
  'Fetch',
  'ListOffsets',
  'OffsetForLeaderEpoch',
]);

/** A client keeps asking for each partition of a deleted topic. */
export const whyLoud = (
  { machine, api }: Pick<Asked, 'machine' | 'api'>,
  nodes: readonly string[],
  isTopicGone: boolean,
): Excuse | null =>
  isTopicGone && !nodes.includes(machine) && topicApis.has(api) ? topicGone : null;

function loudest(
  { cluster, nodes: all, plan, world }: ClusterSetting,
  requests: ReadonlyMap<string, number>,
): Asked[] {
  const waits = all
    .live(world)
    .flatMap(({ config: { settings } }) => [
      settings.replicaFetchWaitMaxMs,
      settings.brokerHeartbeatIntervalMs,
      settings.controllerQuorumFetchTimeoutMs / 2,
    ]);
  const { clients, nodes } = cluster.topology;
  const isOwn = plan.workload.client === undefined;
  const own = isOwn ? clients.filter((name) => /^[pc]\d/.test(name)) : [];
  const { maxWaitMs = usualWaitMs } = plan.workload.fetch ?? {};
  return [
    ...tooMany(requests, nodes, mostWithin(quietMs, Math.min(usualWaitMs, ...waits))),
    ...tooMany(requests, own, mostWithin(quietMs, Math.min(usualWaitMs, maxWaitMs))),
  ];
}

/** Four times as many as there should be, and a few for what happens once: a storm has hundreds. */
export const mostWithin = (ms: number, intervalMs: number): number =>
  Math.ceil((4 * ms) / intervalMs) + 10;

interface Asked {
  readonly machine: string;
  readonly api: string;
  readonly peer: string;
  readonly count: number;
  readonly most: number;
}

/** `requests`: how many there were, by `b1 Fetch b2:9092`. */
export function tooMany(
  requests: ReadonlyMap<string, number>,
  machines: readonly string[],
  most: number,
): Asked[] {
  return [...requests].flatMap(([which, count]) => {
    const [machine, api, peer] = which.split(' ') as [string, string, string];
    return count > most && machines.includes(machine) ? [{ machine, api, peer, count, most }] : [];
  });
}

/** Counts requests by `b1 Fetch b2` until the returned function is called. */
function countRequests({ tap }: ClusterSetting): () => ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const count = ({ step, machine, api, peer }: RpcEvent): void => {
    const which = `${machine} ${api} ${peer}`;
    if (step === 'asked') counts.set(which, (counts.get(which) ?? 0) + 1);
  };
  tap.listeners.add(count);
  return () => {
    tap.listeners.delete(count);
    return counts;
  };
}

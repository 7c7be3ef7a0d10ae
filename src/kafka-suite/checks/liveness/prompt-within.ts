import { latencyOf } from '../../../harness/scenario/scenario.ts';
import { meanLatencyUs } from '../../../sim/latency.ts';
import type { ClusterScenario } from '../../config/scenario.ts';
import { nodeSettings } from '../../config/settings.ts';

/** With less a follower takes one batch at a time, and may be behind for long. */
const ampleFetchBytes = 20_000;
/** Through the network, until one request with acks=all is answered. */
const waysOfRequest = 6;
/** What disks and a busy process add. */
const spareMs = 20;

/**
 * What half of the sends with acks=all take at most while all is well: their producer's linger, a
 * few ways through the network, and no time-out. Null where a follower's fetch waits hardly longer
 * than that anyway.
 */
export function promptWithinMs({ cluster, network, workload }: ClusterScenario): number | null {
  const settings = nodeSettings(cluster.settings);
  const { fetchMaxBytes, replicaFetchMaxBytes, replicaFetchResponseMaxBytes } = settings;
  const fetchBytes = Math.min(fetchMaxBytes, replicaFetchMaxBytes, replicaFetchResponseMaxBytes);
  const own = workload.each ?? [];
  const lingerMs = Math.max(workload.lingerMs, ...own.map((each) => each.lingerMs ?? 0));
  const inFlight = Math.max(workload.maxInFlight, ...own.map((each) => each.maxInFlight ?? 0));
  const wayMs = meanLatencyUs(latencyOf(network)) / 1_000;
  // A broker takes a connection's requests one by one: once there was a backlog, each waits for all.
  const ways = waysOfRequest * (inFlight + 1);
  const withinMs = Math.ceil(2 * lingerMs + ways * wayMs + spareMs);
  const isTelling = 2 * withinMs < settings.replicaFetchWaitMaxMs && fetchBytes >= ampleFetchBytes;
  return isTelling ? withinMs : null;
}

/**
 * Divides the chaos phase of a swarm into waves. Under evenly spread outages a cluster never
 * recovers: partitions have no leader, clients send nothing, and most faults find nothing to act
 * on. So a wave has three parts: faults that need traffic, then outages, then time to recover.
 */
import type { Scenario } from '../../scenario/scenario.ts';

export interface Wave {
  readonly startMs: number;
  /** When the first outage may begin. */
  readonly outagesMs: number;
  /** When the outages should be over. */
  readonly recoveryMs: number;
  /** How much client traffic to expect before the outages, relative to a usual wave. */
  readonly traffic: number;
}

const defaultSessionMs = 9_000;
/** From the end of a broker's session until its successor leads. */
const electionMs = 500;
/** From a broker's registration until it is in sync and clients have found it. */
const catchUpMs = 3_500;
const trafficMs = 2_500;
/** The share of the chaos phase that is left for faults that are still waiting. */
const drainShare = 0.15;
/** Only before the first outage are all clients sure to work, so that part gets this share more. */
const openingShare = 0.1;
/** With longer failovers, outages queue up and the cluster often does not recover within a wave. */
export const briefFailoverMs = 3_000;

export const failoverMsOf = ({ cluster }: Scenario): number =>
  (cluster.settings.brokerSessionTimeoutMs ?? defaultSessionMs) + electionMs;

export function wavesOf(scenario: Scenario): Wave[] {
  const failoverMs = failoverMsOf(scenario);
  const downMs = Math.max(failoverMs, 0.6 * scenario.faults.random!.durationMs[1]);
  const { chaosMs } = scenario.phases;
  const usableMs = chaosMs * (1 - openingShare - drainShare);
  const length = Math.max(1, Math.round(usableMs / (trafficMs + downMs + failoverMs + catchUpMs)));
  return Array.from({ length }, (_, index) => {
    const startMs = Math.floor(chaosMs * openingShare + (index * usableMs) / length);
    const outagesMs = startMs + trafficMs;
    const recoveryMs = Math.floor(outagesMs + downMs);
    if (index === 0) return { startMs: 0, outagesMs, recoveryMs, traffic: 2 };
    return { startMs, outagesMs, recoveryMs, traffic: failoverMs > briefFailoverMs ? 0.4 : 1 };
  });
}

/**
 * Makes the generated faults of a swarm fit together. A fault that waits for an election gets an
 * outage that causes one. A fault is left out of the plan if it would only queue behind others for
 * the same event or the same fault budget, or if its trigger cannot fire in the time left.
 */
import { destroysData } from '../../../harness/faults/harm.ts';
import { castOf } from '../../config/cluster.ts';
import type { Scenario } from '../../config/scenario.ts';
import { type Fault, kindOf } from '../../faults/registry.ts';
import { sightOf } from '../../faults/sights.ts';
import { absentEvents } from './absent-events.ts';
import { fitFault, hasApi } from './fit.ts';

const defaultSessionMs = 9_000;
/** From the end of a broker's session until its successor leads. */
const electionMs = 500;
/** These follow only from a change of members, coordinators or the quorum's leader. */
const rareEvents = new Set([
  'groups-loaded',
  'member-revoking',
  'quorum-candidate',
  'sync-answered',
  'BeginQuorumEpoch',
  'LeaveGroup',
  'SyncGroup',
  'Vote',
]);

/** About how long it takes until an event recurs, or a replica has recovered. */
const gapBefore = (event: string): number => (rareEvents.has(event) ? 10_000 : 4_000);

/** The trigger event and the API that a fault waits for. */
const eventsOf = (fault: Fault): string[] => [
  ...(fault.when === undefined ? [] : [fault.when.seen]),
  ...(hasApi(fault) ? [fault.api] : []),
];

export function scheduleFaults(faults: readonly Fault[], scenario: Scenario): Fault[] {
  const cast = castOf(scenario);
  const { brokerSessionTimeoutMs = defaultSessionMs } = scenario.cluster.settings;
  const failoverMs = brokerSessionTimeoutMs + electionMs;
  const { chaosMs } = scenario.phases;
  const absent = absentEvents(scenario, cast);
  const canFire = (fault: Fault): boolean => {
    const events = eventsOf(fault);
    const elections = fault.when?.seen === 'leader-elected' ? fault.when.nth : 0;
    const neededMs = Math.max(0, ...events.map(gapBefore)) + elections * 2 * failoverMs;
    return !events.some((event) => absent.has(event)) && fault.atMs + neededMs <= chaosMs;
  };
  const kept = spaced(faults.filter(canFire), scenario);
  return kept.map((fault) => {
    const leastMs = kept.some((next) => awaitsSuccessor(next, fault)) ? failoverMs : 0;
    return fitFault({ ...fault, durationMs: Math.max(fault.durationMs, leastMs) }, scenario, cast);
  });
}

/** Whether `next` waits for the election that `fault` is meant to cause. */
const awaitsSuccessor = (next: Fault, fault: Fault): boolean =>
  next.when?.seen === 'leader-elected' &&
  next.when.nth === (fault.when?.nth ?? 0) + 1 &&
  next.atMs === fault.atMs &&
  next.target === fault.target;

/** Faults that are due at the same time belong to one pattern, and stay together. */
function spaced(faults: readonly Fault[], scenario: Scenario): Fault[] {
  const lastMs = new Map<string, number>();
  return faults
    .toSorted((a, b) => a.atMs - b.atMs)
    .filter((fault) => {
      const resource = resourceOf(fault, scenario);
      if (resource === null) return true;
      const sinceMs = fault.atMs - (lastMs.get(resource) ?? Number.NEGATIVE_INFINITY);
      if (sinceMs > 0 && sinceMs < gapBefore(resource)) return false;
      lastMs.set(resource, fault.atMs);
      return true;
    });
}

/** What faults compete for; null if this one needs nothing scarce. */
function resourceOf(fault: Fault, { faults }: Scenario): string | null {
  const { when } = fault;
  if (hasApi(fault) && when === undefined) return fault.api;
  if (when !== undefined)
    return rareEvents.has(when.seen) || sightOf(when.seen).field === 'groups' ? when.seen : null;
  return destroysData(kindOf(fault, faults.kinds).harm) ? 'fault budget' : null;
}

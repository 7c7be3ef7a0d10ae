/** Adjusts a generated trigger to how often its event occurs. */

import { sightOf } from '../../../kafka-suite/faults/sights.ts';
import type { Fault } from '../../faults/registry.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { briefFailoverMs, failoverMsOf } from './waves.ts';

/** These occur many times a second while the cluster works. */
const frequent = new Set([
  'appended',
  'fetch-response',
  'high-watermark-moved',
  'quorum-high-watermark-moved',
]);
/** What an election in a chase takes beside its failovers: the next leader has to be in sync. */
const chaseStepMs = 6_000;

/** Whether `next` waits for the election that `fault` is meant to cause. */
export const awaitsSuccessor = (next: Fault, fault: Fault): boolean =>
  (next.when?.event === 'leader-elected' || next.when?.event === 'quorum-leader') &&
  next.when.nth === (fault.when?.nth ?? 0) + 1 &&
  next.atMs === fault.atMs &&
  next.target === fault.target;

/** Leaves out what is unlikely to fire in the time left. `others`: the faults of the same wave. */
export function fitTriggers(
  pattern: readonly Fault[],
  others: readonly Fault[],
  scenario: Scenario,
): Fault[] {
  const failoverMs = failoverMsOf(scenario);
  const isCrowded =
    scenario.faults.random!.targets === undefined &&
    failoverMs > briefFailoverMs &&
    others.some(({ when }) => when?.event === 'leader-elected');
  return pattern.flatMap((fault) => {
    const { when } = fault;
    if (when === undefined || frequent.has(when.event)) return fault;
    // One outage causes such an event in several partitions, but not in each of them.
    const most = sightOf(when.event).field === 'partitions' ? 2 : 1;
    const anywhere = { event: when.event, nth: 1 + ((when.nth - 1) % most), afterMs: when.afterMs };
    if (!pattern.some((cause) => awaitsSuccessor(fault, cause)))
      return { ...fault, when: anywhere };
    const isOfPartition = when.event === 'leader-elected';
    const neededMs = when.nth * (chaseStepMs + (isOfPartition ? 2 * failoverMs : 0));
    if (fault.atMs + neededMs > scenario.phases.chaosMs) return [];
    const onNewLeader = { ...fault, target: 'trigger node', when: anywhere };
    return isOfPartition && isCrowded && fault.needs !== 'copy' ? onNewLeader : fault;
  });
}

/** An outage that is meant to cause an election cuts off the controller until that election. */
export function withFailovers(faults: readonly Fault[], scenario: Scenario): Fault[] {
  const { controllerQuorumFetchTimeoutMs = 2_000 } = scenario.cluster.settings;
  return faults.map((fault) => {
    const when = faults.find((next) => awaitsSuccessor(next, fault))?.when;
    if (when === undefined || (when.event === 'leader-elected' && !when.of)) return fault;
    const leastMs = when.of ? failoverMsOf(scenario) : 1.5 * controllerQuorumFetchTimeoutMs;
    const lasting = { ...fault, durationMs: Math.max(fault.durationMs, Math.ceil(leastMs)) };
    if (!('from' in lasting) || lasting.from === 'everybody') return lasting;
    return { ...lasting, from: 'nodes' };
  });
}

/** Limits how long the faults of one wave keep the cluster, or one client, from working. */

import type { Cast } from '../../../kafka-suite/faults/targets/target.ts';
import { type Fault, kindOf } from '../../faults/registry.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { concernsNodes } from '../../scenario/survives.ts';
import { cutsLinks } from './link-cuts.ts';
import { isLongOutage } from './long-outage.ts';
import type { Wave } from './waves.ts';

export function isOutage(fault: Fault, { faults }: Scenario): boolean {
  const { unseats, harm } = kindOf(fault, faults.kinds);
  return unseats === true || harm !== 'nothing' || cutsLinks(fault);
}

/**
 * Outages of one machine wait for each other, so their durations add up. The first one keeps its
 * duration, and the others shrink in proportion until they fit into the wave.
 */
export function limitDowntime(
  faults: readonly Fault[],
  { outagesMs, recoveryMs }: Wave,
  scenario: Scenario,
  cast: Cast,
): Fault[] {
  // A client makes no progress either while its requests are held or their responses are lost.
  const stallsClient = (fault: Fault): boolean =>
    'api' in fault && fault.target === 'all brokers' && fault.kind !== 'partition-error';
  const subjectOf = (fault: Fault): string => {
    if (stallsClient(fault)) return 'requests';
    return concernsNodes(cast, fault.target) ? 'nodes' : fault.target;
  };
  const outages = faults.filter(
    (fault) => (isOutage(fault, scenario) || stallsClient(fault)) && !isLongOutage(fault),
  );
  const subjects = outages.map(subjectOf);
  return faults.map((fault) => {
    const subject = subjectOf(fault);
    const others = outages.filter((_, index) => subjects[index] === subject).slice(1);
    if (!others.includes(fault)) return fault;
    const machines = subject === 'nodes' ? cast.topology.brokers.length : 1;
    const allowedMs = ((recoveryMs - outagesMs) * machines) / 3;
    const totalMs = others.reduce((sum, { durationMs }) => sum + durationMs, 0);
    if (totalMs <= allowedMs) return fault;
    return { ...fault, durationMs: Math.floor((fault.durationMs * allowedMs) / totalMs) };
  });
}

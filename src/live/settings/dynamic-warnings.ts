import type { NodeId } from '../../base/ids.ts';
import type { Observe } from '../../kafka/observation.ts';
import { type Layout, voterIds } from '../layout.ts';

/**
 * Prints a warning when a client sets something that has no effect. Every node applies the change,
 * so only one of the nodes on this computer prints it, once for each setting.
 */
export function warnsOfSettings(
  layout: Layout,
  id: NodeId,
  print: (line: string) => void,
): Observe {
  const prints = id === (voterIds(layout)[0] ?? id);
  const printed = new Set<string>();
  return (observation) => {
    if (!prints || observation.kind !== 'setting-ignored') return;
    if (printed.has(observation.warning) || printed.size >= mostPrinted) return;
    printed.add(observation.warning);
    print(`warning: ${observation.warning}`);
  };
}

const mostPrinted = 1_000;

/** Finds a record that looks like an output, but was there before any service ran. */

import type { ServiceContext } from '../context.ts';
import { loadMachine } from '../load/pace.ts';
import type { ById, Item } from './end.ts';
import { nameOfEnds } from './ends.ts';

/**
 * Says why the flow cannot be checked, or returns null. A fixture may hold an input together with
 * its output, so only the inputs of the load and of the services count.
 */
export function whyOutputIsOld(
  { processes, machines, declared }: ServiceContext,
  inputs: Pick<ById, 'get'>,
  outputs: readonly Item[],
): string | null {
  const first = processes.all.find(
    ({ service }) => !declared.has(service) && !machines[service]?.setUp,
  );
  const startUs = first?.startedUs ?? 0;
  const isNew = ({ origin }: Item): boolean =>
    origin.machine === loadMachine || origin.atUs > startUs;
  for (const output of outputs) {
    if ((output.end.source.unchangedSinceUs?.(output) ?? Infinity) > startUs) continue;
    const id = output.ids.find((one) => inputs.get(one)?.some(isNew));
    if (id !== undefined && output.origin.machine !== loadMachine)
      return `${nameOfEnds([output.end])} had ${id} before the services started, which could hide a loss: remove that record from the server's data or the fixtures, or give the inputs other ids`;
  }
  return null;
}

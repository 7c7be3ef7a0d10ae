/**
 * Decides which of the machines that a target resolves to a fault applies to. Scripts and plans are
 * checked before a trial runs; a target that is known only at run time is checked on injection.
 */

import type { BaseFault } from './fields.ts';
import type { Kind } from './kind.ts';
import type { Topology } from './topology.ts';
import { isNode, profileOf } from './topology.ts';

/** Why the fault does not apply to the machine, with a remedy; null when it does. */
export function unsupportedOn(
  kind: Pick<Kind, 'unsupported'>,
  fault: BaseFault,
  machine: string,
  topology: Topology,
): string | null {
  return kind.unsupported?.(fault, profileOf(machine, topology), topology) ?? null;
}

export interface Placement {
  /** The machines that the target resolved to, as the digest and the fault budget count them. */
  readonly counted: readonly string[];
  /** The machines on which the kind's `inject` runs. */
  readonly injected: readonly string[];
  /** Those of them that the fault can affect. Only these are reported. */
  readonly affected: readonly string[];
  /** Why no machine is affected; null when one is. */
  readonly reason: string | null;
}

/**
 * A fault that cannot affect a node, such as damage to files that it does not have, still runs
 * there: seeds generate such faults, and dropping them would change digests. It is not reported.
 */
export function place(
  kind: Pick<Kind, 'unsupported'>,
  fault: BaseFault,
  machines: readonly string[],
  topology: Topology,
): Placement {
  const reasonOf = (machine: string): string | null =>
    unsupportedOn(kind, fault, machine, topology);
  const affected = machines.filter((machine) => reasonOf(machine) === null);
  const reason = affected.length === 0 ? reasonOf(machines[0]!) : null;
  const isOnNodes = isNode(profileOf(machines[0]!, topology));
  if (isOnNodes) return { counted: machines, injected: machines, affected, reason };
  return { counted: affected, injected: affected, affected, reason };
}

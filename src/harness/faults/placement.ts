/**
 * Decides which of the machines that a target resolves to a fault applies to. Scripts and plans are
 * checked before a trial runs; a target that is known only at run time is checked on injection.
 */

import { candidatesOf } from '../../kafka-suite/faults/targets/registry.ts';
import type { Roster } from '../../kafka-suite/model/roster.ts';
import type { AnyFault, AnyFaultKind } from './kind.ts';
import { isNode, profileOf } from './topology.ts';

/** Why the fault does not apply to the machine, with a remedy; null when it does. */
export function unsupportedOn(
  kind: AnyFaultKind,
  fault: AnyFault,
  machine: string,
  roster: Roster,
): string | null {
  return kind.unsupported?.(fault, profileOf(machine, roster), roster) ?? null;
}

/** Why the fault applies to none of the machines that its target can mean; null otherwise. */
export function unsupportedTarget(
  kind: AnyFaultKind,
  fault: AnyFault,
  roster: Roster,
): string | null {
  const machines = candidatesOf(fault.target, roster);
  const reasons = machines.map((machine) => unsupportedOn(kind, fault, machine, roster));
  return reasons.includes(null) ? null : (reasons[0] ?? null);
}

/** The same for a fault that a seed has yet to generate: the kind's default parameters count. */
export function unsupportedPair(kind: AnyFaultKind, target: string, roster: Roster): string | null {
  if (kind.unsupported === undefined) return null;
  const { data } = kind.schema.safeParse({ kind: kind.name, target, durationMs: 0 });
  return data === undefined ? null : unsupportedTarget(kind, data as AnyFault, roster);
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
 * A fault that cannot affect a node, such as damaged records on a dedicated controller, still runs
 * there: seeds generate such faults, and dropping them would change digests. It is not reported.
 */
export function place(
  kind: AnyFaultKind,
  fault: AnyFault,
  machines: readonly string[],
  roster: Roster,
): Placement {
  const reasonOf = (machine: string): string | null => unsupportedOn(kind, fault, machine, roster);
  const affected = machines.filter((machine) => reasonOf(machine) === null);
  const reason = affected.length === 0 ? reasonOf(machines[0]!) : null;
  const isOnNodes = isNode(profileOf(machines[0]!, roster));
  if (isOnNodes) return { counted: machines, injected: machines, affected, reason };
  if (fault.target === 'last struck' && roster.own.size === 0 && kind.onClients !== true)
    return repeatOnClients(
      kind,
      { counted: machines, injected: machines, affected, reason },
      roster,
    );
  return { counted: affected, injected: affected, affected, reason };
}

const onAllNodes = new Set(['split', 'bridge', 'majority-ring', 'swizzle']);

/**
 * Seeds repeat a fault on a node with the target `last struck`, and by then another fault may have
 * hit a built-in client. Existing seeds and saved plans must replay, so such a repeat keeps the
 * effect that it always had, and the report says where that was.
 */
function repeatOnClients(kind: AnyFaultKind, usual: Placement, { nodes }: Roster): Placement {
  const { counted } = usual;
  if (onAllNodes.has(kind.name)) {
    const first = counted.map(() => nodes[0]!);
    return { counted, injected: first, affected: [nodes[0]!], reason: null };
  }
  if (kind.name === 'reconfigure' || kind.name === 'slow-start')
    return { ...usual, affected: counted, reason: null };
  if (kind.onRequests === undefined || kind.unsupported === undefined) return usual;
  const reason = `it repeats a fault on a broker, and the previous target was the client ${counted[0]}`;
  return { counted, injected: [], affected: [], reason };
}

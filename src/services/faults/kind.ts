/** Fault kinds for services and their dependencies. */

import type * as z from 'zod';
import type { BaseFaultContext } from '../../harness/faults/context.ts';
import type { FaultOf, KindInput } from '../../harness/faults/kind.ts';
import { baseKind } from '../../harness/faults/kind.ts';
import type { MachineProfile, Topology } from '../../harness/faults/topology.ts';

/** `Shared`: what the kind needs in the context of faults. */
export const kindWith =
  <Shared>() =>
  <const Name extends string, F extends z.ZodRawShape>(
    kind: KindInput<Name, F, FaultOf<Name, F>, BaseFaultContext & Shared>,
  ) =>
    baseKind<Name, F, FaultOf<Name, F>, BaseFaultContext & Shared>(kind);

export function unlessService(_: unknown, machine: MachineProfile, all: Topology): string | null {
  const isDependency = (all as Topology).dependencies?.has(machine.name);
  if (machine.role === 'service' && !isDependency) return null;
  return `${machine.name} is not a service: target one of the scenario's services`;
}

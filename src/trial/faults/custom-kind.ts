/** Fault kinds that a scenario defines. */

import type * as z from 'zod';
import type { SchemaOf } from '../../harness/faults/kind.ts';
import type { FaultContext } from '../../kafka-services/faults/context.ts';
import { trialKind } from '../../kafka-services/faults/context.ts';
import type { CommonFields } from '../../kafka-suite/faults/fields.ts';
import type { FaultKindInput, KafkaKind } from '../../kafka-suite/faults/kind.ts';
import type { FaultInput } from './registry.ts';

/** A fault kind, as `faultKind` returns it. List it in a scenario's `faults.kinds`. */
export interface FaultKind<Name extends string = string, F extends z.ZodRawShape = z.ZodRawShape>
  extends KafkaKind<Name, F, FaultContext> {
  /** Creates such a fault for a scenario's `faults.script`. */
  fault(fields: Omit<z.input<SchemaOf<Name, F, CommonFields>>, 'kind'>): FaultInput;
}

/** Defines a custom fault kind. Throws a TypeError if `inject` is missing. */
export function faultKind<const Name extends string, F extends z.ZodRawShape>(
  kind: FaultKindInput<Name, F, FaultContext>,
): FaultKind<Name, F> {
  const fault = (fields: object): FaultInput =>
    ({ kind: kind.name, ...fields }) as unknown as FaultInput;
  return { ...trialKind(kind), fault };
}

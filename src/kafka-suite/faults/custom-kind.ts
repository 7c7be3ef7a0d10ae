/** Fault kinds that a scenario defines. */
import type * as z from 'zod';
import type { SchemaOf } from '../../harness/faults/kind.ts';
import type { CommonFields } from './fields.ts';
import type { FaultKindInput, KafkaKind } from './kind.ts';
import { kafkaKind } from './kind.ts';
import type { FaultInput } from './registry.ts';

/** A fault kind, as `faultKind` returns it. List it in a scenario's `faults.kinds`. */
export interface FaultKind<Name extends string = string, F extends z.ZodRawShape = z.ZodRawShape>
  extends KafkaKind<Name, F> {
  /** Creates such a fault for a scenario's `faults.script`. */
  fault(fields: Omit<z.input<SchemaOf<Name, F, CommonFields>>, 'kind'>): FaultInput;
}

/** Defines a custom fault kind. Throws a TypeError if `inject` is missing. */
export function faultKind<const Name extends string, F extends z.ZodRawShape>(
  kind: FaultKindInput<Name, F>,
): FaultKind<Name, F> {
  const fault = (fields: object): FaultInput =>
    ({ kind: kind.name, ...fields }) as unknown as FaultInput;
  return { ...kafkaKind(kind), fault };
}

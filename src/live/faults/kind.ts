/**
 * The contract of a kind of fault on a live cluster. Where a trial has the same kind, name, fields
 * and documentation are those of the trial's, so that one plan means the same in both worlds; what
 * only a real client can be met by is added.
 */
import * as z from 'zod';
import { needsField } from '../../harness/faults/fields.ts';
import type { ActiveFault, Kind } from '../../harness/faults/kind.ts';
import { sightOf } from '../../kafka-suite/faults/sights.ts';
import { whenSchema } from '../../kafka-suite/faults/trigger.ts';
import { isTold } from '../machines/machine.ts';
import type { FaultContext } from './context.ts';

const time = z.int().min(0).max(43_200_000);

const commonFields = {
  /** In a plan: milliseconds since the plan started. With `when`, when the trigger is armed. */
  atMs: time.default(0),
  when: whenSchema
    .refine(({ event }) => isTold(sightOf(event)), {
      error: 'this event is available only in a simulated cluster',
    })
    .optional(),
  /** A broker, a role, or a client by its id. */
  target: z.string().min(1).max(300),
  /** If omitted, the fault lasts until it is ended. */
  durationMs: time.optional(),
  /** With any value but `nothing`, the fault is injected only if the cluster is healthy. */
  needs: needsField,
};

type SchemaOf<Name extends string, F extends z.ZodRawShape> = z.ZodObject<
  { kind: z.ZodLiteral<Name> } & typeof commonFields & F,
  z.core.$strict
>;

/** Whom it hits: brokers, or one client wherever it is connected. */
export interface Affected {
  readonly machines: readonly string[];
  readonly client: string | null;
}

interface LiveKindInput<Name extends string, F extends z.ZodRawShape> {
  readonly name: Name;
  readonly description: string;
  readonly fields: F;
  /** Whether its target can be a client too. */
  readonly onClients?: boolean;
  inject(
    fault: z.output<SchemaOf<Name, F>>,
    affected: Affected,
    faultContext: FaultContext,
  ): ActiveFault | Promise<ActiveFault>;
}

export interface LiveKind<Name extends string = string, F extends z.ZodRawShape = z.ZodRawShape>
  extends LiveKindInput<Name, F> {
  readonly schema: SchemaOf<Name, F>;
}

/** A kind that a trial has not. */
export function liveKind<const Name extends string, F extends z.ZodRawShape>(
  kind: LiveKindInput<Name, F>,
): LiveKind<Name, F> {
  const schema = z.strictObject({ kind: z.literal(kind.name), ...commonFields, ...kind.fields });
  return { ...kind, schema: schema as unknown as SchemaOf<Name, F> };
}

/** A kind of a trial, as it is done to real processes and connections. */
export function asInTrial<const Name extends string, F extends z.ZodRawShape>(
  { name, description, fields }: Pick<Kind<Name, F>, 'name' | 'description' | 'fields'>,
  how: Omit<LiveKindInput<Name, F>, 'name' | 'description' | 'fields'>,
): LiveKind<Name, F> {
  return liveKind({ name, description, fields, ...how });
}

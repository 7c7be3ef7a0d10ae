/** Fault kinds in Kafka trials: they can act on requests, and have traits for the budget. */
import * as z from 'zod';
import type { BaseFault } from '../../harness/faults/fields.ts';
import type { Kind, KindInput, SchemaOf } from '../../harness/faults/kind.ts';
import { baseKind } from '../../harness/faults/kind.ts';
import type { RandomStream } from '../../host/random.ts';
import type { Request } from '../../kafka/rpc/contract.ts';
import type { Guarantees } from '../config/guarantees.ts';
import type { ClusterFaultContext } from './context.ts';
import type { CommonFields } from './fields.ts';
import { commonFields } from './fields.ts';

interface KafkaTraits<Fault> {
  /** Set if the kind acts on single requests, selected by its field `api`. */
  readonly onRequests?: 'holds' | 'loses' | 'scatters' | 'fails';
  /** Whether it can act on this request of its `api`. Without it, the kind can act on any. */
  selects?(request: Request): boolean;
  /** It needs brokers with more than one log directory. */
  readonly onSpareDirectories?: boolean;
  /** It corrupts stored data, which brokers detect only by scrubbing their logs. */
  readonly damages?: boolean;
  /** Why the configuration does not survive this fault, regardless of `harm`; null if it does. */
  beyond?(fault: Fault, guarantees: Guarantees): string | null;
}

type FaultOf<Name extends string, F extends z.ZodRawShape> = z.output<
  SchemaOf<Name, F, CommonFields>
>;

/** The argument of `faultKind`. `F` holds the zod schemas of the kind's own parameters. */
export interface FaultKindInput<Name extends string, F extends z.ZodRawShape, Context>
  extends KindInput<Name, F, FaultOf<Name, F>, Context>,
    KafkaTraits<FaultOf<Name, F>> {}

/** A kind as the registry lists it. */
export interface KafkaKind<
  Name extends string,
  F extends z.ZodRawShape,
  Context = ClusterFaultContext,
> extends Kind<Name, F, FaultOf<Name, F>, Context>,
    KafkaTraits<FaultOf<Name, F>> {
  /** The schema of such a fault in a plan. */
  readonly schema: SchemaOf<Name, F, CommonFields>;
}

/** A kind whose parameters are unknown. */
export interface AnyFaultKind<Context extends ClusterFaultContext = ClusterFaultContext>
  extends Omit<Kind<string, z.ZodRawShape, BaseFault, Context>, 'generate'>,
    KafkaTraits<BaseFault> {
  readonly schema: z.ZodType;
  generate(random: RandomStream, api?: string): object;
}

/** A kind of the harness, whose triggers now accept only Kafka's events. */
export function onKafka<Name extends string, F extends z.ZodRawShape>(
  kind: Pick<Kind<Name, F>, 'name' | 'fields'>,
): KafkaKind<Name, F> {
  const schema = z.strictObject({ kind: z.literal(kind.name), ...commonFields, ...kind.fields });
  return { ...kind, schema } as unknown as KafkaKind<Name, F>;
}

export const kafkaKind = <
  const Name extends string,
  F extends z.ZodRawShape,
  Context = ClusterFaultContext,
>(
  kind: FaultKindInput<Name, F, Context>,
): KafkaKind<Name, F, Context> =>
  onKafka(baseKind<Name, F, FaultOf<Name, F>, Context>(kind)) as KafkaKind<Name, F, Context>;

/**
 * The contract of a fault kind: one object in one file, listed in `registry.ts`. Plan schemas,
 * generation, the fault budget, execution and the reference docs all read it.
 */
import * as z from 'zod';
import type { RandomStream } from '../../host/random.ts';
import type { Guarantees } from '../../kafka-suite/config/guarantees.ts';
import { type Arena, contextOf, type FaultContext } from '../../kafka-suite/faults/arena.ts';
import type { FaultInput } from '../../kafka-suite/faults/registry.ts';
import type { Roster } from '../../kafka-suite/model/roster.ts';
import type { Machine } from '../../sim/machine.ts';
import { type CommonFields, commonFields } from './fields.ts';
import type { Harm } from './harm.ts';
import type { MachineProfile } from './topology.ts';

/** Counters of what a fault has done so far. A fault with only zero counts had no effect. */
export type Effect = Readonly<Record<string, number>>;

/** A fault that is active on one machine. */
export interface ActiveFault {
  /** Undoes the fault. Called once. */
  end(): void;
  effect(): Effect;
}

/** The fields that every fault in a plan has. */
export type AnyFault = z.output<z.ZodObject<CommonFields>> & { readonly kind: string };

interface Strike<Fault> {
  readonly fault: Fault;
  /** The target machine. If the target is several machines, `inject` runs once for each. */
  readonly machine: Machine;
  /** The names of all target machines. */
  readonly machines: readonly string[];
  readonly arena: Arena;
}

/** The argument of a kind's `inject`. */
export interface Injection<Fault> extends Strike<Fault> {
  /** The simulated world and the controls for processes, links, disks and clocks. */
  readonly context: FaultContext;
  /** @deprecated Use `context`. */
  readonly arena: FaultContext;
}

/** How seeds and the fault budget treat a kind. */
interface Traits {
  /** What the cluster can lose by this fault. The fault budget reads it. */
  readonly harm: Harm;
  /**
   * Whether seeds aim it at clients when `faults.random.targets` is not set. `'own'`: only at the
   * scenario's `machines`.
   */
  readonly onClients?: boolean | 'own';
  /** Set if the kind acts on single requests, selected by its field `api`. */
  readonly onRequests?: 'holds' | 'loses' | 'scatters';
  /** A leader loses its leadership if the fault lasts long enough. */
  readonly unseats?: boolean;
  /** It needs brokers with more than one log directory. */
  readonly onSpareDirectories?: boolean;
  /** It corrupts stored data, which brokers detect only by scrubbing their logs. */
  readonly damages?: boolean;
}

interface Described<Fault> extends Traits {
  /** Why the configuration does not survive this fault, regardless of `harm`; null if it does. */
  beyond?(fault: Fault, guarantees: Guarantees): string | null;
  /**
   * Why the fault does not apply to this machine, with a remedy; null if it applies. A scenario
   * that names such a machine is rejected. A target that resolves to one at run time is skipped.
   */
  unsupported?(fault: Fault, machine: MachineProfile, topology: Roster): string | null;
}

type Messages = Readonly<Record<string, string>>;
type Parameters<F extends z.ZodRawShape> = { readonly [Field in keyof F]?: z.input<F[Field]> };

/** The argument of `faultKind`. `F` holds the zod schemas of the kind's own parameters. */
export interface FaultKindInput<Name extends string, F extends z.ZodRawShape>
  extends Described<FaultOf<Name, F>> {
  readonly name: Name;
  /** What the fault does, in one line. */
  readonly description?: string;
  /**
   * Its line in a failure's story, such as `% is|are isolated for ~`. `%` stands for the machines,
   * `~` for the duration, and `a|b` for the singular and the plural.
   */
  readonly story?: string;
  /** If set, seeds never generate this kind, for this reason. It can still be scripted. */
  readonly notGenerated?: string;
  readonly fields: F;
  /** Generates the kind's own parameters. `api` is set if the fault is aimed at one API. */
  generate?(random: RandomStream, api?: string): Parameters<F>;
  /** Starts the fault. Required. It must not use randomness. */
  inject?(injection: Injection<FaultOf<Name, F>>): ActiveFault;
  /** A message for each counter of the effect. `%` stands for the count. */
  readonly messages?: Messages;
  /** @deprecated Use `description`. */
  readonly does?: string;
  /** @deprecated Use `story`. */
  readonly seen?: string;
  /** @deprecated Use `notGenerated`. */
  readonly notDrawn?: string;
  /** @deprecated Use `generate`. */
  draw?(random: RandomStream, api?: string): Parameters<F>;
  /** @deprecated Use `inject`. */
  strike?(injection: Injection<FaultOf<Name, F>>): ActiveFault;
  /** @deprecated Use `messages`. */
  readonly words?: Messages;
}

type FaultOf<Name extends string, F extends z.ZodRawShape> = z.output<SchemaOf<Name, F>>;
type SchemaOf<Name extends string, F extends z.ZodRawShape> = z.ZodObject<
  { kind: z.ZodLiteral<Name> } & CommonFields & F,
  z.core.$strict
>;

interface Defined<Fault, Generated> extends Described<Fault> {
  readonly does: string;
  readonly seen?: string;
  readonly notDrawn?: string;
  readonly words: Messages;
  draw(random: RandomStream, api?: string): Generated;
  strike(strike: Strike<Fault>): ActiveFault;
}

/** A fault kind, as `faultKind` returns it. List it in a scenario's `faults.kinds`. */
export interface FaultKind<Name extends string = string, F extends z.ZodRawShape = z.ZodRawShape>
  extends Defined<FaultOf<Name, F>, Parameters<F>> {
  readonly name: Name;
  readonly fields: F;
  /** The schema of such a fault in a plan. */
  readonly schema: SchemaOf<Name, F>;
  /** Creates such a fault for a scenario's `faults.script`. */
  fault(fields: Omit<z.input<SchemaOf<Name, F>>, 'kind'>): FaultInput;
}

/** A kind whose parameters are unknown. */
export interface AnyFaultKind extends Defined<AnyFault, object> {
  readonly name: string;
  readonly schema: z.ZodType;
}

/** Defines a custom fault kind. Throws a TypeError if `inject` is missing. */
export function faultKind<const Name extends string, F extends z.ZodRawShape>(
  kind: FaultKindInput<Name, F>,
): FaultKind<Name, F> {
  const { description, story, notGenerated, generate, inject, messages, ...rest } = kind;
  const start = inject ?? kind.strike;
  if (typeof start !== 'function')
    throw new TypeError(`fault kind "${kind.name}": inject must be a function`);
  const schema = z.strictObject({ kind: z.literal(kind.name), ...commonFields, ...kind.fields });
  const defined: FaultKind<Name, F> = {
    ...rest,
    does: description ?? kind.does ?? kind.name,
    ...(story === undefined ? {} : { seen: story }),
    ...(notGenerated === undefined ? {} : { notDrawn: notGenerated }),
    words: messages ?? kind.words ?? {},
    draw: generate ?? kind.draw ?? (() => ({})),
    strike(strike) {
      const context = contextOf(strike.arena);
      return start.call({ ...kind, ...defined }, { ...strike, context, arena: context });
    },
    schema: schema as unknown as SchemaOf<Name, F>,
    fault: (fields) => ({ kind: kind.name, ...fields }) as unknown as FaultInput,
  };
  return defined;
}

export const isFaultKind = (given: unknown): boolean =>
  typeof (given as AnyFaultKind | null)?.strike === 'function' &&
  (given as AnyFaultKind).schema instanceof z.ZodType;

/** `cut the power, lost 3 writes`: an effect in its kind's messages; empty if there was none. */
export function effectInWords({ words }: Pick<AnyFaultKind, 'words'>, effect: Effect): string {
  return Object.entries(words)
    .filter(([name]) => (effect[name] ?? 0) !== 0)
    .map(([name, phrase]) => phrase.replace('%', String(effect[name])))
    .join(', ');
}

/**
 * The contract of a fault kind: one object in one file, listed in `registry.ts`. Plan schemas,
 * generation, the fault budget, execution and the reference docs all read it.
 */
import * as z from 'zod';
import type { RandomStream } from '../../host/random.ts';
import type { Machine } from '../../sim/machine.ts';
import { refuseOldMembers } from '../../stored/names.ts';
import type { BaseFaultContext } from './context.ts';
import type { BaseFault, baseFields } from './fields.ts';
import type { Harm } from './harm.ts';
import type { MachineProfile, Topology } from './topology.ts';

/** Counters of what a fault has done so far. A fault with only zero counts had no effect. */
export type Effect = Readonly<Record<string, number>>;

/** A fault that is active on one machine. */
export interface ActiveFault {
  /** Undoes the fault. Called once. */
  end(): void;
  effect(): Effect;
  /** For a fault that waits after its injection: when it acted, and at what. */
  acted?(): { readonly atUs: number; readonly beganUs?: number; readonly operation: string } | null;
  /** For a fault that acts several times. Each turn gets a report of its own. */
  turns?(): readonly Turn[];
}

export interface Turn {
  readonly atUs: number;
  /** For a pair that ends a process, whose `atUs` is the time of its second fault. */
  readonly beganUs?: number;
  readonly machine: string;
  readonly effect: Effect;
  readonly operation?: string;
  readonly mixPart?: string | undefined;
}

/** The argument of a kind's `inject`. */
export interface Injection<Fault, Context = BaseFaultContext> {
  readonly fault: Fault;
  /** The target machine. If the target is several machines, `inject` runs once for each. */
  readonly machine: Machine;
  /** The names of all target machines. */
  readonly machines: readonly string[];
  /** The simulated world and the controls for processes, links, disks and clocks. */
  readonly context: Context;
  /** For a kind that `waits`: tells the trace that it acts now. Call the result when it stops. */
  readonly announce?: (durationMs: number, action?: string) => () => void;
}

/** How seeds and the fault budget treat a kind. */
interface Traits {
  /**
   * What the cluster can lose by this fault: `nothing`, `ends-process`, `destroys-unsynced`,
   * `damages-records`, `destroys-disk` or `replaces-disk`. The fault budget reads it.
   */
  readonly harm: Harm;
  /**
   * Whether seeds aim it at clients when `faults.random.targets` is not set. `'own'`: only at the
   * scenario's `machines`.
   */
  readonly onClients?: boolean | 'own';
  /** It does nothing until its moment comes, so a trace shows it only once it is announced. */
  readonly waits?: boolean;
  /** A leader loses its leadership if the fault lasts long enough. */
  readonly unseats?: boolean;
}

interface Described<Fault> extends Traits {
  /**
   * Why the fault does not apply to this machine, with a remedy; null if it applies. A scenario
   * that names such a machine is rejected. A target that resolves to one at run time is skipped.
   */
  unsupported?(fault: Fault, machine: MachineProfile, topology: Topology): string | null;
}

type Messages = Readonly<Record<string, string>>;
type Parameters<F extends z.ZodRawShape> = { readonly [Field in keyof F]?: z.input<F[Field]> };

/** The definition of a kind. `F` holds the zod schemas of its own parameters. */
export interface KindInput<Name extends string, F extends z.ZodRawShape, Fault, Context>
  extends Described<Fault> {
  /** The `kind` of its faults in a plan. */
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
  /** The zod schemas of the kind's own parameters. */
  readonly fields: F;
  /** Generates the kind's own parameters. `api` is set if the fault is aimed at one API. */
  generate?(random: RandomStream, api?: string): Parameters<F>;
  /**
   * Starts the fault, and must not use randomness. It gets `{ fault, machine, context }`, and
   * returns `{ end(), effect() }`. Required.
   */
  inject?(injection: Injection<Fault, Context>): ActiveFault;
  /** A message for each counter of the effect. `%` stands for the count. */
  readonly messages?: Messages;
}

export type SchemaOf<
  Name extends string,
  F extends z.ZodRawShape,
  Common extends z.ZodRawShape,
> = z.ZodObject<{ kind: z.ZodLiteral<Name> } & Common & F, z.core.$strict>;

export type FaultOf<Name extends string, F extends z.ZodRawShape> = z.output<
  SchemaOf<Name, F, typeof baseFields>
>;

export interface Kind<
  Name extends string = string,
  F extends z.ZodRawShape = z.ZodRawShape,
  Fault = BaseFault,
  Context = BaseFaultContext,
> extends Described<Fault> {
  readonly name: Name;
  readonly fields: F;
  readonly description: string;
  readonly story?: string;
  readonly notGenerated?: string;
  readonly messages: Messages;
  generate(random: RandomStream, api?: string): Parameters<F>;
  inject(injection: Injection<Fault, Context>): ActiveFault;
}

/** Defines a fault kind for any system. Throws a TypeError if `inject` is missing. */
export function baseKind<
  const Name extends string,
  F extends z.ZodRawShape,
  Fault = FaultOf<Name, F>,
  Context = BaseFaultContext,
>(kind: KindInput<Name, F, NoInfer<Fault>, NoInfer<Context>>): Kind<Name, F, Fault, Context> {
  refuseOldMembers(kind, 'a fault kind');
  const { description = kind.name, generate = () => ({}), inject, messages = {} } = kind;
  if (typeof inject !== 'function')
    throw new TypeError(`fault kind "${kind.name}": inject must be a function`);
  return { ...kind, description, messages, generate, inject };
}

export const isFaultKind = (given: unknown): boolean =>
  typeof (given as Kind | null)?.inject === 'function' &&
  (given as { schema?: unknown }).schema instanceof z.ZodType;

/** `cut the power, lost 3 writes`: an effect in its kind's messages; empty if there was none. */
export function effectInWords({ messages }: Pick<Kind, 'messages'>, effect: Effect): string {
  return Object.entries(messages)
    .filter(([name]) => (effect[name] ?? 0) !== 0)
    .map(([name, phrase]) => phrase.replace('%', String(effect[name])))
    .join(', ');
}

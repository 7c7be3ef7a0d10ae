/**
 * The contract of a property: what a trial may find broken. One object each, listed in
 * `registry.ts`; the sentence is what users read, and `say` tells one case of it.
 */
import type { MarkName } from '../../kafka/marks.ts';
import type { Pledge } from '../../kafka-suite/config/guarantees.ts';

/** The facts of one case, as plain data. */
export type About = Readonly<Record<string, Fact>>;
export type Fact = string | number | boolean | null | readonly (string | number)[];

export interface Property<Case extends About = About, Name extends string = string> {
  readonly name: Name;
  /** Title of the report. Default: `sentence`. */
  readonly headline?: string;
  /** What a violation means, in one sentence. */
  readonly sentence: string;
  /**
   * The precondition that a trial must reach to exercise the property. A checker reports it with
   * `atRisk`; a client or node reports it with the coverage mark `riskMark`.
   */
  readonly risk: string;
  readonly riskMark?: MarkName;
  /** The guarantee under which it applies. `property()` also accepts it as `appliesWhen`. */
  readonly pledge: Pledge;
  /**
   * Possible causes. If one is violated in the same partition, this property is reported as its
   * consequence.
   */
  readonly follows?: readonly string[];
  say(about: Case): string;
}

type Optional = 'risk' | 'pledge';

/** The argument of `property()`. */
export type PropertyDefinition<Case extends About, Name extends string> = Omit<
  Property<Case, Name>,
  Optional
> &
  Partial<Pick<Property, Optional>> & {
    /** The guarantee that the configuration must give for the property to be checked. */
    readonly appliesWhen?: Pledge;
  };

/** Defines a property. It applies to every configuration unless `appliesWhen` names a guarantee. */
export function property<const Name extends string, Case extends About>(
  definition: PropertyDefinition<Case, Name>,
): Property<Case, Name> {
  const { appliesWhen = 'always', ...rest } = definition;
  return { risk: 'a trial runs', pledge: appliesWhen, ...rest };
}

/** Of a scenario's own, whatever the facts of its cases. */
export type OwnProperty = Omit<Property, 'say'> & { say(about: never): string };

export const isProperty = (given: unknown): boolean =>
  typeof (given as Property | null)?.say === 'function' &&
  typeof (given as Property).name === 'string';

/** Shorthands for what follows from a loss or a repetition of records. */
export const fromLoss = ['acked-not-lost', 'lost-write'] as const;

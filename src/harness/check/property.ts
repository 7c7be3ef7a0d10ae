/** A property is a statement that a trial can find violated. `say` describes one violation. */

/** The facts of one violation, as plain data. */
export type About = Readonly<Record<string, Fact>>;
export type Fact = string | number | boolean | null | readonly (string | number)[];

export interface BaseProperty<Case extends About = About, Name extends string = string> {
  readonly name: Name;
  /** Title of the report. Default: `sentence`. */
  readonly headline?: string;
  /** What a violation means, in one sentence. */
  readonly sentence: string;
  /** The precondition that a trial must reach to exercise the property. See `atRisk`. */
  readonly risk: string;
  /**
   * Possible causes. If one is violated in the same scope, such as a partition, this property is
   * reported as its consequence.
   */
  readonly follows?: readonly string[];
  /** Whether those causes count in any scope. */
  readonly spansScopes?: boolean;
  /**
   * `time`: a host that is too slow for a trial in real time can violate it, and so excuses it.
   * Nothing else about the host excuses a violation.
   */
  readonly dependsOn?: 'time';
  /**
   * The violation of a `diagnostic` is a suspicion, and fails only a strict trial.
   * Default: `guarantee`.
   */
  readonly tier?: 'guarantee' | 'diagnostic';
  say(about: Case): string;
}

/** A property, whatever the facts of its violations. */
export type AnyBaseProperty = BaseProperty<never>;

export const isProperty = (given: unknown): boolean =>
  typeof (given as BaseProperty | null)?.say === 'function' &&
  typeof (given as BaseProperty).name === 'string';

/** Whether its violation can be a suspicion: it is a diagnostic, or a deadline of the system. */
export const dependsOnStrict = ({ name, tier, dependsOn }: AnyBaseProperty): boolean =>
  tier === 'diagnostic' || (dependsOn === 'time' && (tier !== undefined || name === 'converges'));

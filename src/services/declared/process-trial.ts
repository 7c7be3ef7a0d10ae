/**
 * What a service can report during a trial: operations with their outcomes, data for checkers, and
 * situations that it reached. Node code imports this as `ordeal/process`. A `program` gets it as an
 * argument.
 */

/** Plain data that a service passes to checkers and reports. */
export type Told = Readonly<Record<string, unknown>>;

/** An operation in progress. Only its first outcome counts. */
export interface OpenOperation {
  /** Records that the operation succeeded. */
  ok(result?: Told): void;
  /** Records that the operation definitely did not take effect, and never will. */
  fail(why: unknown): void;
  /** Records that the outcome of the operation is unknown. */
  info(why: unknown): void;
}

export interface Assertions {
  /** Fails the trial if `condition` is falsy, and shows `facts`. It never throws. */
  always(name: string, condition: unknown, facts?: Told): void;
  /** Fails the trial. It never throws. */
  unreachable(name: string, facts?: Told): void;
}

/**
 * The interface through which a service talks to the trial that runs it. A real trial always
 * provides the `Assertions`; they are optional so that test doubles can omit them.
 */
export interface ProcessTrial extends Partial<Assertions> {
  /** The brokers' addresses, such as `b1:9092`. */
  readonly brokers: readonly string[];
  /** True once the process should start no new work. SIGTERM follows later. */
  finished(): boolean;
  /**
   * Records the start of an operation in the trial's history. Returns the object on which to record
   * its outcome.
   */
  operation(kind: string, about?: Told): OpenOperation;
  /** Records data for checkers, such as an account's balance, under the name `kind`. */
  report(kind: string, facts?: Told): void;
  /** Records that a situation was reached, for `--coverage`. */
  sometimes(name: string): void;
}

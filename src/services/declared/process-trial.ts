/**
 * What a service can report during a trial: operations with their outcomes, facts, and situations
 * that it reached. Node code imports this as `ordeal/process`. A `program` gets it as an argument.
 */

/** Facts for checkers and reports: plain data. */
export type Told = Readonly<Record<string, unknown>>;

/** An operation in progress. Only its first outcome counts. */
export interface OpenOperation {
  /** It succeeded. */
  ok(result?: Told): void;
  /** It definitely did not happen, and never will. */
  fail(why: unknown): void;
  /** Its outcome is unknown. */
  info(why: unknown): void;
}

export interface Assertions {
  /** Fails the trial if `condition` is falsy, and shows `facts`. It never throws. */
  always(name: string, condition: unknown, facts?: Told): void;
  /** Fails the trial. It never throws. */
  unreachable(name: string, facts?: Told): void;
}

/** A trial always provides the assertions. They are optional for test doubles. */
export interface ProcessTrial extends Partial<Assertions> {
  /** The brokers' addresses, such as `b1:9092`. */
  readonly brokers: readonly string[];
  /** True once the process should start no new work. SIGTERM follows later. */
  finished(): boolean;
  /** Starts an operation. The history records it with its outcome. */
  operation(kind: string, about?: Told): OpenOperation;
  /** Records a fact for checkers, such as a balance. */
  report(kind: string, facts?: Told): void;
  /** Records that a situation was reached, for `--coverage`. */
  sometimes(name: string): void;
}

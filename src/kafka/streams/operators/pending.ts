/**
 * A join keeps its own copy of each table. While an update of a table is passed on, a copy that it
 * has not reached yet is out of date. Java reads the table itself, so joins ask for the update.
 */
import type { TaskContext } from '../contract.ts';

/** A null value is a deletion. */
export interface Row {
  readonly value: unknown;
  readonly timestamp: number;
}

/** The row of a key after the update that is being passed on. Undefined if there is no update. */
export type Pending = (context: TaskContext, key: unknown) => Row | undefined;

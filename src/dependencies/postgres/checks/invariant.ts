/** Evaluates an invariant after the commits that changed its tables. */

import { noCase } from '../../../harness/check/exit.ts';
import type { DependencyTrial } from '../../../services/context/dependency.ts';
import type { EventOrigin } from '../../../services/observed/effects.ts';
import { Invariant, type SqlInvariant } from '../../sql/invariant.ts';
import type { OwnConnection } from '../engine/connection.ts';
import { SqlError, subquery } from '../wire.ts';
import {
  affects,
  type ChangedPages,
  changesCatalog,
  pageCount,
  type Reads,
  readsOf,
} from './tables.ts';

/** An undefined table, column or function: the service may not have run its migrations yet. */
const notYetDefined = ['42P01', '42703', '42883'];
/** An invariant for the end reads this many pages per commit on average, at most. */
const pagesPerCommit = 8;

export class InvariantCheck {
  readonly #state: Invariant;
  readonly #invariant: SqlInvariant;
  #reads: Reads | null = null;
  #pages = 0;
  /** The commits that changed its tables since it was last evaluated. */
  readonly #unchecked: EventOrigin[] = [];

  constructor(trial: DependencyTrial, invariant: SqlInvariant) {
    this.#state = new Invariant(trial, invariant);
    this.#invariant = invariant;
  }

  /** `changed` is null if anything may have changed. */
  update(reader: OwnConnection, origin: EventOrigin, changed: ChangedPages | null): void {
    if (changed === null || changesCatalog(changed)) this.#reads = null;
    if (this.#state.isDone || (this.#reads !== null && !affects(changed!, this.#reads)))
      return noCase;
    const isDue = this.#unchecked.push(origin) * pagesPerCommit >= this.#pages;
    if (isDue || this.#reads === null || this.#invariant.when === 'each-commit')
      this.#evaluate(reader, this.#unchecked.splice(0));
  }

  #evaluate(reader: OwnConnection, commits: readonly EventOrigin[]): void {
    const { holds, when } = this.#invariant;
    // A false row first, then a null one.
    const sql = `select to_json(worst.*)::text from (select * from ${subquery(holds)} (holds) order by holds is not false, holds is true limit 1) as worst`;
    try {
      this.#reads ??= readsOf(reader, holds);
      const [row, pages] = reader.query(
        `select (${sql}), ${when === 'each-commit' ? 0 : pageCount(this.#reads)}`,
      )[0]!;
      this.#pages = Number(pages);
      const { holds: result, ...others } = JSON.parse(row ?? '{}') as { holds?: boolean | null };
      this.#state.evaluated(commits, result, others);
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      this.#state.problem = `its query failed: ${error.message}`;
      this.#state.isDone = when === 'each-commit' && !notYetDefined.includes(error.code);
    }
  }

  conclude(reader: OwnConnection, origin: EventOrigin): void {
    this.update(reader, origin, null);
    this.#state.conclude();
  }
}

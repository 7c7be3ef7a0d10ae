/** Runs the queries of flows and invariants: at each start, after each commit and at the end. */

import type { DependencyTrial } from '../../../services/dependency.ts';
import type { EventOrigin } from '../../../services/effects/effects.ts';
import type { SqlEvent } from '../events.ts';
import type { SqlInvariant } from '../options.ts';
import type { Backend } from '../server/backend.ts';
import { SqlError, subquery } from '../wire.ts';
import { InvariantCheck } from './invariant.ts';

export class DatabaseChecks {
  readonly #trial: DependencyTrial;
  readonly #invariants: readonly InvariantCheck[];
  /** The last commit that the queries have not seen. It stays here if the process dies first. */
  #unseen: SqlEvent | null = null;

  constructor(trial: DependencyTrial, invariants: readonly SqlInvariant[]) {
    this.#trial = trial;
    this.#invariants = invariants.map((one) => new InvariantCheck(trial, one));
  }

  committed(commit: SqlEvent): void {
    this.#unseen = commit;
  }

  afterStart(backend: Backend): void {
    const { name, context } = this.#trial;
    this.#read(
      backend,
      this.#unseen ?? { machine: name, incarnation: 1, atUs: context.now() },
      true,
    );
  }

  betweenTransactions(backend: Backend): void {
    if (this.#unseen !== null) this.#read(backend, this.#unseen, false);
  }

  atEnd(backend: Backend): void {
    for (const invariant of this.#invariants) invariant.conclude(backend);
  }

  #read(backend: Backend, origin: EventOrigin, isRecovery: boolean): void {
    this.#unseen = null;
    for (const invariant of this.#invariants) invariant.changed(backend, origin);
    for (const watched of this.#trial.queries) {
      // JSON has no raw control character, so this one separates the rows.
      const sql = `select string_agg(to_json(ordeal.*)::text || chr(1), '') from ${subquery(watched.sql)}`;
      try {
        watched.update(backend.inspect(sql) ?? '', origin, isRecovery);
      } catch (error) {
        if (!(error instanceof SqlError)) throw error;
        watched.problem = error.message;
      }
    }
  }
}

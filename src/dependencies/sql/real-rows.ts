/** Runs the queries of flows and invariants on a real SQL server. */

import type { DependencyTrial } from '../../services/context/dependency.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';
import type { WatchedQuery } from '../../services/observed/watched-query.ts';
import { type Commit, writerOf } from '../../services/servers/reader.ts';
import { Invariant, type SqlInvariant } from './invariant.ts';

/** Each row as JSON, or the server's error. `database` is empty for the default one. */
export type Select = (
  database: string,
  sql: string,
) => Promise<string[] | { readonly error: string }>;

export class RealRows {
  readonly #trial: DependencyTrial;
  readonly #select: Select;
  readonly #invariants: readonly (SqlInvariant & { database: string; state: Invariant })[];
  readonly #rows = new Map<WatchedQuery, string[]>();

  /** `invariants` are by database. */
  constructor(
    trial: DependencyTrial,
    select: Select,
    invariants: Iterable<readonly [string, readonly SqlInvariant[]]>,
  ) {
    this.#trial = trial;
    this.#select = select;
    this.#invariants = [...invariants].flatMap(([database, all]) =>
      all.map((one) => ({ ...one, database, state: new Invariant(trial, one) })),
    );
  }

  async read(commits: readonly Commit[], isRecovery: boolean): Promise<void> {
    const { name, context, queries } = this.#trial;
    const own: EventOrigin = { machine: name, incarnation: 1, atUs: context.now() };
    for (const query of queries) {
      const rows = await this.#select(query.database?.slice(name.length + 1) ?? '', query.sql);
      if ('error' in rows) {
        query.problem = rows.error;
        continue;
      }
      const known = query.changes.length;
      query.replace(this.#rows.get(query) ?? [], rows, commits.at(-1)?.origin ?? own, isRecovery);
      this.#rows.set(query, rows);
      const change = query.changes[known];
      if (change === undefined || change.removed.length > 0) continue;
      const byWriter = Map.groupBy(change.added, (row) => writerOf(row, commits) ?? own);
      query.changes.splice(
        known,
        1,
        ...[...byWriter].map(([origin, added]) => ({ ...change, origin, added })),
      );
    }
    for (const { database, holds, state } of this.#invariants) {
      const rows = state.isDone ? null : await this.#select(database, holds);
      if (rows === null) continue;
      if ('error' in rows) state.problem = `its query failed: ${rows.error}`;
      else
        state.evaluatedOn(commits.length > 0 ? commits.map(({ origin }) => origin) : [own], rows);
    }
  }

  conclude(): void {
    for (const { state } of this.#invariants) state.conclude();
  }
}

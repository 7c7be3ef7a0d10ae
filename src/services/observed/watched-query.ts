/** The rows of a flow's SQL query over time. The database reports them after each commit. */

import type { DeclaredEnd } from '../declared/ends.ts';
import type { EventOrigin } from './effects.ts';

/**
 * One change in the result of a query. Rows are JSON text. An updated row appears in both `removed`
 * and `added`.
 */
export interface RowChange {
  /** The event that caused the change: a commit, or the start of the database. */
  readonly origin: EventOrigin;
  readonly added: readonly string[];
  readonly removed: readonly string[];
  /**
   * True if the change was found when the database started. The removed rows were then lost in a
   * crash, not deleted.
   */
  readonly isRecovery: boolean;
}

const rowsOf = (text: string): string[] => text.split('\u0001').slice(0, -1);

export class WatchedQuery {
  readonly kind: DeclaredEnd['kind'];
  /** The query, or the name of a collection. */
  readonly sql: string;
  /**
   * The database to query, as `machine` or `machine/name`. Undefined for the default database of
   * the only database machine.
   */
  readonly database: string | undefined;
  readonly changes: RowChange[] = [];
  /** The error of the query's latest run. */
  problem: string | null = null;
  #text = '';

  constructor(sql: string, database: string | undefined, kind: DeclaredEnd['kind'] = 'sql') {
    this.kind = kind;
    this.sql = sql;
    this.database = database;
  }

  serves({ kind, name, at }: DeclaredEnd): boolean {
    return kind === this.kind && name === this.sql && at === this.database;
  }

  /**
   * Records how the query's full result differs from the previous one. In `text`, each row ends
   * with U+0001.
   */
  update(text: string, origin: EventOrigin, isRecovery: boolean): void {
    this.replace(rowsOf(this.#text), rowsOf(text), origin, isRecovery);
    this.#text = text;
  }

  /**
   * Records that the rows `before`, a part of the query's result, have become `after`. A query must
   * use either this method or `update`, not both.
   */
  replace(
    before: readonly string[],
    after: readonly string[],
    origin: EventOrigin,
    isRecovery: boolean,
  ): void {
    this.problem = null;
    let common = 0;
    while (common < before.length && before[common] === after[common]) common++;
    const left = new Map<string, number>();
    for (const row of before.slice(common)) left.set(row, (left.get(row) ?? 0) + 1);
    const added: string[] = [];
    for (const row of after.slice(common)) {
      const count = left.get(row) ?? 0;
      if (count > 0) left.set(row, count - 1);
      else added.push(detached(row));
    }
    const removed = [...left].flatMap(([row, length]) =>
      Array.from({ length }, () => detached(row)),
    );
    if (added.length + removed.length > 0)
      this.changes.push({ origin, added, removed, isRecovery });
  }
}

/** Copies a row. A substring would keep the whole result alive, which takes quadratic memory. */
const detached = (row: string): string => Buffer.from(row).toString();

/** Creates one `WatchedQuery` for each distinct query among these flow sources and destinations. */
export function queriesOf(ends: readonly DeclaredEnd[]): WatchedQuery[] {
  const queries = ends.filter(({ kind }) => kind === 'sql' || kind === 'collection');
  const distinct = new Map(queries.map((end) => [`${end.kind} ${end.at} ${end.name}`, end]));
  return [...distinct.values()].map(({ name, at, kind }) => new WatchedQuery(name, at, kind));
}

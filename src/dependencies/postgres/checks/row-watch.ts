/**
 * Keeps the rows of a flow's query up to date. A query that filters, maps and sorts one table is
 * rebuilt from its plan, so that it reads only the pages that a commit has changed. Any other one
 * runs again when one of its tables has changed.
 */

import { appendTo } from '../../../base/collections.ts';
import { noCase } from '../../../harness/check/exit.ts';
import type { EventOrigin } from '../../../services/observed/effects.ts';
import type { WatchedQuery } from '../../../services/observed/watched-query.ts';
import type { OwnConnection } from '../engine/connection.ts';
import { columnsOf, identifier, query, SqlError, subquery, typeOf } from '../wire.ts';
import { type OfPages, PageAdditions } from './page-additions.ts';
import {
  affects,
  type ChangedPages,
  changesCatalog,
  pageCount,
  type Reads,
  readsOf,
} from './tables.ts';

/** Its page, and the row as JSON. Without a rebuilt query, all rows have page 0. */
type Row = readonly [page: number, json: string];

export class RowWatch {
  readonly #watched: WatchedQuery;
  readonly #byPage = new Map<number, string[]>();
  #reads: Reads | null = null;
  #ofPages: OfPages | null = null;
  #additions: PageAdditions | null = null;
  /** It tells the prepared statements of the watches of one database apart. */
  readonly #index: number;
  #plans = 0;

  constructor(watched: WatchedQuery, index: number) {
    this.#watched = watched;
    this.#index = index;
  }

  /** `changed` is null after a start, when anything may have changed. */
  update(reader: OwnConnection, origin: EventOrigin, changed: ChangedPages | null): void {
    this.#attempt(() => {
      const reads = this.#reads;
      if (changed === null || reads === null || changesCatalog(changed))
        return this.#replace(null, this.#plan(reader), origin, changed === null);
      if (!affects(changed, reads)) return noCase;
      if (this.#ofPages === null) return this.#replace(null, this.#all(reader), origin, false);
      const pages = [...changed.get(reads.tables[0]!.file)!].sort((a, b) => a - b);
      const found = pages.length === 1 ? this.#additions?.read(reader, pages[0]!) : undefined;
      if (found)
        return this.#replace(found.isWhole ? pages : [], rowsIn(found.text), origin, false);
      this.#additions?.forget(pages);
      this.#replace(pages, rowsOf(reader, this.#ofPages(`array[${pages}]`)), origin, false);
    });
  }

  /** The final rows are always those of the user's own query. */
  conclude(reader: OwnConnection, origin: EventOrigin): void {
    this.#additions?.forget(null);
    this.#attempt(() => this.#replace(null, this.#all(reader), origin, false));
  }

  #attempt(read: () => void): void {
    try {
      read();
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      this.#watched.problem = error.message;
      this.#reads = null;
    }
  }

  #all(reader: OwnConnection): Row[] {
    return rowsOf(reader, `select 0, to_json(ordeal.*) from ${subquery(this.#watched.sql)}`);
  }

  /** Returns all rows. The rebuilt query is used only if it is valid and returns the same. */
  #plan(reader: OwnConnection): Row[] {
    const { sql } = this.#watched;
    const rows = this.#all(reader);
    this.#reads = readsOf(reader, sql);
    const responses = reader.request(query(`select * from ${subquery(sql)} limit 0`));
    this.#ofPages = rebuilt(this.#reads, columnsOf(responses.find((one) => typeOf(one) === 'T')!));
    if (this.#ofPages === null) return rows;
    const name = `ordeal_watch_${this.#index}_${++this.#plans}`;
    this.#additions = new PageAdditions(name, this.#reads.tables[0]!.name, this.#ofPages, textOf);
    try {
      const pages = `array(select generate_series(0, ${pageCount(this.#reads)}))`;
      const paged = rowsOf(reader, this.#ofPages(pages));
      if (String(paged.map(jsonOf).sort()) === String(rows.map(jsonOf).sort())) return paged;
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
    }
    this.#ofPages = null;
    return rows;
  }

  /** `pages` is null for all of them. */
  #replace(pages: number[] | null, rows: Row[], origin: EventOrigin, isRecovery: boolean): void {
    const replaced = pages ?? [...this.#byPage.keys()];
    const before = replaced.flatMap((page) => this.#byPage.get(page) ?? []);
    for (const page of replaced) this.#byPage.delete(page);
    for (const [page, json] of rows) appendTo(this.#byPage, page, json);
    this.#watched.replace(before, rows.map(jsonOf), origin, isRecovery);
  }
}

const jsonOf = (row: Row): string => row[1];

/** One value is much cheaper to send than many. JSON cannot contain U+0001 or U+0002. */
const textOf = (sql: string): string =>
  `select string_agg(page || chr(2) || item::text || chr(1), '') from (${sql}) as found (page, item)`;

const rowsOf = (reader: OwnConnection, sql: string): Row[] =>
  rowsIn(reader.query(textOf(sql))[0]![0] ?? '');

function rowsIn(text: string): Row[] {
  return text
    .split('\u0001')
    .slice(0, -1)
    .map((row) => [Number.parseInt(row, 10), row.slice(row.indexOf('\u0002') + 1)]);
}

function rebuilt({ plan, tables, isOpaque }: Reads, names: readonly string[]): OfPages | null {
  // A Subquery Scan only drops the columns that ORDER BY has added.
  const isWrapped = plan['Node Type'] === 'Subquery Scan' && plan.Alias === 'ordeal';
  const top = isWrapped ? plan.Plans![0]! : plan;
  const scan = top['Node Type'] === 'Sort' ? top.Plans![0]! : top;
  if (isOpaque || scan['Node Type'] !== 'Seq Scan' || scan.Plans || tables.length > 1) return null;
  const columns = names.map((name, at) => `${scan.Output?.[at]} as ${identifier(name)}`);
  const bound = (page: string): string => `('(' || ${page} || ',0)')::tid`;
  return (pages, condition = 'true') =>
    `select ordeal_page, (select to_json(ordeal.*) from (select ${columns}) as ordeal)
    from unnest(${pages}) as ordeal_page, lateral (
      select * from only ${tables[0]!.name}
      where ctid >= ${bound('ordeal_page')} and ctid < ${bound('ordeal_page + 1')}
        and ${condition} offset 0
    ) as ${identifier(scan.Alias!)}
    where ${scan.Filter ?? true} ${top === scan ? '' : `order by ${top['Sort Key']}`}`;
}

/**
 * Reads only the rows that a page has gained, because most commits insert. A tuple never changes,
 * and one from before the oldest running transaction was seen by the previous read. So if the page
 * has as many such tuples as it had in all, it has lost none, and the others are new.
 */

import type { OwnConnection } from '../engine/connection.ts';
import { SqlError } from '../wire.ts';

/** The flow's query for an array of pages, and for the tuples that meet a condition. */
export type OfPages = (pages: string, condition?: string) => string;

/** The first normal transaction id, so no tuple is older. */
const beforeAll = '3';

export class PageAdditions {
  readonly #name: string;
  readonly #sql: string;
  /** By page, its tuples at the last read, and the oldest transaction that was running then. */
  readonly #pages = new Map<number, { tuples: string; horizon: string }>();
  #preparedOn: OwnConnection['backend'];

  /** `name` must be new to the connection. `textOf` makes a query return its rows as one value. */
  constructor(name: string, table: string, ofPages: OfPages, textOf: (sql: string) => string) {
    this.#name = name;
    this.#sql = `select count(*) filter (where age(xmin) > age($2)), count(*),
        pg_snapshot_xmin(pg_current_snapshot())::xid,
        (${textOf(ofPages('array[$1]', 'age(xmin) <= age($2)'))})
      from only ${table} where ctid >= $3 and ctid < $4`;
  }

  /** Call it for pages that are read in another way. */
  forget(pages: readonly number[] | null): void {
    for (const page of pages ?? [...this.#pages.keys()]) this.#pages.delete(page);
  }

  /** `isWhole`: the text has all rows of the page. Undefined if the statement fails. */
  read(reader: OwnConnection, page: number): { text: string; isWhole: boolean } | undefined {
    const known = this.#pages.get(page);
    this.#pages.delete(page);
    try {
      if (this.#preparedOn === undefined || this.#preparedOn !== reader.backend)
        reader.query(`prepare ${this.#name}(int, xid, tid, tid) as ${this.#sql}`);
      this.#preparedOn = reader.backend;
      const values = `${page}, '${known?.horizon ?? beforeAll}', '(${page},0)', '(${page + 1},0)'`;
      const [older, tuples, horizon, text] = reader.query(`execute ${this.#name}(${values})`)[0]!;
      if (older !== (known?.tuples ?? '0')) return known && this.read(reader, page);
      this.#pages.set(page, { tuples: tuples!, horizon: horizon! });
      return { text: text ?? '', isWhole: known === undefined };
    } catch (error) {
      if (error instanceof SqlError) return undefined;
      throw error;
    }
  }
}

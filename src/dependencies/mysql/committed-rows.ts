/** Runs the queries of flows and invariants on the real server. */
import { getOrCreate } from '../../base/collections.ts';
import type { RealServer } from '../../services/context/real-server.ts';
import { MysqlConnection, ownLogin } from './connection.ts';
import { jsonOf, textRow } from './values.ts';

/** Rows as JSON. */
export type RowChanges =
  { readonly error: string } | { readonly removed: string[]; readonly added: string[] };

export class CommittedRows {
  readonly #server: RealServer;
  readonly #readers = new Map<string, MysqlConnection>();
  /** By watch and database, the rows of the previous read. Each character is one byte. */
  readonly #results = new Map<string, string[]>();

  constructor(server: RealServer) {
    this.#server = server;
  }

  /** How the committed rows of a query differ from those of this watch's previous read. */
  read(watch: number, database: string, sql: string, seconds: number): RowChanges {
    const reader = getOrCreate(this.#readers, database, () => {
      const connection = new MysqlConnection(this.#server, 'service', ownLogin(database));
      connection.run(
        'set session transaction read only; set lock_wait_timeout = 1, innodb_lock_wait_timeout = 1',
      );
      return connection;
    });
    const { error, bytes, rows, columns } = reader.attempt(`set timestamp = ${seconds}; ${sql}`);
    if (error) return { error: error.text };
    const text = bytes.toString('latin1');
    const [before, after] = [
      this.#results.get(`${watch} ${database}`) ?? [],
      rows.map((row) => text.slice(...row)),
    ];
    this.#results.set(`${watch} ${database}`, after);
    const most = Math.min(before.length, after.length);
    let [head, tail] = [0, 0];
    while (head < most && before[head] === after[head]) head++;
    while (head + tail < most && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
    const middleOf = (all: string[]): string[] =>
      all
        .slice(head, all.length - tail)
        .map((row) => jsonOf(textRow(Buffer.from(row, 'latin1'), columns), columns));
    return { removed: middleOf(before), added: middleOf(after) };
  }
}

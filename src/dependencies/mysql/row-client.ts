/** Inserts the rows of the load, each with a prepared statement. */

import { columnsOf, type RowClient, textOf } from '../../services/load/row-client.ts';
import { defaultDatabase } from './options.ts';
import { logIn } from './real/login.ts';
import { parserFor } from './response.ts';
import { command, littleEndian, packet, query, quoted } from './wire.ts';

const type = { tiny: 1, null: 6, longLong: 8, blob: 252, string: 253 } as const;
/** A shutdown, a KILL or a failed commit. The row may be stored. */
const inDoubt = [1053, 1180, 1317, 1927, 4031];

function parameterOf(value: unknown): { type: number; bytes: Buffer } {
  if (value === null) return { type: type.null, bytes: Buffer.of() };
  if (typeof value === 'boolean') return { type: type.tiny, bytes: Buffer.of(Number(value)) };
  if (Number.isSafeInteger(value)) {
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64LE(BigInt(value as number));
    return { type: type.longLong, bytes };
  }
  const isBinary = value instanceof Uint8Array;
  const time = value instanceof Date && value.toISOString().replace('T', ' ').slice(0, -1);
  const data = Buffer.from(isBinary ? value : time || textOf(value));
  const bytes = Buffer.concat([Buffer.of(0xfd), littleEndian(data.length, 3), data]);
  return { type: isBinary ? type.blob : type.string, bytes };
}

/** What follows the id of the statement in COM_STMT_EXECUTE. */
function executionOf(values: readonly unknown[]): Buffer {
  const parameters = values.map(parameterOf);
  const nulls = Buffer.alloc((values.length + 7) >> 3);
  for (const [at, value] of values.entries()) if (value === null) nulls[at >> 3]! |= 1 << (at & 7);
  const types = Buffer.from([1, ...parameters.flatMap((one) => [one.type, 0])]);
  const bound = values.length === 0 ? [] : [nulls, types, ...parameters.map((one) => one.bytes)];
  return Buffer.concat([Buffer.of(0, 1, 0, 0, 0), ...bound]);
}

export const mysqlRows: RowClient = {
  async logIn(line, login) {
    await logIn(line, { ...login, database: login.database ?? defaultDatabase });
    // The server may have other defaults.
    await line.exchange(
      query("set autocommit = 1, time_zone = '+00:00'"),
      parserFor(command.query),
    );
  },
  insertOf(table, row) {
    const columns = columnsOf(row);
    const names = columns.map(([name]) => quoted(name)).join(', ');
    const marks = columns.map(() => '?').join(', ');
    const sql = `insert into ${table.split('.').map(quoted).join('.')} (${names}) values (${marks})`;
    const execution = executionOf(columns.map(([, value]) => value));
    return async (line) => {
      const prepared = await line.exchange(
        packet(0, [command.prepare], sql),
        parserFor(command.prepare),
      );
      if (prepared.error) return prepared.error.text;
      const id = prepared.bytes.subarray(5, 9);
      const request = Buffer.concat([
        packet(0, [command.execute], id, execution),
        packet(0, [command.closeStatement], id),
      ]);
      const { error } = await line.exchange(request, parserFor(command.execute));
      if (error && inDoubt.includes(error.code)) throw new Error(error.text);
      return error?.text ?? null;
    };
  },
};

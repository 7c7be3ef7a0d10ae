/** Inserts the rows of the load. The server converts each parameter to the type of its column. */

import { joinBytes } from '../../base/bytes.ts';
import { columnsOf, type RowClient, textOf } from '../../services/load/row-client.ts';
import { logIn, until } from './real/login.ts';
import { errorOf, identifier, messageOf, typeOf } from './wire.ts';

const int16 = (value: number): Uint8Array => Uint8Array.of(value >> 8, value);

function parameterOf(value: unknown): (number | Uint8Array)[] {
  if (value === null) return [-1];
  const hex = value instanceof Uint8Array && `\\x${Buffer.from(value).toString('hex')}`;
  const bytes = Buffer.from(hex || (value instanceof Date ? value.toISOString() : textOf(value)));
  return [bytes.length, bytes];
}

export const postgresRows: RowClient = {
  logIn,
  insertOf(table, row) {
    const columns = columnsOf(row);
    const names = columns.map(([name]) => identifier(name)).join(', ');
    const marks = columns.map((_, at) => `$${at + 1}`).join(', ');
    const values = columns.length === 0 ? 'default values' : `(${names}) values (${marks})`;
    const sql = `insert into ${table.split('.').map(identifier).join('.')} ${values}`;
    const parameters = columns.flatMap(([, value]) => parameterOf(value));
    const request = joinBytes([
      messageOf('P', '', sql, int16(0)),
      messageOf('B', '', '', int16(0), int16(columns.length), ...parameters, int16(0)),
      messageOf('E', '', 0),
      messageOf('S'),
    ]);
    // An error that ends the session can follow the commit, and no ReadyForQuery follows it.
    const whole = until((one) => typeOf(one) === 'Z');
    return async (line) => errorOf(await line.exchange(request, whole))?.message ?? null;
  },
};

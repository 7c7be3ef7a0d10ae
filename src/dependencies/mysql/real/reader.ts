/** Observes a real server that speaks the protocol of MySQL. */

import type { DependencyTrial } from '../../../services/dependency.ts';
import type {
  OwnLine,
  ParseResponse,
  ServerAccess,
  ServerReader,
} from '../../../services/servers/reader.ts';
import { RealRows, type Select } from '../../sql/real-rows.ts';
import { defaultDatabase, type MysqlSettings } from '../options.ts';
import { parserFor, type Response, textRows } from '../response.ts';
import { Session } from '../session.ts';
import { jsonOf } from '../values.ts';
import { capabilities, command, lengthOf, loginPacket, packet, query, quoted } from '../wire.ts';
import { RealSession } from './session.ts';

const [utf8mb4, switchesPlugin] = [45, 0xfe];

const onePacket: ParseResponse<Buffer> = (bytes) => {
  const length = lengthOf(bytes);
  return length === null ? null : { length, value: bytes.subarray(0, length) };
};

async function logIn(line: OwnLine, user: string): Promise<void> {
  await line.exchange(new Uint8Array(), onePacket);
  const login = { flags: capabilities, collation: utf8mb4, database: '' };
  let response = await line.exchange(loginPacket(user, login), onePacket);
  if (response[4] === switchesPlugin) response = await line.exchange(packet(3), onePacket);
  if (response[4] !== 0)
    throw new Error(
      `${response.toString('utf8', 13)}: set server.login to a user without a password`,
    );
}

export function mysqlReader(
  trial: DependencyTrial,
  { login, line }: ServerAccess,
  settings: MysqlSettings,
): ServerReader {
  const { user = 'root', database: usual = defaultDatabase } = login;
  const ask = async (purpose: string, sql: string | Buffer): Promise<Response> =>
    (await line(purpose, (own) => logIn(own, user))).exchange(query(sql), parserFor(command.query));
  const select: Select = async (database, sql) => {
    const response = await ask('read', `use ${quoted(database || usual)}; ${sql}`);
    if (response.error) return { error: response.error.text };
    return textRows(response).map((row) => jsonOf(row, response.columns));
  };
  const rows = new RealRows(trial, select, [['', settings.invariants]]);
  let [sessions, transactions] = [0, 0];
  return {
    probe: () => ask('read', 'do 0'),
    async initialize() {
      for (const { place, database, command: sql } of [
        { place: 'server.login', database: usual, command: 'do 0' },
        ...settings.steps,
      ]) {
        const name = quoted(database ?? usual);
        await ask('init', `create database if not exists ${name}; use ${name}`);
        const { error } = await ask('init', Buffer.from(sql, 'latin1'));
        if (error) throw new Error(`${place}: ${error.text}`);
      }
    },
    session: (client) =>
      new RealSession(trial, new Session(++sessions, client, trial, () => ++transactions)),
    read: (...values) => rows.read(...values),
    conclude: () => rows.conclude(),
  };
}

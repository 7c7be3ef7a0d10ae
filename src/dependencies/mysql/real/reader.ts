/** Observes a real server that speaks the protocol of MySQL. */

import type { DependencyTrial } from '../../../services/context/dependency.ts';
import { sessionOf } from '../../../services/proxy/session.ts';
import type { ServerAccess, ServerReader } from '../../../services/servers/reader.ts';
import { RealRows, type Select } from '../../sql/real-rows.ts';
import { defaultDatabase, type MysqlSettings } from '../options.ts';
import { parserFor, type Response, textRows } from '../response.ts';
import { Session } from '../session.ts';
import { jsonOf } from '../values.ts';
import { command, query, quoted } from '../wire.ts';
import { logIn } from './login.ts';
import { MysqlProxy } from './proxy.ts';

export function mysqlReader(
  trial: DependencyTrial,
  { login, line }: ServerAccess,
  settings: MysqlSettings,
): ServerReader {
  const { database: usual = defaultDatabase, ...account } = login;
  const ask = async (purpose: string, sql: string | Buffer): Promise<Response> =>
    (await line(purpose, (own) => logIn(own, account))).exchange(
      query(sql),
      parserFor(command.query),
    );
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
    session(client) {
      const history = new Session(++sessions, client, trial, () => ++transactions);
      return sessionOf(trial, client, new MysqlProxy(trial, history));
    },
    read: (...values) => rows.read(...values),
    conclude: () => rows.conclude(),
  };
}

/** Observes a real server that speaks the protocol of PostgreSQL. */

import { joinBytes } from '../../../base/bytes.ts';
import type { DependencyTrial } from '../../../services/context/dependency.ts';
import { sessionOf } from '../../../services/proxy/session.ts';
import type { OwnLine, ServerAccess, ServerReader } from '../../../services/servers/reader.ts';
import { RealRows, type Select } from '../../sql/real-rows.ts';
import type { PostgresSettings } from '../options.ts';
import {
  errorOf,
  identifier,
  type Message,
  messageOf,
  query,
  rowsOf,
  SqlError,
  subquery,
  typeOf,
} from '../wire.ts';
import { logIn, until } from './login.ts';
import { PostgresProxy } from './proxy.ts';

const duplicateDatabase = '42P04';

/** Throws SqlError. */
async function ask(line: OwnLine, request: Uint8Array): Promise<Message[]> {
  const messages = await line.exchange(
    request,
    until((one) => typeOf(one) === 'Z'),
  );
  const error = errorOf(messages);
  if (error !== null) throw error;
  return messages;
}

export function postgresReader(
  trial: DependencyTrial,
  { login, line }: ServerAccess,
  settings: PostgresSettings,
): ServerReader {
  const connect = (purpose: string, name: string | null): Promise<OwnLine> => {
    const database = name || (login.database ?? 'postgres');
    return line(`${purpose} ${database}`, (own) => logIn(own, { ...login, database }));
  };
  const select: Select = async (database, sql) => {
    try {
      const request = query(`select to_json(ordeal.*) from ${subquery(sql)}`);
      return rowsOf(await ask(await connect('read', database), request)).map(([json]) => json!);
    } catch (error) {
      if (!(error instanceof SqlError) || error.code.startsWith('57')) throw error;
      return { error: error.message };
    }
  };
  const run = async (database: string | null, sql: string, copyData: string | null = null) => {
    const data = copyData === null ? [] : [messageOf('d', Buffer.from(copyData)), messageOf('c')];
    const request = joinBytes([query(sql), ...data]);
    const messages = await ask(await connect('init', database), request).catch((error) => {
      if (error.code !== duplicateDatabase) throw error;
      return [];
    });
    return rowsOf(messages).flat();
  };
  const rows = new RealRows(trial, select, settings.invariants);
  let transactions = 0;
  return {
    probe: () => connect('read', null),
    async initialize() {
      for (const name of settings.listed) await run(null, `create database ${identifier(name)}`);
      for (const { name, statements } of settings.scripts)
        for (const { database, sql, copyData, returnsSql, line: at } of statements) {
          try {
            const values = await run(database, sql, copyData);
            for (const value of returnsSql ? values : []) await run(database, value ?? '');
          } catch (error) {
            throw new Error(`${name}: ${(error as Error).message} (line ${at})`);
          }
        }
    },
    session: (client) =>
      sessionOf(trial, client, new PostgresProxy(trial, client, () => ++transactions)),
    read: (...values) => rows.read(...values),
    conclude: () => rows.conclude(),
  };
}

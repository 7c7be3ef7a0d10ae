/** What the services have written to topics and tables, with the values that may be ids. */

import type { SqlEvent } from '../../dependencies/registry.ts';
import { signsOf } from '../../dependencies/registry.ts';
import { accessOf, leavesOf, markPattern } from '../template.ts';
import type { Session } from './session.ts';

/** By the expression that reads them from a flow's `record`. */
export type Values = ReadonlyMap<string, string>;

export interface Output {
  readonly values: Values;
  readonly key: string | null;
}

/** A topic or a table. */
export interface Place {
  readonly name: string;
  /** As a flow names it. */
  readonly end: { readonly topic: string } | { readonly sql: string; readonly database: string };
  readonly outputs: readonly Output[];
  /** Who first wrote this value, and when. */
  writeOf(value: string): { readonly machine: string; readonly atUs: number } | undefined;
}

const idsInText = [/[\da-f]{8}-[\da-f-]{27}/, /[\w.+-]{1,64}@[\w.-]+/];

export function valuesOf(text: string, expression = 'record.value'): Map<string, string> {
  const leaves = leavesOf(text) ?? [];
  // A time can be equal by chance, and differs when an output is written again.
  const values = leaves
    .filter(([, value]) => !/^(\d{4}-\d\d-\d\dT|1\d{12}$)/.test(`${value}`))
    .map(([path, value]): [string, string] => [
      `JSON.parse(${expression})${accessOf(path)}`,
      `${value}`,
    ]);
  for (const pattern of leaves.length > 0 ? [markPattern] : [markPattern, ...idsInText]) {
    const found = pattern.exec(text)?.[0];
    if (found !== undefined) values.push([`${expression}.match(${pattern})?.[0]`, found]);
  }
  return new Map(values);
}

export async function placesOf(session: Session): Promise<Place[]> {
  const { observed } = session.experiment.history;
  const stored = observed.of('produce').filter(({ offset }) => offset >= 0);
  const places = [...new Set(stored.map(({ topic }) => topic))].map((topic): Place => {
    const writes = stored.filter((one) => one.topic === topic);
    const records = writes.flatMap((one) => one.records);
    return {
      name: topic,
      end: { topic },
      outputs: records.map(({ key, value }) => ({ key, values: valuesOf(value ?? '') })),
      writeOf: (id) => writes.find((one) => one.records.some(({ value }) => value?.includes(id))),
    };
  });
  const statements = observed.of('sql').filter(({ error }) => error === null);
  const tableOf = ({ text }: SqlEvent): string | undefined =>
    /^\s*insert\s+into\s+([\w."]+)/i.exec(text)?.[1];
  const keyOf = (one: SqlEvent): string => `${one.database}/${one.databaseName} ${tableOf(one)}`;
  for (const [key, insert] of new Map(statements.filter(tableOf).map((one) => [keyOf(one), one]))) {
    const [table, { database: host, databaseName }] = [tableOf(insert)!, insert];
    // The rows of a work queue need not be there at the end.
    const isEmptied = statements.some(
      ({ text }) => /^\s*delete/i.test(text) && text.includes(table),
    );
    if (isEmptied || /outbox|migration/i.test(table)) continue;
    const server = session.draft.servers.find(({ name }) => name === host)!;
    const isListed = server.databases.length > 1;
    const rows = await session.run((client) =>
      signsOf(server)!.readTable!(client, host, table, databaseName),
    );
    const inserts = statements.filter((one) => keyOf(one) === key);
    places.push({
      name: `table ${table.replaceAll('"', '')}`,
      end: { sql: `select * from ${table}`, database: isListed ? `${host}/${databaseName}` : host },
      outputs: (rows ?? []).map((row) => ({ key: null, values: valuesOf(row) })),
      writeOf: (id) =>
        inserts.find(({ text, parameters }) =>
          id.length < 5 ? parameters.includes(id) : [text, ...parameters].join().includes(id),
        ),
    });
  }
  return places;
}

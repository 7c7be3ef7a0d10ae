/** What the services have written, with the values that may be ids. */

import type { SqlEvent } from '../../dependencies/registry.ts';
import { isSql, signsOf } from '../../dependencies/registry.ts';
import { tableOf } from '../../services/effects/table/table.ts';
import { outletsOf } from '../../services/flow/outlets.ts';
import { accessOf, leavesOf, markPattern } from '../template.ts';
import type { Session } from './session.ts';

/** By the expression that reads them from a flow's `record`. */
export type Values = ReadonlyMap<string, string>;

export interface Output {
  readonly values: Values;
  readonly key: string | null;
}

/** A topic, a table or another outlet. */
export interface Place {
  readonly name: string;
  /** As a flow names it. */
  readonly end: object;
  readonly outputs: readonly Output[];
  /** Who first wrote this value, and when. */
  writeOf(value: string): { readonly machine: string; readonly atUs: number } | undefined;
}

const idsInText = [
  /[\da-f]{8}-[\da-f-]{27}/,
  /[\w.+-]{1,64}@[\w.-]+/,
  /\bo(?:\d-)?\d+\b/,
  /\b\d{7}\b/,
];

export function valuesOf(text: string, expression = 'record.value'): Map<string, string> {
  const leaves = leavesOf(text) ?? [];
  // A time can be equal by chance, and differs when an output is written again.
  const values = leaves
    .filter(([, value]) => !/^(\d{4}-\d\d-\d\dT|1\d{12}$)/.test(`${value}`))
    .flatMap(([path, value]): [string, string][] => {
      const access = `JSON.parse(${expression})${accessOf(path)}`;
      // A queue or an envelope holds the JSON of its content as text.
      return /^\{"/.test(`${value}`)
        ? [...valuesOf(`${value}`, `${access} ?? '{}'`)]
        : [[access, `${value}`]];
    });
  for (const pattern of leaves.length > 0 ? [markPattern] : [markPattern, ...idsInText]) {
    const found = pattern.exec(text)?.[0];
    if (found !== undefined)
      values.push([
        `${expression.includes('??') ? `(${expression})` : expression}.match(${pattern})?.[0]`,
        found,
      ]);
  }
  return new Map(values);
}

/** A line of a log is no output that a service promises. */
export const isLog = (destination: string): boolean => /^files? .*\blogs?\b/.test(destination);

export async function placesOf(session: Session): Promise<Place[]> {
  const effects = tableOf(session.services.context);
  const stored = effects
    .flatMap(({ message }) => message ?? [])
    .filter(({ offset }) => offset >= 0);
  const places = [...Map.groupBy(stored, ({ record }) => record.topic)].map(
    ([topic, all]): Place => ({
      name: topic,
      end: { topic },
      outputs: all.map(({ record: { key, value } }) => ({ key, values: valuesOf(value ?? '') })),
      writeOf: (id) => all.find(({ record }) => record.value?.includes(id))?.origin,
    }),
  );
  const statements = effects.flatMap(({ to, origin }) => (to && isSql(origin) ? origin : []));
  const targetOf = ({ text }: SqlEvent): string | undefined =>
    /^\s*insert\s+(?:ignore\s+)?into\s+([\w."`]+)/i.exec(text)?.[1];
  const keyOf = (one: SqlEvent): string => `${one.database}/${one.databaseName} ${targetOf(one)}`;
  for (const [key, insert] of new Map(
    statements.filter(targetOf).map((one) => [keyOf(one), one]),
  )) {
    const [table, { database: host, databaseName }] = [targetOf(insert)!, insert];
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
      name: `table ${table.replace(/["`]/g, '')}`,
      end: { sql: `select * from ${table}`, database: isListed ? `${host}/${databaseName}` : host },
      outputs: (rows ?? []).map((row) => ({ key: null, values: valuesOf(row) })),
      writeOf: (id) =>
        inserts.find(({ text, parameters }) =>
          id.length < 5 ? parameters.includes(id) : [text, ...parameters].join().includes(id),
        ),
    });
  }
  const outlets = outletsOf(session.services.context).filter(({ name }) => !isLog(name));
  for (const { name, end, entries } of outlets) {
    const outputs = entries.map(({ record: { key, topic, value } }) => ({
      key: null,
      values: new Map([
        ...valuesOf(value ?? ''),
        ...partsOf(key, 'record.key?'),
        ...partsOf(topic, 'record.topic'),
      ]),
    }));
    const writeOf: Place['writeOf'] = (id) =>
      entries[outputs.findIndex(({ values }) => [...values.values()].includes(id))]?.origin;
    places.push({ name, end, outputs, writeOf });
  }
  return places;
}

/** The parts of a key, a path or a URL. */
export const partsOf = (text: string | null | undefined, expression: string): [string, string][] =>
  (text?.split(/[:/?&=]/) ?? []).map((part, at) => [`${expression}.split(/[:/?&=]/)[${at}]`, part]);

/** Which tables a query reads, by its plan, and which ones a commit has changed. */
import type { OwnConnection } from '../engine/connection.ts';
import { firstUserOid } from '../pglite/layout.ts';
import { identifier, literal, subquery } from '../wire.ts';

/** By the relfilenode of a table or an index. */
export type ChangedPages = Map<number, Set<number>>;

/** Of `EXPLAIN (VERBOSE, FORMAT JSON)`. */
export interface PlanNode {
  readonly 'Node Type': string;
  readonly 'Relation Name'?: string;
  readonly Schema?: string;
  readonly Alias?: string;
  readonly Output?: readonly string[];
  readonly Filter?: string;
  readonly 'Sort Key'?: readonly string[];
  readonly Plans?: readonly PlanNode[];
}

/** Valid until the catalog changes. */
export interface Reads {
  readonly plan: PlanNode;
  readonly tables: readonly { readonly name: string; readonly file: number }[];
  /** It depends on the time, or calls a function that may read other tables. */
  readonly isOpaque: boolean;
}

const timeOrChance =
  /\b(now|age|timeofday|\w*random\w*|(clock|statement|transaction)_timestamp|\w+_to_xml|pg_\w+)\(/i;
const timeKeyword = /\b(current_|local)(time|date)/i;
const withoutIndexes = ['indexscan', 'indexonlyscan', 'bitmapscan']
  .map((one) => `set local enable_${one} = off;`)
  .join('');

export const changesCatalog = (changed: ChangedPages): boolean =>
  [...changed.keys()].some((file) => file < firstUserOid);

export const affects = (changed: ChangedPages, { tables, isOpaque }: Reads): boolean =>
  isOpaque || tables.some(({ file }) => changed.has(file));

/** A SQL expression for the number of pages of these tables. */
export const pageCount = ({ tables }: Reads): string =>
  `(0${tables.map(({ name }) => ` + pg_relation_size(${literal(name)})`).join('')}) / 8192`;

/** Throws SqlError. */
export function readsOf(reader: OwnConnection, sql: string): Reads {
  const text = reader.query(
    `${withoutIndexes} explain (verbose, format json) select * from ${subquery(sql)}`,
  )[0]![0]!;
  const plan: PlanNode = JSON.parse(text)[0].Plan;
  const tables = [...new Set(tablesOf(plan))].map((name) => ({
    name,
    file: Number(reader.query(`select pg_relation_filenode(${literal(name)})`)[0]![0]),
  }));
  const own = reader.query(
    `select proname from pg_proc where oid >= ${firstUserOid} and provolatile <> 'i'`,
  );
  const callsOwn = own.some(([name]) => text.includes(`${name}(`) || text.includes(`${name}\\"(`));
  const isOpaque = callsOwn || timeOrChance.test(text) || timeKeyword.test(text);
  return { plan, tables, isOpaque };
}

const tablesOf = ({ 'Relation Name': name, Schema = '', Plans = [] }: PlanNode): string[] => [
  ...(name === undefined ? [] : [`${identifier(Schema)}.${identifier(name)}`]),
  ...Plans.flatMap(tablesOf),
];

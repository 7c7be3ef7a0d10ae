/**
 * A driver adapter for the query engines of Prisma 5.11 to 6. Each release of `@prisma/adapter-pg`
 * fits only some of them, and the earlier ones leak a connection or end the process when one fails.
 */
import { isOlder } from '../versions.ts';
import type { Connection, Pool, Rows } from './pool.ts';
import { type ArgumentType, argumentOf, columnTypeOf, withParsedJson } from './values.ts';

interface Query {
  readonly sql: string;
  readonly args: readonly unknown[];
  readonly argTypes?: readonly ArgumentType[];
}

const identity = { provider: 'postgres', adapterName: 'ordeal' };

export function driverAdapter(pool: Pool, version: string): object {
  const takesJsonText = !isOlder(version, 5, 15);
  const kind = isOlder(version, 6, 4) ? 'Postgres' : 'postgres';
  const returnsResults = isOlder(version, 6, 5);
  const isFactory = !isOlder(version, 6, 6);
  const ok = (value: unknown): unknown => (returnsResults ? success(value) : value);
  const method =
    <T>(work: (given: T) => Promise<unknown>) =>
    async (given: T): Promise<unknown> => {
      try {
        return ok(await work(given));
      } catch (error) {
        const cause = causeOf(error as Error, kind);
        if (cause === undefined) throw error;
        if (returnsResults) return failure(cause);
        throw Object.assign(new Error((error as Error).message), {
          name: 'DriverAdapterError',
          cause,
        });
      }
    };

  function queryable(send: Connection['query']): object {
    const run = ({ sql, args, argTypes }: Query): Promise<Rows> =>
      send(
        sql,
        args.map((value, at) => argumentOf(value, argTypes?.[at])),
      );
    return {
      ...identity,
      executeRaw: method(async (query: Query) => (await run(query)).rowCount ?? 0),
      queryRaw: method(async (query: Query) => {
        const { fields, rows } = await run(query);
        const columnTypes = fields.map(({ dataTypeID }) => columnTypeOf(dataTypeID));
        return {
          columnNames: fields.map(({ name }) => name),
          columnTypes,
          rows: takesJsonText ? rows : withParsedJson(rows, columnTypes),
        };
      }),
    };
  }

  const startTransaction = method(async (isolation?: string) => {
    const { query, release } = await pool.forTransaction();
    await query(isolation ? `BEGIN ISOLATION LEVEL ${isolation}` : 'BEGIN').catch((error) => {
      release();
      throw error;
    });
    let ending: Promise<unknown> | undefined;
    const end = async (sql: string): Promise<void> => {
      ending ??= query(sql).finally(release);
      await ending;
    };
    // Nobody waits for some rollbacks, and a lost connection rolls back too.
    const rollback = (): Promise<void> => end('ROLLBACK').catch(() => {});
    // The engine then leaves BEGIN, COMMIT and ROLLBACK to the adapter, in every version.
    const options = { usePhantomQuery: true };
    const commit = method(() => end('COMMIT'));
    return { ...queryable(query), options, commit, rollback: method(rollback) };
  });

  const direct = queryable(async (sql, values) => {
    const { query, release } = await pool.connect();
    return query(sql, values).finally(release);
  });
  const adapter = {
    ...direct,
    startTransaction,
    transactionContext: method(async () => ({ ...direct, startTransaction })),
    getConnectionInfo: () => ok({ schemaName: pool.schema, supportsRelationJoins: true }),
    executeScript: () => Promise.reject(new Error('Only Prisma Migrate runs scripts.')),
    // `$disconnect` closes the pool, in every version.
    dispose: method(async () => {}),
  };
  return isFactory ? { ...identity, connect: async () => adapter } : adapter;
}

/** The errors that the engine turns into its own, such as P2002. Others pass through it. */
function causeOf(error: Error, kind: string): object | undefined {
  const { code, severity, message, detail, column, hint, type } = error as Error &
    Record<string, unknown>;
  if (type !== undefined) return { kind: 'UnsupportedNativeDataType', type };
  return severity === undefined
    ? undefined
    : { kind, code, severity, message, detail, column, hint };
}

function success(value: unknown): object {
  type Step = (value: unknown) => unknown;
  const map = (step: Step): object => success(step(value));
  return { ok: true, value, map, flatMap: (step: Step) => step(value) };
}

function failure(error: object): object {
  return { ok: false, error, map: () => failure(error), flatMap: () => failure(error) };
}

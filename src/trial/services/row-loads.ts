/** Connects each entry of `load` that inserts rows or documents to its database. */

import { databasesOf } from '../../dependencies/registry.ts';
import { rowsEndOf } from '../../kafka-services/load/load.ts';
import type { LoadRole } from '../../kafka-services/load/program.ts';
import type { ServiceContext } from '../../services/context/context.ts';
import type { RowLoadRole } from '../../services/load/rows.ts';
import type { Scenario } from '../scenario/scenario.ts';

/** Call it outside any event, because it loads the clients. */
export async function rowLoadsOf(
  scenario: Scenario,
  context: ServiceContext,
  { state, seconds, isPaused }: LoadRole,
): Promise<RowLoadRole[]> {
  const roles: RowLoadRole[] = [];
  for (const [index, load] of scenario.load.entries()) {
    const end = rowsEndOf(load);
    if (end === undefined) continue;
    const [host = '', ...path] = (load.database ?? databasesOf(scenario, end.kind)[0]!).split('/');
    const { port, rowClient } = context.declared.get(host)!;
    const { login = {} } = scenario.machines[host]!.server ?? {};
    const databaseOf = (): string | undefined => {
      if (path.length > 0) return path.join('/');
      const { databasesInUse } = context.dependencies.get(host)!;
      if (databasesInUse === undefined) return login.database;
      const [only, ...others] = databasesInUse;
      if (only !== undefined && others.length === 0) return only;
      const used = only === undefined ? 'no database' : 'several databases';
      throw new Error(
        `services use ${used} of ${host}: set load.${index}.database to ${host}/<name>`,
      );
    };
    roles.push({
      state,
      index,
      noun: end.kind === 'sql' ? 'row' : 'document',
      table: end.name,
      make: (load.row ?? load.document)!,
      perSecond: load.perSecond,
      total: load.count ?? Infinity,
      seconds,
      client: await rowClient!(),
      address: { host, port: port! },
      login: () => ({ ...login, database: databaseOf() }),
      now: context.now,
      isPaused,
    });
  }
  return roles;
}

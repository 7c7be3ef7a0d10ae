/** `ordeal/mysql`: a real MySQL or MariaDB server in lock-step, as a machine of a scenario. */

import { mysql as declared } from './dependencies/mysql/mysql.ts';
import type { MysqlOptions } from './dependencies/mysql/options.ts';
import type { DependencyMachine } from './kafka-services/context.ts';

export type { MysqlOptions } from './dependencies/mysql/options.ts';
export type { SqlInvariant } from './dependencies/sql/invariant.ts';
export type { DependencyMachine } from './kafka-services/context.ts';

/**
 * A MySQL server for the `machines` of a scenario. It needs the program `mysqld` or `mariadbd`.
 * Services get its address in `DATABASE_URL` and the `MYSQL_…` variables. Throws InvalidInputError.
 */
export const mysql: (options?: MysqlOptions) => DependencyMachine = declared;

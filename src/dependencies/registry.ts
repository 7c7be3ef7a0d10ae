/** The built-in dependencies. Higher layers import only this file and `events.ts`. */

import type { HasMachines } from '../services/context/machines.ts';
import { dependenciesOf } from '../services/context/machines.ts';
import type { DeclaredEnd } from '../services/declared/ends.ts';
import type { DependencySigns } from '../services/signs.ts';
import { httpEnd } from './http/end.ts';
import { mongodbSigns } from './mongodb/signs.ts';
import { mysqlSigns } from './mysql/signs.ts';
import { postgresSigns } from './postgres/signs.ts';
import { redisSigns } from './redis/signs.ts';
import { schemaRegistrySigns } from './schema-registry/signs.ts';
import { Rows } from './sql/rows.ts';

export { describeOutcome, exchange, type Outcome } from './http/client.ts';
export { type Endpoint, respondOf, stubSchema } from './http/endpoint.ts';
export { httpError, httpTimeout } from './http/fault-kinds.ts';
export { type HttpFault, httpFaults } from './http/faults.ts';
export { HttpLoads, type MakeRequest, type SetUp } from './http/load.ts';
export {
  addressOfUrl,
  encodeRequest,
  headersSchema,
  isFulfilled,
  methodSchema,
} from './http/message.ts';
export { checkRequests, recordAttempt, startEndpoint } from './http/observe.ts';
export { lanesOfRoutes } from './http/route-lanes.ts';
export { type HttpRoute, routesOfServer } from './http/routes.ts';
export { warmRestart } from './redis/warm-restart.ts';
export { lostCommitResponse, slowCommit } from './sql/commit-faults.ts';
export type { SqlEvent } from './sql/events.ts';
export { sqlInvariant } from './sql/invariant.ts';

export const dependencySigns: readonly DependencySigns[] = [
  schemaRegistrySigns,
  redisSigns,
  mongodbSigns,
  postgresSigns,
  mysqlSigns,
];

export const signsOf = ({ kind }: { readonly kind: string }): DependencySigns | undefined =>
  dependencySigns.find((one) => one.kind === kind);

/** The machines that serve this kind of flow end. */
export const databasesOf = (given: HasMachines, end: 'sql' | 'collection' = 'sql'): string[] =>
  [...dependenciesOf(given)].flatMap(([name, { watches }]) => (watches === end ? [name] : []));

export const builtInEnds: Partial<Record<DeclaredEnd['kind'], typeof httpEnd>> = {
  http: httpEnd,
  collection: (context, end) => new Rows(context, end),
  sql: (context, end) => new Rows(context, end),
};

export { codecOfFile } from './schema-registry/schema-file.ts';
export { isSql } from './sql/sql-steps.ts';

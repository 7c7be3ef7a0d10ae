/** The built-in dependencies. Higher layers import only this file and `events.ts`. */

import type { DeclaredEnd } from '../services/flow/ends.ts';
import type { HasMachines } from '../services/machines/schema.ts';
import { dependenciesOf } from '../services/machines/schema.ts';
import type { DependencySigns } from '../services/signs.ts';
import { httpEnd } from './http/end.ts';
import { Rows } from './postgres/flow/rows.ts';
import { postgresSigns } from './postgres/signs.ts';
import { redisSigns } from './redis/signs.ts';
import { schemaRegistrySigns } from './schema-registry/signs.ts';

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
export { httpProtocol } from './http/protocol.ts';
export { type HttpRoute, routesOfServer } from './http/routes.ts';
export { sqlInvariant } from './postgres/checks/invariant.ts';
export { lostCommitResponse, slowCommit } from './postgres/commit-faults.ts';
export type { SqlEvent } from './postgres/events.ts';

export const dependencySigns: readonly DependencySigns[] = [
  schemaRegistrySigns,
  redisSigns,
  postgresSigns,
];

export const signsOf = ({ kind }: { readonly kind: string }): DependencySigns | undefined =>
  dependencySigns.find((one) => one.kind === kind);

export const databasesOf = (given: HasMachines): string[] =>
  [...dependenciesOf(given)].flatMap(([name, { kind }]) => (kind === 'postgres' ? [name] : []));

export const builtInEnds: Partial<Record<DeclaredEnd['kind'], typeof httpEnd>> = {
  http: httpEnd,
  sql: (context, end) => new Rows(context, end),
};

import { saslHandshakeApi } from '../../protocol/apis/17-sasl-handshake.ts';
import { apiVersionsApi } from '../../protocol/apis/18-api-versions.ts';
import { saslAuthenticateApi } from '../../protocol/apis/36-sasl-authenticate.ts';
import type { Request } from '../../rpc/contract.ts';
import { adminGuards } from './admin.ts';
import { groupGuards } from './groups.ts';
import { type Guard, type GuardContext, guarded, onCluster } from './guard.ts';
import { recordGuards } from './records.ts';
import { shareGuards } from './shares.ts';
import { transactionGuards } from './transactions.ts';

const guards: ReadonlyMap<number, Guard> = new Map([
  guarded(apiVersionsApi),
  guarded(saslHandshakeApi),
  guarded(saslAuthenticateApi),
  ...recordGuards,
  ...groupGuards,
  ...shareGuards,
  ...transactionGuards,
  ...adminGuards,
]);

/** An API without a guard of its own is one that nodes send to each other. */
const betweenNodes: Guard = onCluster('clusterAction');

/** Returns the request for the handler, or null if it was rejected. */
export const authorize = (request: Request, context: GuardContext): Request | null =>
  (guards.get(request.api.key) ?? betweenNodes)(request, context);

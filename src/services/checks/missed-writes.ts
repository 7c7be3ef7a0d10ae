/** Counts the writes of the table of effects against the fault points of their process. */

import { groupBy } from '../../base/collections.ts';
import { noCase } from '../../harness/check/exit.ts';
import type { ServiceContext } from '../context.ts';
import type { Call } from '../effects/table/call.ts';
import { requestLine } from '../effects/table/http-calls.ts';
import { hasAllCalls, tableOf } from '../effects/table/table.ts';

/** A database keeps only the start of a long statement, which may lack the table. */
export const keyOfRequest = (server: string, operation: string): string =>
  `${operation.split(' ')[0]} on ${server}`;

/** A call that changed something, and that its server has responded to. */
const isWrite = ({ change, isWrite, isFailed }: Call): boolean =>
  change ? change.outcome === 'kept' : isWrite && !isFailed;

export function noteMissedWrites(context: ServiceContext): void {
  const { processes, effects, declared, findings } = context;
  const { connections } = effects.traffic;
  if (connections.length === 0 || !processes.all.some((one) => one.pointVisits)) return noCase;
  if (!hasAllCalls(context)) {
    const message =
      'the trial had too much traffic to record, so it cannot tell whether faults could reach each Redis and HTTP write: lower the load';
    findings.warnings.add('calls-not-recorded', 'load', message);
  }
  const writes = tableOf(context).flatMap(({ call }) => (call && isWrite(call) ? call : []));
  for (const [writer, own] of groupBy(writes, ({ origin }) => processes.of(origin)!))
    for (const [key, same] of groupBy(own, (one) => keyOfRequest(one.server, one.operation))) {
      const { service, pointVisits } = writer;
      const missed = same.length - (pointVisits?.get(key) ?? 0);
      const message = `${service} ran ${key} in a request that was no fault point`;
      if (missed > 0) findings.warnings.add('no-fault-point', service, message, missed, key);
    }
  for (const { server, exchanges } of connections) {
    const isUsed = exchanges.some(({ received }) => received !== '');
    const isKnown = declared.get(server)?.protocol || requestLine.test(exchanges[0]?.sent ?? '');
    if (!isUsed || isKnown) continue; // no case
    const { service } = processes.of(exchanges[0]!.origin)!;
    const message = `${service} talks to ${server} in a protocol that Ordeal does not read. Faults aim at the bytes of its requests, but inject no error responses, and what the requests store is unknown`;
    findings.warnings.add('protocol-not-read', service, message, 1, server);
  }
}

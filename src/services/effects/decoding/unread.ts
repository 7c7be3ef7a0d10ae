/** Reports a connection that Ordeal could not read, so that its writes never count as lost. */

import type { ServiceContext } from '../../context/context.ts';
import type { Store } from '../../observed/writes.ts';

/**
 * `bytes` describes what the decoder did not understand. `store` is given if the server's writes
 * are known only from its connections.
 */
export function noteUnread(
  { findings }: ServiceContext,
  service: string,
  server: string,
  bytes: string,
  store?: Store,
): void {
  const message = `Ordeal could not read a connection between ${service} and ${server}, which carried ${bytes}. From there on, faults inject no error responses into it, and what its requests store is unknown`;
  findings.warnings.add('protocol-not-read', service, message, 1, server);
  if (store !== undefined) store.unread ??= message;
}

/** Both sides of a request told as one thing. */
import type { TraceRecord } from '../../harness/trace/record.ts';

export type Rpc = Extract<TraceRecord, { is: 'rpc' }>;

export interface Ends {
  readonly client: string;
  readonly server: string;
  /** The same for all steps of a request; two connections may have one with the same. */
  readonly key: string;
}

/** Who asks whom: a record is told by either side, and names the other by its address. */
export function endsOf({ step, machine, peer, api, correlationId }: Rpc): Ends {
  const other = peer.slice(0, peer.lastIndexOf(':'));
  const isServer = step === 'received' || step === 'answered';
  const [client, server] = isServer ? [other, machine] : [machine, other];
  return { client, server, key: `${client} ${server} ${api} ${correlationId}` };
}

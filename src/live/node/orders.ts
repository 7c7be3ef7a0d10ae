/**
 * What a node of a live cluster is told to do to its own requests and its own disk: plain data, for
 * the node may be in another process than whoever decides on faults. All that passes between a node
 * and its peers is requests and their answers, so that holding, slowing and losing those is what a
 * bad network does to them.
 */
import type { NodeId } from '../../base/ids.ts';
import type { Session } from '../../kafka/rpc/session.ts';

/** Who asks: other nodes by id, clients by the id that they give themselves. */
export interface Peers {
  readonly nodes: readonly NodeId[];
  readonly clients: readonly string[] | 'all';
}

export type Order =
  /** What arrives waits (`requests`), or what is answered (`answers`), until the order is over. */
  | {
      readonly does: 'hold';
      readonly whose: Peers;
      readonly requests: boolean;
      readonly answers: boolean;
    }
  /** Each request and each answer takes so much longer, and its length at this rate. */
  | {
      readonly does: 'lag';
      readonly whose: Peers;
      readonly lagMs: number;
      readonly bytesPerSecond: number | null;
    }
  /** Whatever is asked, the connection closes. */
  | { readonly does: 'cut'; readonly whose: Peers }
  /** The next so many requests are carried out, and then the connection closes. */
  | (Counted & { readonly does: 'lose-answers' })
  /** The next so many requests are not carried out, and answered by this error code. */
  | (Counted & { readonly does: 'refuse'; readonly error: number })
  /** No byte more fits. */
  | { readonly does: 'fill-disk' };

interface Counted {
  readonly whose: Peers;
  readonly times: number;
  /** `OffsetCommit`; null: any. */
  readonly api: string | null;
}

/** What an order has done so far, counted by name. */
export type Counts = Readonly<Record<string, number>>;

/** The admin of whoever hits the faults: nothing is done to its requests. */
export const controlClientId = 'ordeal-control';

const ofBroker = /^broker-(\d+)-[a-z-]+$/;
const ofVoter = /^raft-client-(\d+)$/;

/** Node or client; null for who is left alone. */
export function askerOf({ clientId }: Session): { node: NodeId } | { client: string } | null {
  if (clientId === controlClientId) return null;
  const match = ofBroker.exec(clientId ?? '') ?? ofVoter.exec(clientId ?? '');
  if (match !== null) return { node: Number(match[1]) };
  return { client: clientId ?? '' };
}

export function isAmong(
  asker: NonNullable<ReturnType<typeof askerOf>>,
  { nodes, clients }: Peers,
): boolean {
  if ('node' in asker) return nodes.includes(asker.node);
  return clients === 'all' || clients.includes(asker.client);
}

/** Joins the TCP connections of a supervised program to those of the simulated network. */

import type {
  CloseReason,
  Connection,
  ConnectionHandler,
  TcpTimeouts,
} from '../../host/network.ts';
import type { Message, Send } from './link.ts';

export type Peer = Omit<Connection, 'peer'>;

/** ECONNRESET, ETIMEDOUT and ECONNREFUSED on Linux. A program's own close needs no message. */
const errnos: Record<CloseReason, number> = {
  ended: 0,
  closed: 104,
  reset: 104,
  'timed-out': 110,
  refused: 111,
};

export class Connections {
  readonly #peers = new Map<number, Peer>();
  readonly #send: Send;
  #lastAccepted = 0;

  constructor(send: Send) {
    this.#send = send;
  }

  /** The program connects. `open` returns null to refuse that. */
  connect(id: number, open: (handler: ConnectionHandler) => Peer | null): void {
    const peer = open(this.#handlerOf(id));
    if (peer === null) this.#send('close', id, errnos.refused);
    else this.#peers.set(id, peer);
  }

  /** `port` is the one on which the program listens. */
  accept(port: number, peer: Peer, peerIp?: Uint8Array): ConnectionHandler {
    const id = --this.#lastAccepted;
    this.#peers.set(id, peer);
    this.#send('accept', id, port, peerIp);
    return this.#handlerOf(id);
  }

  apply({ type, id, value, bytes }: Message): void {
    const peer = this.#peers.get(id);
    if (peer === undefined) return;
    if (type === 'data' && !peer.write(new Uint8Array(bytes))) this.#send('pause', id);
    if (type === 'end') peer.endWriting();
    if (type === 'pause') peer.pauseReading();
    if (type === 'resume') peer.resumeReading();
    if (type === 'timeouts') peer.setTimeouts?.(timeoutsIn(bytes));
    if (type !== 'close') return;
    this.#peers.delete(id);
    peer[value === 0 ? 'close' : 'reset']();
  }

  #handlerOf(id: number): ConnectionHandler {
    return {
      onOpen: () => this.#send('open', id),
      onData: (bytes) => this.#send('data', id, 0, bytes),
      onDrain: () => this.#send('resume', id),
      onEnd: () => this.#send('end', id),
      onClose: (reason) => {
        if (this.#peers.delete(id)) this.#send('close', id, errnos[reason]);
      },
    };
  }
}

/** The layout is that of `Timeouts` in native/network/options.c. */
function timeoutsIn(bytes: Buffer): TcpTimeouts {
  const field = (index: number): number => bytes.readInt32LE(4 * index);
  const keepAlive = { idleUs: field(0) * 1e6, intervalUs: field(1) * 1e6, probes: field(2) };
  return { keepAlive: keepAlive.probes > 0 ? keepAlive : null, userTimeoutUs: field(3) * 1000 };
}

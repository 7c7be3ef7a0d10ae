/** Reports a socket's writes to a probe when they are made; the stream may send them later. */
import { type Cause, currentCause, withCause } from '../../probe/current-site.ts';
import type { ProbedConnection } from '../../probe/probe.ts';
import type { ProcessProbe } from '../../probe/process-probe.ts';
import type { Socket } from './socket.ts';

type Method = (this: Socket, ...values: unknown[]) => unknown;

interface Watched {
  /** The call that opened the socket. Writes that waited for the connection belong to it. */
  readonly cause: Cause | null;
  connection: ProbedConnection | null;
  /** Writes made while a custom `lookup` has not yet named the peer. */
  readonly early: { readonly bytes: Uint8Array; readonly cause: Cause | null }[];
}

export function probeSockets(prototype: object, probe: ProcessProbe): void {
  const methods = prototype as Record<string, Method>;
  const sockets = new WeakMap<Socket, Watched>();
  const flush = (socket: Socket, watched: Watched): void => {
    const { peer, connection: open } = socket.wire;
    if (peer === null) return;
    watched.connection ??= probe.newConnection(peer.machine, peer.port, open?.port ?? 0);
    const { connection } = watched;
    for (const { bytes, cause } of watched.early.splice(0)) {
      withCause(cause, () => probe.wrote(connection, bytes));
    }
  };
  const wrap = (name: string, make: (original: Method) => Method): void => {
    const value = make(methods[name] as Method);
    Object.defineProperty(methods, name, { value, writable: true, configurable: true });
  };
  for (const name of ['connect', 'accept']) {
    wrap(
      name,
      (original) =>
        function (...values) {
          sockets.set(this, { cause: currentCause(), connection: null, early: [] });
          return original.apply(this, values);
        },
    );
  }
  for (const name of ['write', 'end']) {
    wrap(
      name,
      (original) =>
        function (...values) {
          const watched = sockets.get(this);
          const bytes = this.writable ? bytesOf(values) : null;
          if (watched !== undefined && bytes?.length) {
            watched.early.push({ bytes, cause: currentCause() });
            flush(this, watched);
          }
          return original.apply(this, values);
        },
    );
  }
  wrap(
    'emit',
    (original) =>
      function (...values) {
        const watched = values[0] === 'connect' ? sockets.get(this) : undefined;
        if (watched === undefined) return original.apply(this, values);
        flush(this, watched);
        return withCause(watched.cause, () => original.apply(this, values));
      },
  );
}

/** A copy, because the caller may reuse its buffer. */
function bytesOf([chunk, encoding]: unknown[]): Uint8Array | null {
  if (chunk instanceof Uint8Array) return new Uint8Array(chunk);
  if (typeof chunk !== 'string') return null;
  const isNamed = typeof encoding === 'string' && Buffer.isEncoding(encoding);
  return new Uint8Array(Buffer.from(chunk, isNamed ? encoding : 'utf8'));
}

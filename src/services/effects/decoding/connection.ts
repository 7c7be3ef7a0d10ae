/** Decodes a connection that a process has opened, and appends its calls to the table. */

import type { Connection } from '../../../host/network.ts';
import type { ServiceContext } from '../../context/context.ts';
import { recorded } from '../../observed/effects.ts';
import type { ServiceProcess } from '../../observed/processes.ts';
import { otherBytes } from '../http/decoder.ts';
import type { HostSubscriber, Link } from '../intercept.ts';
import { addCall } from '../table/table.ts';
import type { CallLog, DecodedFrame, DecodedRequest, Decoder } from './decoder.ts';
import { type Read, Reading } from './reading.ts';
import { noteUnread } from './unread.ts';

export class ClientConnection {
  readonly server: string;
  readonly #client: ServiceProcess;
  readonly #reading: Reading<DecodedRequest, DecodedFrame>;
  /** Null for a broker or a database, which appends its own rows. */
  readonly #log: CallLog | null;

  constructor(
    client: ServiceProcess,
    server: string,
    reading: Reading<DecodedRequest, DecodedFrame>,
    log: CallLog | null,
  ) {
    this.server = server;
    this.#client = client;
    this.#reading = reading;
    this.#log = log;
  }

  /** Each request has its row before it is returned, and so before a fault can act on it. */
  *send(bytes: Uint8Array): Iterable<Read<DecodedRequest>> {
    const log = this.#client.wasKilled ? null : this.#log;
    for (const read of this.#reading.requests(bytes)) {
      if (log?.hasRoom()) read.frame?.record?.(log);
      yield read;
    }
  }

  /** A fault can still hold, drop or replace these responses. */
  receive(bytes: Uint8Array): Iterable<Read<DecodedFrame>> {
    return this.#reading.responses(bytes);
  }

  onDelivery(response: DecodedFrame | undefined): void {
    if (this.#log !== null) response?.record?.(this.#log);
  }

  onInjectedError(request: DecodedRequest, response: Uint8Array): void {
    if (this.#log !== null) request.recordError?.(this.#log, Buffer.from(response));
  }
}

/** Returns the stage that gives the requests of a connection their fault points. */
export type Tap = (read: ClientConnection, next: Link, connection: Connection) => Partial<Link>;

/** Passes all bytes on as they were written. `onRequest` sees each request first. */
export const listening = (
  read: ClientConnection,
  next: Link,
  onRequest?: (request: Read<DecodedRequest>) => void,
): Partial<Link> => ({
  write(bytes) {
    for (const request of read.send(bytes)) onRequest?.(request);
    return next.write(bytes);
  },
  onData(bytes) {
    for (const { frame } of read.receive(bytes)) read.onDelivery(frame);
    next.onData(bytes);
  },
});

export function readingConnections(
  client: ServiceProcess,
  context: ServiceContext,
  decoderOf: (server: string) => Decoder,
  tap?: Tap,
): HostSubscriber {
  return {
    connect({ host: server }) {
      const declared = context.declared.get(server);
      // Brokers and databases append their own rows, because only they know what was committed.
      const hasRows = !context.messaging.isServer(server) && !declared?.watches;
      if (!hasRows && tap === undefined) return undefined;
      const onUnread = (bytes: string): void => {
        // A protocol other than HTTP is a gap only if this trial wants fault points in it.
        if (tap !== undefined || bytes !== otherBytes)
          noteUnread(context, client.service, server, bytes);
      };
      return (next, connection) => {
        const log = hasRows ? logOf(client, context, server, connection) : null;
        const reading = new Reading(decoderOf(server), onUnread);
        const read = new ClientConnection(client, server, reading, log);
        return tap?.(read, next, connection) ?? listening(read, next);
      };
    },
  };
}

function logOf(
  { machine, incarnation, code }: ServiceProcess,
  context: ServiceContext,
  server: string,
  connection: Connection,
): CallLog {
  const { effects, processes, now } = context;
  const peer = (): string => `${machine}:${connection.port}`;
  return {
    server,
    now,
    hasRoom: () => effects.traffic.bytesLeft >= 0,
    sender: () => ({
      origin: { machine, incarnation, atUs: now(), ...recorded(code.lastWrite(connection.port!)) },
      peer: peer(),
    }),
    responseSite: () => processes.on(server).at(-1)?.code.responseSites.get(peer()),
    add: (call) => addCall(context, server, call),
  };
}

/** A connection of a service, on which single requests and responses can be held or replaced. */

import type { Host } from '../../../host/host.ts';
import type { CloseReason, Connection } from '../../../host/network.ts';
import { type ClientConnection, listening } from '../../effects/decoding/connection.ts';
import type { DecodedRequest } from '../../effects/decoding/decoder.ts';
import type { Read } from '../../effects/decoding/reading.ts';
import type { Link } from '../../effects/intercept.ts';
import type { Failure, RequestFrame } from '../../observed/protocol.ts';

/** An intercepted request that has not been sent yet, with the ways to inject a fault into it. */
export interface Exchange {
  readonly request: RequestFrame;
  readonly port: number;
  /** The offset of the request among all bytes that were written to the connection. */
  readonly offset: number;
  /** Calls `act` when the response has arrived, before the process gets it. */
  beforeResponse(act: () => void): void;
  fail(failure: Failure): void;
  /**
   * Replaces the response that has just arrived with an error. Returns false if the protocol has no
   * suitable error.
   */
  failResponse(): boolean;
  reset(): void;
  /**
   * `holdRequests` and `holdResponses` queue all further traffic in their direction, until the
   * function that they return is called.
   */
  holdRequests(): () => void;
  holdResponses(): () => void;
  /** Like `holdRequests`, but drops the held requests if the process closes the connection. */
  stall(): () => void;
  /**
   * Drops all further traffic, and hides even the server's closing of the connection. Calls
   * `onGivenUp` when the client process closes it.
   */
  silence(onGivenUp: () => void): void;
}

/**
 * The time that a request is assumed to need to reach its server. It stands in for the response of
 * a request that gets none, as with `acks=0`.
 */
const arrivalUs = 5_000;

/** One direction of a connection. It runs callbacks in order, and queues them while it is held. */
class Lane {
  #holds = 0;
  readonly #kept: (() => void)[] = [];

  run(step: () => void): void {
    if (this.#holds > 0) this.#kept.push(step);
    else step();
  }

  clear(): void {
    this.#kept.length = 0;
  }

  hold({ timers }: Host): () => void {
    this.#holds++;
    return () =>
      void timers.after(0, () => {
        this.#holds--;
        while (this.#holds === 0 && this.#kept.length > 0) this.#kept.shift()!();
      });
  }
}

export class TappedConnection implements Partial<Link> {
  readonly #host: Host;
  readonly #next: Link;
  readonly #connection: Connection;
  readonly #read: ClientConnection;
  readonly #onRequest: (exchange: Exchange) => void;
  readonly #out = new Lane();
  readonly #in = new Lane();
  /** The requests whose responses are intercepted, by id. `act` may return replacement bytes. */
  readonly #awaited = new Map<
    number | null,
    { readonly request: DecodedRequest; act(response: Buffer): Uint8Array | null }
  >();
  #offset = 0;
  #dropsInput = false;
  #stalls = 0;
  /**
   * Set while a fault drops all traffic on the connection. If the server closes the connection
   * meanwhile, `closedAs` keeps the reason, to be delivered later.
   */
  #silence: { onGivenUp(): void; closedAs?: CloseReason } | null = null;
  #state: 'open' | 'muted' | 'reset' | 'closed' = 'open';

  constructor(
    host: Host,
    next: Link,
    connection: Connection,
    read: ClientConnection,
    onRequest: (exchange: Exchange) => void,
  ) {
    this.#host = host;
    this.#next = next;
    this.#connection = connection;
    this.#read = read;
    this.#onRequest = onRequest;
  }

  /**
   * Returns a passive version of this interceptor, which reports requests but cannot change them.
   */
  listening(): Partial<Link> {
    return listening(this.#read, this.#next, (request) => void this.#visit(request));
  }

  write(bytes: Uint8Array): boolean {
    let hasRoom = true;
    for (const request of this.#read.send(bytes)) {
      const sent = this.#state === 'open' ? this.#visit(request) : null;
      if (sent === null || this.#state !== 'open') continue;
      this.#out.run(() => {
        hasRoom = this.#next.write(new Uint8Array(sent));
      });
    }
    return hasRoom;
  }

  /** Offers a request for fault injection. Returns the bytes to send: its own, or a replacement. */
  #visit({ bytes, frame }: Read<DecodedRequest>): Uint8Array {
    const replacement = frame && this.#offer(frame);
    this.#offset += bytes.length;
    return replacement ?? bytes;
  }

  endWriting(): void {
    if (this.#silence !== null) this.reset();
    else this.#out.run(() => this.#next.endWriting());
  }

  close(): void {
    if (this.#state !== 'reset') this.#state = 'closed';
    this.#endSilence();
    if (this.#stalls === 0) this.#out.run(() => this.#next.close());
    else {
      this.#out.clear();
      this.#next.close();
    }
  }

  reset(): void {
    this.#endSilence();
    this.#next.reset();
  }

  #endSilence(): void {
    if (this.#silence === null) return;
    const { onGivenUp, closedAs } = this.#silence;
    this.#silence = null;
    onGivenUp();
    if (closedAs !== undefined) this.#host.timers.after(0, () => this.onClose(closedAs));
  }

  onEnd(): void {
    this.#deliver(this.#next.onEnd);
  }

  onClose(reason: CloseReason): void {
    if (this.#silence !== null) {
      this.#silence.closedAs = reason;
      return;
    }
    const wasReset = this.#state === 'reset';
    this.#state = 'closed';
    this.#next.onClose(wasReset ? 'reset' : reason);
  }

  /**
   * Passes a request to `onRequest`, which may inject a fault. Returns the bytes to send in place
   * of the request if that fault fails it, and otherwise null.
   */
  #offer(request: DecodedRequest): Uint8Array | null {
    if (request.effect === undefined && !request.isHeartbeat) return null;
    const { timers } = this.#host;
    let replacement: Uint8Array | null = null;
    let arrived: Uint8Array | null = null;
    this.#onRequest({
      request,
      port: this.#connection.port!,
      offset: this.#offset,
      beforeResponse: (act) =>
        void (request.id === null
          ? timers.after(arrivalUs, act)
          : this.#awaited.set(request.id, {
              request,
              act(response) {
                arrived = response;
                act();
                return arrived;
              },
            })),
      failResponse: () => {
        arrived = (arrived && request.failAfter?.(Buffer.from(arrived))) ?? null;
        // Drop all further input, which could be the rest of the replaced HTTP response. The
        // injected error has told the client to close the connection.
        this.#dropsInput = request.effect?.effect === 'http';
        return arrived !== null;
      },
      fail: ({ request: harmless, response }) => {
        replacement = harmless;
        if (harmless !== null && response !== null)
          this.#awaited.set(request.id, { request, act: () => response });
        if (harmless !== null) return;
        this.#state = 'muted';
        timers.after(arrivalUs, () =>
          this.#deliver(() => {
            this.#read.onInjectedError(request, response!);
            this.#next.onData(response!);
          }),
        );
      },
      reset: () => {
        this.#state = 'reset';
        this.#next.reset();
      },
      holdRequests: () => this.#out.hold(this.#host),
      holdResponses: () => this.#in.hold(this.#host),
      stall: () => {
        const release = this.#out.hold(this.#host);
        this.#stalls++;
        return () => {
          this.#stalls--;
          release();
        };
      },
      silence: (onGivenUp) => {
        this.#state = 'muted';
        this.#silence = { onGivenUp };
      },
    });
    return replacement;
  }

  onData(bytes: Uint8Array): void {
    if (this.#dropsInput) return;
    const parts: Uint8Array[] = [];
    const records: (() => void)[] = [];
    for (const { bytes: given, frame } of this.#read.receive(bytes)) {
      const awaited = frame && this.#awaited.get(frame.id);
      const passed = awaited?.act(given) ?? given;
      if (awaited) this.#awaited.delete(frame.id);
      if (!frame?.isHidden) parts.push(passed);
      records.push(() =>
        passed === given
          ? this.#read.onDelivery(frame)
          : this.#read.onInjectedError(awaited!.request, passed),
      );
      if (this.#dropsInput) break;
    }
    if (parts.length === 0) return;
    this.#deliver(() => {
      for (const record of records) record();
      this.#next.onData(new Uint8Array(Buffer.concat(parts)));
    });
  }

  #deliver(step: () => void): void {
    this.#in.run(() => {
      if (this.#silence !== null) return;
      if (this.#state === 'open' || this.#state === 'muted') step();
    });
  }
}

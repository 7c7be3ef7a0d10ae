/**
 * Stands between the simulated network and a real node. It decodes each request, so that faults on
 * requests, triggers and the observed history work as they do for a simulated node. Bytes that no
 * fault has touched, and those that it cannot decode, pass as they are.
 */

import type { Host } from '../../host/host.ts';
import type { CloseReason } from '../../host/network.ts';
import { apiByKey } from '../../kafka/protocol/apis.ts';
import { whole } from '../../kafka/protocol/frame-writer.ts';
import { MalformedError } from '../../kafka/protocol/malformed.ts';
import {
  decodeRequest,
  decodeRequestHeader,
  decodeResponse,
  encodeRequest,
} from '../../kafka/protocol/message.ts';
import type { Intercept, Request } from '../../kafka/rpc/contract.ts';
import { type Origin, ServerRequest } from '../../kafka/rpc/server-request.ts';
import { ConnectionSession } from '../../kafka/rpc/session.ts';
import { showTakenUp, tapOf, tell } from '../../kafka/rpc/tap.ts';
import { framing } from '../../kafka-services/advertise.ts';
import type { Link, Stage } from '../../services/effects/intercept.ts';

export interface RelayParts {
  readonly host: Host;
  readonly intercept: Intercept;
  /** Whether the node's release closes a connection at a version of Kafka 3 (KIP-896). */
  readonly refusesOldVersions?: boolean;
  /** Called when a request has arrived, and when the node gets it. */
  onArrival?(request: Request): void;
  onRequest?(request: Request): void;
  /** Called with each decoded response, before anything else sees it. */
  onResponse(request: Request, response: unknown): void;
}

const lengthBytes = 4;

export function relayingRequests(parts: RelayParts): Stage {
  let connections = 0;
  return (next, { peer }) => {
    const relay = new Relay(parts, next, new ConnectionSession('broker', connections++, peer));
    return {
      onData: framing((frame) => relay.onRequest(frame)),
      write: relay.write,
      onClose: (reason) => relay.onClose(reason),
    };
  };
}

/** Like a broker, it handles one request of its connection at a time. */
class Relay implements Origin {
  readonly session: ConnectionSession;
  isClosed = false;
  readonly #parts: RelayParts;
  readonly #next: Link;
  readonly #waiting: Buffer[] = [];
  #isBusy = false;
  /** Takes the node's next frame. */
  #onResponse: ((frame: Buffer) => void) | null = null;
  /** The node's own bytes, while the request responds with them. */
  #untouched: Buffer | null = null;
  readonly #frames = framing((frame) => {
    const onResponse = this.#onResponse;
    this.#onResponse = null;
    onResponse?.(frame);
    if (this.isClosed) this.#next.onClose('ended');
  });

  constructor(parts: RelayParts, next: Link, session: ConnectionSession) {
    this.#parts = parts;
    this.#next = next;
    this.session = session;
  }

  get machine(): string {
    return this.#parts.host.machine;
  }

  get peer(): string {
    return this.session.peer;
  }

  get tap(): Origin['tap'] {
    return tapOf(this.#parts.host);
  }

  readonly write = (bytes: Uint8Array): boolean => {
    this.#frames(bytes);
    return true;
  };

  onRequest(frame: Buffer): void {
    this.#waiting.push(frame);
    this.#run();
  }

  /** A request that is under way, or that a fault holds, still reaches the node. */
  onClose(reason: CloseReason): void {
    this.isClosed = true;
    if (!this.#isBusy) this.#next.onClose(reason);
  }

  answered(frame: Parameters<Origin['answered']>[0]): void {
    if (frame !== null) this.#next.write(this.#untouched ?? whole(frame));
    this.#untouched = null;
    this.#isBusy = false;
    this.#run();
  }

  close(): void {
    if (!this.isClosed) this.#next.close();
    this.isClosed = true;
  }

  failed(_: string, error: unknown): void {
    throw error;
  }

  #run(): void {
    const frame = this.#isBusy || this.isClosed ? undefined : this.#waiting.shift();
    if (frame === undefined) return;
    this.#isBusy = true;
    const request = ifWellFormed(() => this.#decode(frame));
    if (request === null) {
      this.#onResponse = (response) => this.answered(response);
      this.#next.onData(frame);
      return;
    }
    this.#parts.onArrival?.(request);
    tell('received', this, request);
    this.#parts.intercept(request, (handled) => this.#forward(handled, request, frame));
  }

  #decode(frame: Buffer): ServerRequest | null {
    const { apiKey, apiVersion: version, correlationId } = decodeRequestHeader(frame, lengthBytes);
    const api = apiByKey.get(apiKey);
    if (api === undefined || version > api.maxVersion) return null;
    if (version < api.minVersion && this.#parts.refusesOldVersions) {
      const served = [api.minVersion, api.maxVersion] as const;
      this.tap?.onRefused?.({ peer: this.peer, apiKey, version, served, isByApache: true });
      return null;
    }
    if (version < api.oldestVersion) return null;
    const { clientId, body } = decodeRequest(api, version, frame, lengthBytes);
    this.session.clientId = clientId;
    return new ServerRequest(this, api, version, correlationId, body);
  }

  #forward(request: Request, original: Request, frame: Buffer): void {
    const { api, version, correlationId, body } = request;
    this.#parts.onRequest?.(request);
    showTakenUp(this.#parts.host, request);
    // A fault that wraps the request may also have changed its body in place.
    this.#next.onData(
      request === original
        ? frame
        : encodeRequest(api, version, correlationId, this.session.clientId, body as never),
    );
    if ((body as { acks?: number }).acks === 0) return void request.respondNothing();
    this.#onResponse = (response) => {
      const decoded = ifWellFormed(() => decodeResponse(api, version, response, lengthBytes));
      if (decoded === null) return void (this.isClosed || this.answered(response));
      sortLikeRequest(api.name, body as Lists, decoded.body as Lists);
      this.#parts.onResponse(request, decoded.body);
      this.#untouched = request === original ? response : null;
      request.respond(decoded.body as never);
      this.#untouched = null;
    };
  }
}

type Lists = Record<string, Record<string, unknown>[] | undefined>;

/** The lists that Apache Kafka returns in any order. The checks match their items by position. */
const unordered: Readonly<Record<string, [request: string, response: string, key: string]>> = {
  WriteTxnMarkers: ['markers', 'markers', 'producerId'],
  AddPartitionsToTxn: ['transactions', 'resultsByTransaction', 'transactionalId'],
};

export function sortLikeRequest(api: string, request: Lists, response: Lists): void {
  if (unordered[api] === undefined) return;
  const [asked, returned, key] = unordered[api];
  const keys = request[asked]?.map((one) => one[key]) ?? [];
  response[returned] &&= response[returned].toSorted(
    (a, b) => keys.indexOf(a[key]) - keys.indexOf(b[key]),
  );
}

/** Null for bytes of a newer version of the protocol. */
export function ifWellFormed<T>(decode: () => T): T | null {
  try {
    return decode();
  } catch (error) {
    if (error instanceof MalformedError) return null;
    throw error;
  }
}
